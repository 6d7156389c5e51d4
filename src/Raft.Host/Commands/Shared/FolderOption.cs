using System.CommandLine;
using System.CommandLine.Parsing;
using Raft.Actors.Configuration;
using Raft.Programs.Configuration;

namespace Raft.Host.Commands.Shared;

/// <summary>An option that names a folder. No shell expands the tilde in <c>--data=~/n1</c>.</summary>
internal sealed class FolderOption : Option<string>
{
    public FolderOption(string name, string description)
        : base(name)
    {
        Description = description;
        CustomParser = result => Parse(result.Tokens[0].Value, name, result);
    }

    /// <summary>Returns the default of such an option: a variable, or else a fixed name.</summary>
    public static Func<ArgumentResult, string> From(Variables variables, string variable, string otherwise) =>
        result => variables.Verbatim(variable) is { } text ? Parse(text, variable, result) : otherwise;

    private static string Parse(string text, string source, ArgumentResult result)
    {
        try
        {
            return TypedText.PlainPath(text);
        }
        catch (FormatException e)
        {
            result.AddError($"{source}: {e.Message}");
            return text;
        }
    }
}
