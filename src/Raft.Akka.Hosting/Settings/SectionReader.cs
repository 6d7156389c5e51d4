using Microsoft.Extensions.Configuration;
using Raft.Actors.Configuration;

namespace Raft.Hosting.Settings;

/// <summary>
/// Reads a section of the configuration, and remembers which keys were asked for. The binder of .NET would ignore a misspelled
/// key, and a node with a default in its place may begin a cluster of its own.
/// </summary>
internal sealed class SectionReader
{
    private readonly string _path;
    private readonly ILookup<string, (string Key, string Value)> _given;
    private readonly Dictionary<string, string> _known = [];

    public SectionReader(IConfigurationSection section) => (_path, _given) = (section.Path, section
        .AsEnumerable(makePathsRelative: true)
        .Where(one => !string.IsNullOrWhiteSpace(one.Value))
        .ToLookup(one => Normal(ListOf(one.Key)), one => (one.Key, one.Value!.Trim())));

    /// <summary>Returns a value; null if it is missing or empty, as an unset variable of a compose file is.</summary>
    /// <param name="key">The key, such as <c>Api:Token</c>. Case, dashes and underscores don't count.</param>
    /// <exception cref="RaftConfigurationException">It has several.</exception>
    public string? Text(string key) => ValuesOf(key) switch
    {
        [] => null,
        [var only] => only.Value,
        var all => throw Wrong(key, $"has {all.Length} values: {string.Join(" and ", all.Select(one => one.Key))}. Keep one."),
    };

    /// <summary>
    /// Returns an array, or the parts of a text with commas. A text wins, so that a variable can replace a file's list.
    /// </summary>
    public string[] List(string key)
    {
        var values = ValuesOf(key);
        var counted = Array.Exists(values, one => ListOf(one.Key) == one.Key)
            ? values.Where(one => ListOf(one.Key) == one.Key)
            : values;
        const StringSplitOptions Parts = StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries;
        var ordered = counted.OrderBy(one => one.Key, ConfigurationKeyComparer.Instance);
        return [.. ordered.SelectMany(one => one.Value.Split(',', Parts))];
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
        throw Wrong(unknown.First().Key, $"is not a setting. Did you mean {_path}:{nearest.Value}?");
    }

    private static string Normal(string key) => string.Concat(key.Where(letter => letter is not ('-' or '_'))).ToUpperInvariant();

    /// <summary>Returns the key of the list if a key is that of an element.</summary>
    private static string ListOf(string key) =>
        ConfigurationPath.GetParentPath(key) is { } parent && ConfigurationPath.GetSectionKey(key).All(char.IsAsciiDigit)
            ? parent
            : key;

    private (string Key, string Value)[] ValuesOf(string key)
    {
        _known[Normal(key)] = key;
        return [.. _given[Normal(key)]];
    }
}
