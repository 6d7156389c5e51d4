using System.Diagnostics;
using Raft.Actors.Inspection;
using Raft.Actors.Protocol;

namespace Raft.Actors.Sql;

/// <summary>Lets the groups that ask at the same time share one measurement of their journal. Thread-safe.</summary>
/// <param name="measure">Measures; it blocks its thread.</param>
internal sealed class SharedProbe(Func<DiskDiagnostics> measure) : IDiskProbe
{
    private const int Syncs = 5;

    private readonly Lock _lock = new();
    private Task<DiskDiagnostics>? _running;

    /// <summary>Makes a few synced writes, and returns the microseconds of each.</summary>
    public static long[] Time(Action write) => [.. Enumerable.Range(0, Syncs).Select(_ =>
    {
        var began = Stopwatch.GetTimestamp();
        write();
        return (long)Stopwatch.GetElapsedTime(began).TotalMicroseconds;
    })];

    /// <inheritdoc/>
    public Task<DiskDiagnostics> MeasureAsync(CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            if (_running is not { IsCompleted: false }) _running = Task.Run(measure, CancellationToken.None);
            return _running.WaitAsync(cancellationToken);
        }
    }
}
