using System.Globalization;
using Raft.Host.Rendering;

namespace Raft.Benchmarks.Counters;

/// <summary>The figures of both systems. It prints each of them at once, and the medians at the end.</summary>
/// <param name="peer">The system that the other one is compared with.</param>
/// <param name="own">The other one.</param>
internal sealed class CounterReport(string peer, string own)
{
    private readonly Dictionary<(CounterCase Load, string System), List<CounterFigure>> _figures = [];
    private readonly Dictionary<string, List<TimeSpan>> _failovers = [];

    /// <summary>Adds the figure of a load.</summary>
    public void Add(string system, CounterCase load, CounterFigure figure)
    {
        if (!_figures.TryGetValue((load, system), out var list)) _figures[(load, system)] = list = [];
        list.Add(figure);
        Console.Error.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{system,-9} {load.Warmth} {load.Actors,7} actors {load.Callers,4} callers {figure.CallsPerSecond,9:#,0} calls/s "
            + $"{figure.Microseconds,7:#,0} µs of processor time each"));
    }

    /// <summary>Adds the time until a killed process was replaced.</summary>
    public void Add(string system, TimeSpan failover)
    {
        if (!_failovers.TryGetValue(system, out var list)) _failovers[system] = list = [];
        list.Add(failover);
        Console.Error.WriteLine(string.Create(
            CultureInfo.InvariantCulture, $"{system,-9} killed; the actor answers after {failover.TotalMilliseconds:#,0} ms"));
    }

    /// <summary>Prints the medians.</summary>
    public void Print()
    {
        Terminal.WriteTable(
            Console.Out,
            ["JIT", "#actors", "#callers", $"#{peer}", $"#{own}", "#ratio", "#spread", $"#{peer}, µs", $"#{own}, µs"],
            _figures.Keys.Select(key => key.Load).Distinct().Select(RowOf));
        foreach (var (system, times) in _failovers)
        {
            double[] sorted = [.. times.Select(time => time.TotalMilliseconds).Order()];
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"{system}: an actor answers {Median(sorted):#,0} ms after SIGKILL of its process "
                + $"(from {sorted[0]:#,0} to {sorted[^1]:#,0})"));
        }
    }

    /// <summary>A ratio is that of one round, whose two figures were measured one after the other.</summary>
    private TableRow RowOf(CounterCase load)
    {
        var (ofPeer, ofOwn) = (_figures[(load, peer)], _figures[(load, own)]);
        double[] ratios = [.. ofOwn.Zip(ofPeer, (a, b) => a.CallsPerSecond / b.CallsPerSecond)];
        return new TableRow(
            Tone.Plain,
            [
                load.Warmth, Whole(load.Actors), Whole(load.Callers),
                Whole(Median(ofPeer.Select(f => f.CallsPerSecond))), Whole(Median(ofOwn.Select(f => f.CallsPerSecond))),
                Tenths(Median(ratios)), $"{Tenths(ratios.Min())}–{Tenths(ratios.Max())}",
                Whole(Median(ofPeer.Select(f => f.Microseconds))), Whole(Median(ofOwn.Select(f => f.Microseconds))),
            ]);
    }

    private static string Whole(double number) => number.ToString("#,0", CultureInfo.InvariantCulture);

    private static string Tenths(double number) => number.ToString("0.0", CultureInfo.InvariantCulture);

    private static double Median(IEnumerable<double> values)
    {
        double[] sorted = [.. values.Order()];
        return (sorted[(sorted.Length - 1) / 2] + sorted[sorted.Length / 2]) / 2;
    }
}

/// <summary>A load: one row of the table.</summary>
/// <param name="Actors">The number of counters.</param>
/// <param name="Callers">The number of callers.</param>
/// <param name="IsWarm">Whether the JIT compiler has gone quiet; otherwise the processes have just started.</param>
internal readonly record struct CounterCase(int Actors, int Callers, bool IsWarm)
{
    /// <summary>The word for <see cref="IsWarm"/>.</summary>
    public string Warmth => IsWarm ? "warm" : "cold";
}
