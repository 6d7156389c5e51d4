using System.Globalization;
using System.Text.RegularExpressions;

namespace Raft.Actors.Configuration;

/// <summary>A duration as people write it: <c>90s</c>, <c>5 min</c>, <c>1h30m</c>, <c>00:05:00</c>, or milliseconds.</summary>
/// <param name="Text">What was written.</param>
/// <param name="Value">What it means.</param>
/// <param name="LacksUnit">Whether it is a bare number other than zero, whose writer may have meant seconds.</param>
internal readonly partial record struct DurationText(string Text, TimeSpan Value, bool LacksUnit)
{
    private const int ImplausibleFactor = 100;
    private static readonly TimeSpan AlwaysPlausible = TimeSpan.FromSeconds(10);

    /// <exception cref="FormatException">The text is not a duration.</exception>
    /// <exception cref="OverflowException">It is too long.</exception>
    public static DurationText Parse(string text)
    {
        if (Bare().IsMatch(text))
        {
            var milliseconds = TimeSpan.FromMilliseconds(Number(text));
            return new(text, milliseconds, LacksUnit: milliseconds != TimeSpan.Zero);
        }

        if (Clock().IsMatch(text)) return new(text, TimeSpan.Parse(text, CultureInfo.InvariantCulture), LacksUnit: false);
        if (WithUnits().Match(text.ToLowerInvariant()) is not { Success: true } parts) throw new FormatException();
        var ticks = parts.Groups["number"].Captures.Zip(parts.Groups["unit"].Captures)
            .Sum(part => Number(part.First.Value) * TicksOf(part.Second.Value));
        return new(text, TimeSpan.FromTicks(checked((long)Math.Round(ticks))), LacksUnit: false);
    }

    /// <summary>Reads a duration; null if the text is none, or the duration is too long.</summary>
    public static DurationText? ParseOrNull(string text)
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
            return Bare().IsMatch(trimmed) ? TimeSpan.FromSeconds(1) * Number(trimmed) : Parse(trimmed).Value;
        }
        catch (Exception e) when (e is FormatException or OverflowException)
        {
            return null;
        }
    }

    /// <summary>Returns why a bare number can't be meant as milliseconds, as the rest of a sentence; null if it can.</summary>
    /// <param name="standard">The default of the setting.</param>
    public string? Refusal(TimeSpan standard) => LacksUnit && Value < AlwaysPlausible && Value * ImplausibleFactor <= standard
        ? $"is {Text}, and a number without a unit means milliseconds, which is far too short. Write {Text}s for seconds."
        : null;

    /// <summary>Returns how a bare number was understood, as the rest of a sentence; null for any other text.</summary>
    public string? Warning => LacksUnit
        ? $"is {Text}, and a number without a unit means milliseconds. Write {Text}ms, or {Text}s for seconds."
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
