using System.Globalization;
using Akka.Configuration;
using Raft.Actors.Membership;

namespace Raft.Actors.Configuration;

/// <summary>Reads single values and turns a parser's error into one line that names the key.</summary>
internal sealed class SettingsReader(Config config)
{
    private static readonly TimeSpan MaxDuration = TimeSpan.FromHours(24);

    public string Text(string key) => Read(key, "a text", text => text);

    public T Parsed<T>(string key, Func<string, T> parse)
    {
        var text = Text(key);
        if (text.Length == 0) throw new RaftConfigurationException($"{key} is not set.");
        return Parse(key, () => parse(text));
    }

    public IReadOnlyList<RaftMember> Members(string key)
    {
        Require(key);
        return Parse(key, () => RaftMember.ParseList(config.GetString(key) ?? string.Join(',', config.GetStringList(key))));
    }

    public TimeSpan Duration(string key, bool canBeOff = false)
    {
        if (DurationText.MissingUnit(config.GetString(key)) is { } why) throw new RaftConfigurationException($"{key}: {why}");
        var value = Read(key, "a duration such as 150ms or 1s", DurationText.Parse);
        return (value > TimeSpan.Zero || (canBeOff && value == TimeSpan.Zero)) && value <= MaxDuration
            ? value
            : throw new RaftConfigurationException(
                $"{key} is {value.TotalMilliseconds} ms; it must be above 0 and at most {MaxDuration.TotalHours} hours.");
    }

    public bool Flag(string key) => Read(key, "on or off", FlagText.Parse);

    /// <summary>A fraction from 0 to below <paramref name="limit"/>.</summary>
    public double Fraction(string key, double limit)
    {
        var value = Read(
            key, "a number such as 0.02", text => double.Parse(text, NumberStyles.Float, CultureInfo.InvariantCulture));
        return value >= 0 && value < limit
            ? value
            : throw new RaftConfigurationException(
                string.Create(CultureInfo.InvariantCulture, $"{key} is {value}; it must be at least 0 and below {limit}."));
    }

    /// <summary>One of the names of an enumeration, in lower case.</summary>
    public T OneOf<T>(string key)
        where T : struct, Enum
    {
        var text = Text(key);
        foreach (var value in Enum.GetValues<T>())
        {
            if (string.Equals(value.ToString(), text, StringComparison.OrdinalIgnoreCase)) return value;
        }

        var names = string.Join(", ", Enum.GetNames<T>().Select(name => name.ToLowerInvariant()));
        throw new RaftConfigurationException($"{key} is '{text}'; it must be one of {names}.");
    }

    public int Count(string key, int min)
    {
        var value = Read(key, "a whole number", text => int.Parse(text, CultureInfo.InvariantCulture));
        return value >= min ? value : throw new RaftConfigurationException($"{key} is {value}; it must be at least {min}.");
    }

    public int Bytes(string key, int min = 1) => (int)Bytes(key, min, int.MaxValue);

    public long Bytes(string key, long min, long max)
    {
        var value = Read(key, "a size such as 512KiB", text => text.Length == 0 ? 0 : SizeText.Parse(text));
        return value >= min && value <= max
            ? value
            : throw new RaftConfigurationException($"{key} is {value} bytes; it must be {min} to {max}.");
    }

    private static T Parse<T>(string key, Func<T> parse) =>
        UserInput.Parse(parse, e => new RaftConfigurationException($"{key}: {e.Message}", e));

    /// <summary>A value whose parser says nothing helpful.</summary>
    public T Read<T>(string key, string expected, Func<string, T> parse)
    {
        Require(key);
        var text = config.GetString(key)
            ?? throw new RaftConfigurationException($"{key} is a section, a list or null; it must be {expected}.");
        try
        {
            return parse(text);
        }
        catch (Exception e) when (e is FormatException or OverflowException)
        {
            throw new RaftConfigurationException($"{key} is '{text}'; it must be {expected}.", e);
        }
    }

    private void Require(string key)
    {
        if (!config.HasPath(key))
            throw new RaftConfigurationException($"{key} is missing; is RaftConfig.Reference a fallback of the configuration?");
    }
}
