using System.ComponentModel;
using Raft.Actors.Compatibility;
using Raft.Actors.Monitoring;

namespace Raft.Actors.Hosting.Feeds;

/// <summary>The live state of a group.</summary>
[Obsolete("Use Raft.Actors.Monitoring.RaftMonitor, which is the group's Monitor.", DiagnosticId = Former.Warning)]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class RaftFeed
{
    private readonly RaftMonitor _monitor;

    internal RaftFeed(RaftMonitor monitor) => _monitor = monitor;

    public GroupView Now => _monitor.Current;

    public IAsyncEnumerable<MonitoringEvent> WatchAsync(CancellationToken cancellation = default) =>
        _monitor.WatchAsync(cancellation);
}
