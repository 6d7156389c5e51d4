using System.Text.RegularExpressions;
using Raft.Actors.Configuration;
using Raft.Actors.Storage;

namespace Raft.Actors.Hosting;

/// <summary>A path from a file of variables or from an option, which no shell has unquoted or expanded.</summary>
/// <param name="Path">The path to use.</param>
/// <param name="Warning">Why it is not the path that was meant, as the rest of a sentence; null if it is.</param>
internal sealed partial record TypedPath(string Path, string? Warning = null)
{
    /// <summary>Returns the path that was meant, unless there are data under the literal name.</summary>
    /// <param name="text">The text.</param>
    /// <param name="root">The folder at which a relative path begins.</param>
    /// <exception cref="FormatException">What was meant is unknown.</exception>
    public static TypedPath Parse(string text, string root = "")
    {
        var meant = WithHome(TypedText.Clean(text));
        var flaw = meant.Length == 0 ? "is empty"
            : Unexpanded().IsMatch(meant) ? "has a name that nothing has expanded"
            : RestOfLine().IsMatch(meant) ? "goes on with a comment or another line"
            : null;
        var isClear = flaw is null;
        if (isClear && meant == text) return new(text);
        var shown = $"'{text.Replace("\r", "\\r", StringComparison.Ordinal).Replace("\n", "\\n", StringComparison.Ordinal)}'";
        if (IsInUse(System.IO.Path.Combine(root, text)))
            return new(
                text,
                $"is {shown}, which exists under this very name and stays in use. "
                + $"If you meant {(isClear ? meant : "another path")}, stop the process and move it there.");
        return isClear
            ? new(meant)
            : throw new FormatException($"{(meant.Contains('\r') ? "It" : shown)} {flaw}. Write the whole path.");
    }

    private static string WithHome(string path) =>
        path is "~" or ['~', '/' or '\\', ..] && Environment.GetFolderPath(
            Environment.SpecialFolder.UserProfile, Environment.SpecialFolderOption.DoNotVerify) is { Length: > 0 } home
            ? home + path[1..]
            : path;

    private static bool IsInUse(string path)
    {
        // A path that can't be read may have data, and its user reports the failure.
        return BestEffort.OnDisk(
            () => File.Exists(path) || (Directory.Exists(path) && Directory.EnumerateFileSystemEntries(path).Any()),
            otherwise: true);
    }

    [GeneratedRegex(@"\s#(?:\s|[A-Za-z])|[\r\n]")]
    private static partial Regex RestOfLine();

    /// <summary>Matches <c>~user</c>, <c>$NAME</c>, <c>${NAME}</c>, <c>$(NAME)</c> and <c>%NAME%</c>.</summary>
    [GeneratedRegex(@"\A~|(?:\A|[/\\])(?:\$[A-Za-z_]|%\w+%)|\$[{(]")]
    private static partial Regex Unexpanded();
}
