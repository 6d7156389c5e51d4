using System.Text.RegularExpressions;

namespace Raft.Actors.Configuration;

/// <summary>
/// Refuses values that were written for a shell, but come from a file of variables. Taken literally, such a key would not open
/// the backups, and such a path would start an empty node.
/// </summary>
internal static partial class TypedText
{
    /// <summary>The refusal of a value in quotes, after its name. It lacks the value, which may be a secret.</summary>
    public const string InQuotes = "is in quotes, which would be part of its value. Remove them.";

    public static bool IsQuoted(string text) => Quoted().IsMatch(text);

    /// <summary>Returns a path that means what it says.</summary>
    /// <exception cref="FormatException">It has something that a shell would have removed or expanded.</exception>
    public static string PlainPath(string text) => !ForShell().IsMatch(text) ? text : throw new FormatException(
        $"'{text.ReplaceLineEndings("\\n")}' has quotes, ~, a variable, a comment, or white space around it, which would be part "
        + "of the path. Write the whole path without them; if you have files under this very name, move them there first.");

    [GeneratedRegex("""\A(?:"[^"]*"|'[^']*')\z""")]
    private static partial Regex Quoted();

    /// <summary>Variables are <c>$NAME</c>, <c>${NAME}</c>, <c>$(NAME)</c> and <c>%NAME%</c>.</summary>
    [GeneratedRegex("""\A(?:["'~\s]|\z)|\s\z|[\r\n]|\s#[\sA-Za-z]|(?:\A|[/\\])(?:\$[A-Za-z_]|%\w+%)|\$[{(]""")]
    private static partial Regex ForShell();
}
