using Raft.Actors.Protocol;
using Raft.Actors.Storage;

namespace Raft.Actors.Snapshots;

/// <summary>The snapshot that a leader sends to followers.</summary>
/// <param name="Snapshot">The snapshot in the leader's journal or state store.</param>
/// <param name="Members">The members according to the replaced log.</param>
internal sealed record OutgoingSnapshot(ISnapshotSource Snapshot, ClusterConfiguration Members);
