using System.Globalization;
using Raft.Host.Rendering;

namespace Raft.Benchmarks.Counters;

/// <summary>The figures of both systems. It prints each of them at once, and the medians at the end.</summary>
internal sealed class CounterReport
{
    private readonly Dictionary<(int Actors, int Callers, string System), List<CounterFigure>> _figures = [];
    private readonly Dictionary<string, List<TimeSpan>> _failovers = [];

    /// <summary>Adds the figure of a load.</summary>
    public void Add(string system, int actors, int callers, CounterFigure figure)
    {
        if (!_figures.TryGetValue((actors, callers, system), out var list)) _figures[(actors, callers, system)] = list = [];
        list.Add(figure);
        Console.Error.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{system,-9} {actors,7} actors {callers,4} callers {figure.CallsPerSecond,9:#,0} calls/s "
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
    /// <param name="first">The system that the other one is compared with.</param>
    /// <param name="second">The other one.</param>
    public void Print(string first, string second)
    {
        Terminal.WriteTable(
            Console.Out,
            ["#actors", "#callers", $"#{first}", $"#{second}", $"#{first}, µs", $"#{second}, µs"],
            _figures.Keys.Select(key => (key.Actors, key.Callers)).Distinct().Select(load =>
            {
                double Of(string system, Func<CounterFigure, double> value) =>
                    Median(_figures[(load.Actors, load.Callers, system)].Select(value));
                double[] cells =
                [
                    load.Actors, load.Callers, Of(first, f => f.CallsPerSecond), Of(second, f => f.CallsPerSecond),
                    Of(first, f => f.Microseconds), Of(second, f => f.Microseconds),
                ];
                return new TableRow(Tone.Plain, [.. cells.Select(cell => cell.ToString("#,0", CultureInfo.InvariantCulture))]);
            }));
        foreach (var (system, times) in _failovers)
        {
            double[] sorted = [.. times.Select(time => time.TotalMilliseconds).Order()];
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"{system}: an actor answers {Median(sorted):#,0} ms after SIGKILL of its process "
                + $"(from {sorted[0]:#,0} to {sorted[^1]:#,0})"));
        }
    }

    private static double Median(IEnumerable<double> values)
    {
        double[] sorted = [.. values.Order()];
        return sorted[sorted.Length / 2];
    }
}
