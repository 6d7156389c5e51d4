using System.ComponentModel;
using Raft.Actors.Clients;
using Raft.Actors.Compatibility;
using Raft.Actors.Hosting.Feeds;
using Raft.Actors.Monitoring;
using Raft.Actors.Protocol;
using Raft.Actors.Telemetry;

namespace Raft.Actors.Hosting;

/// <summary>A group whose methods return a refusal beside the result, where <see cref="Groups.IRaftGroup"/> throws it.</summary>
[Obsolete("Use Raft.Actors.Groups.IRaftGroup, whose methods throw in place of a second result.", DiagnosticId = Former.Warning)]
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IRaftGroup
{
    NodeId? Self { get; }

    Groups.GroupInspection Inspection { get; }

    NodeScope? Scope { get; }

    RaftFeed Feed { get; }

    RaftClient CreateClient();

    Task<(NodeStatus? Status, NodeDown? Down)> GetStatusAsync(TimeSpan timeout, NodeId? node = null);

    Task<IReadOnlyList<NodeView>> GetClusterAsync(TimeSpan timeout);

    Task<(LogPage? Page, NodeDown? Down)> GetLogAsync(LogIndex from, int limit, TimeSpan timeout, NodeId? node = null);

    Task<(LeadershipTransferred? Done, TransferRefused? Refused)> TransferLeadershipAsync(NodeId? target, TimeSpan timeout);

    Task<(SnapshotTaken? Taken, SnapshotRefused? Refused)> TakeSnapshotAsync(TimeSpan timeout, NodeId? node = null);
}
