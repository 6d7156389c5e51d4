using Raft.Actors.Inspection;
using Raft.Actors.Protocol;

namespace Raft.Actors.Sql;

/// <summary>Lets the groups that ask at the same time share one measurement of their journal. Thread-safe.</summary>
/// <param name="measure">Measures; it blocks its thread.</param>
internal sealed class SharedProbe(Func<DiskDiagnostics> measure) : IDiskProbe
{
    private readonly Lock _lock = new();
    private Task<DiskDiagnostics>? _running;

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
