using Raft.Actors.Telemetry;

namespace Raft.Actors.Monitoring;

/// <summary>Measures the commits of one leader.</summary>
internal sealed class CommitMeter : IDisposable
{
    private readonly DurationHistogram _durations = new();
    private readonly NodeTelemetry _node;
    private TimeSpan? _drainedAt;

    /// <param name="node">The node's telemetry.</param>
    public CommitMeter(NodeTelemetry node)
    {
        _node = node;
        node.CommitMeasured += _durations.Add;
    }

    /// <summary>
    /// The commits since the last call: their rate, and two quantiles of the time from accepting a command to its commit.
    /// </summary>
    /// <param name="now">The time on a monotonic clock.</param>
    /// <returns>Null at the first call. The quantiles are null if nothing was committed.</returns>
    public (double PerSecond, TimeSpan? P50, TimeSpan? P99)? Drain(TimeSpan now)
    {
        var (count, p50, p99) = _durations.Drain();
        var since = now - _drainedAt;
        _drainedAt = now;
        return since is { } time && time > TimeSpan.Zero ? (count / time.TotalSeconds, p50, p99) : null;
    }

    /// <summary>Stops measuring.</summary>
    public void Dispose() => _node.CommitMeasured -= _durations.Add;
}
