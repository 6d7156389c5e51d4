using System.CommandLine;
using System.CommandLine.Parsing;

namespace Raft.Host.Commands.Shared;

/// <summary>Checks the value of an option or an argument as it was typed. A check returns what is wrong, or null.</summary>
internal static class Checks
{
    public static Option<T> Refusing<T>(this Option<T> option, Func<string, string?> check)
    {
        option.Validators.Add(result => Run(check, result));
        return option;
    }

    public static Argument<T> Refusing<T>(this Argument<T> argument, Func<string, string?> check)
    {
        argument.Validators.Add(result => Run(check, result));
        return argument;
    }

    /// <summary>Returns a check that reports the <see cref="FormatException"/> of a parser, after a prefix.</summary>
    public static Func<string, string?> Parses<T>(Func<string, T> parse, string prefix = "") => text =>
    {
        try
        {
            parse(text);
            return null;
        }
        catch (FormatException e)
        {
            return prefix + e.Message;
        }
    };

    private static void Run(Func<string, string?> check, SymbolResult result)
    {
        if (result.Tokens is [var first, ..] && check(first.Value) is { } problem) result.AddError(problem);
    }
}
