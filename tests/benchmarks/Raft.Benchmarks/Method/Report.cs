using System.Globalization;
using Raft.Host.Rendering;

namespace Raft.Benchmarks.Method;

/// <summary>The figures of a comparison. Each goes to standard error at once, and the medians to the output at the end.</summary>
internal sealed class Report
{
    private readonly OrderedDictionary<(bool IsWarm, Load Load), OrderedDictionary<string, List<Figure>>> _figures = [];
    private readonly OrderedDictionary<(string Subject, string Format, string Predicate), List<double>> _series = [];
    private readonly List<string> _notes = [];

    /// <summary>Returns the median of some numbers.</summary>
    public static double Median(IEnumerable<double> values)
    {
        double[] sorted = [.. values.Order()];
        return (sorted[(sorted.Length - 1) / 2] + sorted[sorted.Length / 2]) / 2;
    }

    /// <summary>Adds the figure of a round.</summary>
    public void Add(string system, Load load, bool isWarm, Figure figure)
    {
        _figures.TryAdd((isWarm, load), []);
        _figures[(isWarm, load)].TryAdd(system, []);
        _figures[(isWarm, load)][system].Add(figure);
        Console.Error.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{system,-12} {Warmth(isWarm)} {load.Name} {load.Clients,4} clients {figure.PerSecond,9:#,0} per second "
            + $"{figure.Microseconds,7:#,0} µs of processor time each, slowest {figure.Latencies.MaxMs:0} ms"));
    }

    /// <summary>Adds a number to a sentence below the table, which has the median and the range of its numbers.</summary>
    /// <param name="subject">The words before the number.</param>
    /// <param name="value">The number.</param>
    /// <param name="format">How it is written.</param>
    /// <param name="predicate">The words after it.</param>
    public void Add(string subject, double value, string format, string predicate)
    {
        _series.TryAdd((subject, format, predicate), []);
        _series[(subject, format, predicate)].Add(value);
        Console.Error.WriteLine($"{subject} {Text(value, format)} {predicate}");
    }

    /// <summary>Adds a line below the table.</summary>
    public void Note(FormattableString line)
    {
        _notes.Add(line.ToString(CultureInfo.InvariantCulture));
        Console.Error.WriteLine(_notes[^1]);
    }

    /// <summary>Returns the median of a warm system's requests per second.</summary>
    public double WarmRate(string system, Load load) => Median(_figures[(true, load)][system].Select(f => f.PerSecond));

    /// <summary>Prints the medians.</summary>
    public void Print(ComparisonOptions options, bool showsPackets = false)
    {
        Console.WriteLine(Machine.Description);
        Console.WriteLine(
            $"Rounds: {options.Rounds} warm of {options.RoundTime.TotalSeconds} s"
            + (options.ColdRounds > 0 ? $", {options.ColdRounds} cold of {options.ColdTime.TotalSeconds} s" : ""));
        Terminal.WriteTable(
            Console.Out,
            [
                "JIT", "load", "#clients", "system", "#per second", "#spread", "#ratio", "#spread", "#CPU µs",
                "#p50 ms", "#p99 ms", "#p99.9 ms", "#max ms", "#floor ms", .. showsPackets ? ["#packets"] : (string[])[],
            ],
            _figures.OrderBy(row => !row.Key.IsWarm)
                .SelectMany(row => RowsOf(row.Key.IsWarm, row.Key.Load, row.Value, showsPackets)));
        foreach (var ((subject, format, predicate), values) in _series)
        {
            var range = values.Count > 1 ? $" (from {Text(values.Min(), format)} to {Text(values.Max(), format)})" : "";
            Console.WriteLine($"{subject} {Text(Median(values), format)} {predicate}{range}");
        }

        foreach (var note in _notes) Console.WriteLine(note);
        var errors = _figures.Values.SelectMany(systems => systems).ToLookup(s => s.Key, s => s.Value.Sum(f => f.Errors));
        foreach (var system in errors.Where(e => e.Sum() > 0)) Console.WriteLine($"{system.Key}: {system.Sum()} requests failed");
    }

    /// <summary>A ratio is that of one round, whose figures were measured one after the other.</summary>
    private static IEnumerable<TableRow> RowsOf(
        bool isWarm, Load load, OrderedDictionary<string, List<Figure>> systems, bool showsPackets)
    {
        var first = systems.GetAt(0).Value;
        foreach (var (system, rounds) in systems)
        {
            var all = Figure.Sum(rounds);
            var packets = Text(Median(rounds.Select(f => (double)f.Packets / f.Latencies.Count)), "0.00");
            yield return new TableRow(
                Tone.Plain,
                [
                    Warmth(isWarm), load.Name, Text(load.Clients, "#,0"), system,
                    .. MedianAndSpread([.. rounds.Select(f => f.PerSecond)], "#,0"),
                    .. rounds == first
                        ? ["", ""]
                        : MedianAndSpread([.. rounds.Zip(first, (own, other) => own.PerSecond / other.PerSecond)], "0.00"),
                    Text(Median(rounds.Select(f => f.Microseconds)), "#,0"),
                    Text(all.Latencies.PercentileMs(0.5), "#,0.00"), Text(all.Latencies.PercentileMs(0.99), "#,0.0"),
                    Text(all.Latencies.PercentileMs(0.999), "#,0.0"),
                    Text(all.Latencies.MaxMs, "#,0"), Text(all.Floor.TotalMilliseconds, "0.00"),
                    .. showsPackets ? [packets] : (string[])[],
                ]);
        }
    }

    private static string[] MedianAndSpread(double[] values, string format) =>
        [Text(Median(values), format), values.Length > 1 ? $"{Text(values.Min(), format)}–{Text(values.Max(), format)}" : ""];

    private static string Warmth(bool isWarm) => isWarm ? "warm" : "cold";

    private static string Text(double number, string format) => number.ToString(format, CultureInfo.InvariantCulture);
}
