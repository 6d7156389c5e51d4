using Microsoft.Extensions.Configuration;
using Raft.Actors.Configuration;

namespace Raft.Hosting.Settings;

/// <summary>
/// Reads a section of the configuration, and remembers which keys were asked for. The binder of .NET reads a duration of 30
/// as 30 days, and refuses documented forms: durations with a unit, lists with commas, and flags such as 1 and on.
/// </summary>
internal sealed class SectionReader
{
    private readonly string _path;
    private readonly ILookup<string, (string Key, string Value)> _given;
    private readonly Dictionary<string, string> _known = [];
    private readonly HashSet<string> _empty;
    private readonly HashSet<string> _absolute = [];
    private readonly List<IConfigurationProvider> _sources;

    /// <param name="configuration">The application's configuration.</param>
    /// <param name="path">The section.</param>
    public SectionReader(IConfiguration configuration, string path)
    {
        (_path, _sources) = (path, [.. (configuration as IConfigurationRoot)?.Providers ?? []]);
        var all = configuration.GetSection(path).AsEnumerable(makePathsRelative: true).Where(one => one.Value is not null)
            .ToLookup(one => string.IsNullOrWhiteSpace(one.Value));
        _given = all[false].ToLookup(one => Normal(ListOf(one.Key)), one => (one.Key, one.Value!.Trim()));
        _empty = [.. all[true].Select(one => Normal(one.Key))];
    }

    /// <summary>Returns a value; null if it is missing or empty, as an unset variable of a compose file is.</summary>
    /// <param name="key">The key, such as <c>Api:Token</c>. Case, dashes and underscores don't count.</param>
    /// <exception cref="RaftConfigurationException">It has several, or is in quotes.</exception>
    public string? Text(string key) => ValuesOf(key) switch
    {
        [] => null,
        [var only] => Unquoted(key, only.Value),
        var all => throw Wrong(key, $"has {all.Length} values: {string.Join(" and ", all.Select(one => one.Key))}. Keep one."),
    };

    /// <summary>Whether a key is there, but without a value.</summary>
    public bool IsEmpty(string key) => _empty.Contains(Normal(key)) && !_given.Contains(Normal(key));

    /// <summary>Whether <see cref="Folder"/> has found an absolute path in a key.</summary>
    public bool IsAbsolute(string key) => _absolute.Contains(key);

    /// <summary>Returns the full path of a folder; null if it is not set.</summary>
    /// <exception cref="RaftConfigurationException">A shell should have expanded it.</exception>
    public string? Folder(string key, string root)
    {
        try
        {
            if (Text(key) is not { } text) return null;
            if (Path.IsPathFullyQualified(text)) _absolute.Add(key);
            return Path.GetFullPath(TypedText.PlainPath(text), root);
        }
        catch (FormatException e)
        {
            throw Wrong(key, $"is wrong: {e.Message}");
        }
    }

    /// <summary>
    /// Returns an array, or the parts of a text with commas. If there are both, the later source wins, and in one source the
    /// text.
    /// </summary>
    public string[] List(string key)
    {
        var values = ValuesOf(key);
        var forms = values.GroupBy(one => ListOf(one.Key) == one.Key);
        var counted = forms.MaxBy(form => (form.Max(one => SourceOf(one.Key)), form.Key))?.ToArray() ?? [];
        const StringSplitOptions Parts = StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries;
        var ordered = counted.OrderBy(one => one.Key, ConfigurationKeyComparer.Instance);
        return [.. ordered.SelectMany(one => Unquoted(key, one.Value).Split(',', Parts)).Select(one => Unquoted(key, one))];
    }

    /// <summary>Returns a parsed value; null if there is none.</summary>
    /// <exception cref="RaftConfigurationException">It can't be parsed.</exception>
    public T? Value<T>(string key, string expected, Func<string, T> parse)
        where T : struct
    {
        if (Text(key) is not { } text) return null;
        try
        {
            return parse(text);
        }
        catch (Exception e) when (e is FormatException or OverflowException)
        {
            throw Wrong(key, $"is '{text}'; it must be {expected}.");
        }
    }

    public bool? Flag(string key) => Value(key, "true or false", FlagText.Parse);

    public RaftConfigurationException Wrong(string key, string what) => new($"{_path}:{key} {what}");

    /// <exception cref="RaftConfigurationException">The section has a key that nobody has asked for.</exception>
    public void RequireKnown()
    {
        if (_given.FirstOrDefault(one => !_known.ContainsKey(one.Key)) is not { } unknown) return;
        var nearest = _known.MinBy(known => Math.Min(
            Spelling.Distance(unknown.Key, known.Key), 1 + Spelling.Distance(unknown.Key, known.Key.Split(':')[^1])));
        throw Wrong(unknown.First().Key, Spelling.NoSetting(unknown.Key, $"Did you mean {_path}:{nearest.Value}?"));
    }

    public static string Normal(string key) => string.Concat(key.Where(letter => letter is not ('-' or '_'))).ToUpperInvariant();

    /// <summary>Returns the key of the list if a key is that of an element.</summary>
    private static string ListOf(string key) =>
        ConfigurationPath.GetParentPath(key) is { } parent && ConfigurationPath.GetSectionKey(key).All(char.IsAsciiDigit)
            ? parent
            : key;

    private int SourceOf(string key) => _sources.FindLastIndex(source => source.TryGet($"{_path}:{key}", out _));

    private string Unquoted(string key, string text) => TypedText.IsQuoted(text) ? throw Wrong(key, TypedText.InQuotes) : text;

    private (string Key, string Value)[] ValuesOf(string key)
    {
        _known[Normal(key)] = key;
        return [.. _given[Normal(key)]];
    }
}
