using System.Globalization;
using System.Text.RegularExpressions;

namespace Raft.Actors.Configuration;

/// <summary>Durations as people write them: <c>90s</c>, <c>5 min</c>, <c>1h30m</c>, <c>00:05:00</c> or <c>0</c>.</summary>
internal static partial class DurationText
{
    /// <exception cref="FormatException">The text is not a duration.</exception>
    /// <exception cref="OverflowException">It is too long.</exception>
    public static TimeSpan Parse(string text)
    {
        if (Bare().IsMatch(text) && Number(text) == 0) return TimeSpan.Zero;
        if (Clock().IsMatch(text)) return TimeSpan.Parse(text, CultureInfo.InvariantCulture);
        if (WithUnits().Match(text.ToLowerInvariant()) is not { Success: true } parts) throw new FormatException();
        var ticks = parts.Groups["number"].Captures.Zip(parts.Groups["unit"].Captures)
            .Sum(part => Number(part.First.Value) * TicksOf(part.Second.Value));
        return TimeSpan.FromTicks(checked((long)Math.Round(ticks)));
    }

    /// <summary>Reads a duration; null if the text is none, or the duration is too long.</summary>
    public static TimeSpan? ParseOrNull(string text)
    {
        try
        {
            return Parse(text);
        }
        catch (Exception e) when (e is FormatException or OverflowException)
        {
            return null;
        }
    }

    /// <summary>Reads a duration of the store, where a bare number means seconds; null if the text is none.</summary>
    public static TimeSpan? WithBareSeconds(string text)
    {
        try
        {
            var trimmed = text.Trim();
            return Bare().IsMatch(trimmed) ? TimeSpan.FromSeconds(1) * Number(trimmed) : Parse(trimmed);
        }
        catch (Exception e) when (e is FormatException or OverflowException)
        {
            return null;
        }
    }

    /// <summary>Returns what to write for a bare number other than zero, as a sentence; null for any other text.</summary>
    public static string? MissingUnit(string? text) => text is not null && Bare().IsMatch(text) && Number(text) != 0
        ? $"'{text}' lacks a unit. Write {text}ms for milliseconds, or {text}s for seconds."
        : null;

    private static double Number(string text) => double.Parse(text, CultureInfo.InvariantCulture);

    private static double TicksOf(string unit) => unit switch
    {
        "ns" or "nano" or "nanos" or "nanosecond" or "nanoseconds" => 1.0 / TimeSpan.NanosecondsPerTick,
        "us" or "micro" or "micros" or "microsecond" or "microseconds" => TimeSpan.TicksPerMicrosecond,
        "ms" or "msec" or "milli" or "millis" or "millisecond" or "milliseconds" => TimeSpan.TicksPerMillisecond,
        "s" or "sec" or "secs" or "second" or "seconds" => TimeSpan.TicksPerSecond,
        "m" or "min" or "mins" or "minute" or "minutes" => TimeSpan.TicksPerMinute,
        "h" or "hr" or "hrs" or "hour" or "hours" => TimeSpan.TicksPerHour,
        "d" or "day" or "days" => TimeSpan.TicksPerDay,
        _ => throw new FormatException(),
    };

    /// <summary>A comma may only separate thousands: .NET would read 1,5 as 15.</summary>
    [GeneratedRegex(@"\A\+?(?:[0-9]+|[1-9][0-9]{0,2}(?:,[0-9]{3})+)(?:\.[0-9]+)?(?:[eE]\+?[0-9]{1,2})?\z")]
    private static partial Regex Bare();

    /// <summary>All three fields: 05:00 may be hours or minutes. .NET would read 48:00:00 as days.</summary>
    [GeneratedRegex(@"\A(?:[0-9]+\.)?(?:[01]?[0-9]|2[0-3]):[0-9]{2}:[0-9]{2}(?:\.[0-9]+)?\z")]
    private static partial Regex Clock();

    [GeneratedRegex(@"\A(?:(?<number>[0-9]+(?:\.[0-9]+)?)\s*(?<unit>[a-z]+)\s*)+\z")]
    private static partial Regex WithUnits();
}
