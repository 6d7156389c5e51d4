using System.CommandLine.Parsing;
using Raft.Actors.Hosting;
using Raft.Programs.Configuration;

namespace Raft.Host.Commands.Shared;

/// <summary>Reads an option that names a folder. No shell expands the tilde in <c>--data=~/n1</c>.</summary>
internal static class FolderOption
{
    /// <summary>The parser of such an option.</summary>
    public static string Parse(ArgumentResult result) =>
        Parse(result.Tokens[0].Value, ((OptionResult)result.Parent!).Option.Name, result);

    /// <summary>Returns the default of such an option: a variable, or else a fixed name.</summary>
    public static Func<ArgumentResult, string> From(Variables variables, string variable, string otherwise) =>
        result => variables.Verbatim(variable) is { } text ? Parse(text, variable, result) : otherwise;

    private static string Parse(string text, string source, ArgumentResult result)
    {
        try
        {
            return TypedPath.Parse(text).Path;
        }
        catch (FormatException e)
        {
            result.AddError($"{source}: {e.Message}");
            return text;
        }
    }
}
