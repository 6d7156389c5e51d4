using System.Diagnostics;

namespace Raft.Benchmarks.Placement;

/// <summary>What a service that has settled holds and costs. Each size and cost is that of the process with the most.</summary>
/// <param name="Processes">The number of processes.</param>
/// <param name="Standing">The groups and their states.</param>
/// <param name="JournalBytes">The size of a journal.</param>
/// <param name="Calls">The calls of all processes.</param>
internal sealed record Plateau(int Processes, Standing Standing, long JournalBytes, Calls Calls)
{
    private static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(4);

    /// <summary>The processor time of a process for each call of the service.</summary>
    public double Microseconds { get; private init; }

    /// <summary>The same without what the process needs when idle.</summary>
    public double NetMicroseconds { get; private init; }

    /// <summary>The share of a core that a process needs without calls.</summary>
    public double Idle { get; private init; }

    /// <summary>The time of all JIT compilers, as a share of the time of the calls.</summary>
    public double Compiling { get; private init; }

    /// <summary>Measures a service while it is called, and then without calls. Afterwards the calls go on.</summary>
    public static async Task<Plateau> MeasureAsync(PlacedCluster cluster, TimeSpan time, CancellationToken cancellationToken)
    {
        var compiled = await cluster.CompiledAsync(cancellationToken);
        await cluster.TakeAsync(cancellationToken);
        var clock = Stopwatch.StartNew();
        var busy = await CoresAsync(cluster, time, cancellationToken);
        var calls = await cluster.TakeAsync(cancellationToken);
        var microsecondsPerCall = clock.Elapsed.TotalMicroseconds / calls.Latencies.Count;
        var compiling = (await cluster.CompiledAsync(cancellationToken) - compiled) / clock.Elapsed;

        await cluster.PaceAsync(calls: false, cancellationToken);
        var standing = await cluster.LookAsync(cluster.Count, cancellationToken);
        var idle = await CoresAsync(cluster, IdleTime, cancellationToken);
        await cluster.PaceAsync(calls: true, cancellationToken);
        return new Plateau(cluster.Count, standing, cluster.JournalBytes, calls)
        {
            Microseconds = busy.Max() * microsecondsPerCall,
            NetMicroseconds = busy.Zip(idle, (with, without) => with - without).Max() * microsecondsPerCall,
            Idle = idle.Max(),
            Compiling = compiling,
        };
    }

    /// <summary>Returns the share of a core that each process uses in the next seconds.</summary>
    private static async Task<double[]> CoresAsync(PlacedCluster cluster, TimeSpan time, CancellationToken cancellationToken)
    {
        var (clock, before) = (Stopwatch.StartNew(), cluster.ProcessorTimes);
        await Task.Delay(time, cancellationToken);
        var elapsed = clock.Elapsed;
        return [.. cluster.ProcessorTimes.Zip(before, (end, start) => (end - start) / elapsed)];
    }
}
