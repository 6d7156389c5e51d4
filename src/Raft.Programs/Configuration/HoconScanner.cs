using System.Text.RegularExpressions;

namespace Raft.Programs.Configuration;

/// <summary>Reads the tokens of a HOCON file, and knows their lines for error messages.</summary>
/// <param name="file">The path of the file.</param>
/// <param name="text">Its text, with line feeds as line ends.</param>
internal sealed partial class HoconScanner(string file, string text)
{
    public const char End = '\0';

    private int _at;

    /// <summary>The path of the file.</summary>
    public string File => file;

    /// <summary>The file and the current line.</summary>
    public string Place => $"{file}, line {Line}";

    public int Line => text.AsSpan(0, _at).Count('\n') + 1;

    /// <summary>The next character, or <see cref="End"/>.</summary>
    public char Next => _at < text.Length ? text[_at] : End;

    /// <summary>Whether a value ends here.</summary>
    public bool IsAtEndOfValue => Next is End or '\n' or ',' or '}' or ']' or '#' || text.AsSpan(_at).StartsWith("//");

    public StartupException Error(string problem) => new BadVariableException($"{Place}: {problem}");

    /// <summary>Refuses a text that another editor or a shell has saved in two encodings.</summary>
    public void RequireOneEncoding()
    {
        if (text.IndexOf('\0', StringComparison.Ordinal) is not (>= 0 and var at)) return;
        _at = at;
        throw Error("this line is UTF-16, as >> of Windows PowerShell appends it. Save the whole file as UTF-8.");
    }

    /// <summary>Takes one character, if it is the next one.</summary>
    public bool Take(char c)
    {
        if (Next != c) return false;
        _at++;
        return true;
    }

    /// <summary>Skips white space, line ends and comments.</summary>
    public void SkipLines() => Take(Lines());

    public string? TakeKey() => Take(Key())?.Value.Trim();

    /// <summary>Takes a text in quotes, a word or white space.</summary>
    public string? TakeText() => Take(Text())?.Value;

    /// <summary>Takes <c>${name}</c> or <c>${?name}</c>.</summary>
    public (string Name, bool IsOptional)? TakeSubstitution() =>
        Take(Substitution()) is { } match ? (match.Groups["name"].Value, match.Groups["optional"].Success) : null;

    /// <summary>Takes an include, and returns the file that it names.</summary>
    public string? TakeInclude() => Take(Include()) is not { } match ? null
        : match.Groups["file"] is { Success: true } name ? name.Value.Replace(@"\\", @"\", StringComparison.Ordinal)
        : throw Error("only a file can be included. Write include \"NAME.conf\".");

    private Match? Take(Regex token)
    {
        var match = token.Match(text, _at);
        if (!match.Success) return null;
        if (token != Lines() && match.ValueSpan.Contains('\uFFFD')) throw Error("this line is not UTF-8. Save it as UTF-8.");
        _at += match.Length;
        return match;
    }

    [GeneratedRegex(@"\G(?:\s|(?:#|//).*)*")]
    private static partial Regex Lines();

    [GeneratedRegex("""\G(?:"(?:[^"\\\n]|\\.)*"|(?!//|\+=)[^$"{}\[\]:=,#`^?!@*&\\\n])+""")]
    private static partial Regex Key();

    [GeneratedRegex("""\G(?:"{3}[\s\S]*?"{3}|(?!"{3})"(?:[^"\\\n]|\\.)*"|(?:(?!//)[^$"{}\[\]:=,#`^?!@*&\\\n])+)""")]
    private static partial Regex Text();

    [GeneratedRegex(@"\G\$\{(?<optional>\?)?\s*(?<name>[^\s{}]+)\s*\}")]
    private static partial Regex Substitution();

    [GeneratedRegex("""\Ginclude\s+(?:(?:required\(\s*)?(?:file\(\s*)?"(?<file>[^"\n]+)"[ )]*|\w+\()""")]
    private static partial Regex Include();
}
