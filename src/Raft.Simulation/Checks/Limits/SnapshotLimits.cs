using Raft.Actors.Events;
using Raft.Actors.Protocol;

namespace Raft.Simulation.Checks.Limits;

/// <summary>
/// An event of a snapshot has at most <c>raft.snapshot-chunk-bytes</c>, or a single entry, and the event that completes the
/// snapshot has no entries. However long a snapshot takes, no write is larger because of it.
/// </summary>
internal sealed class SnapshotLimits() : Check("snapshot limits", "hazard 30")
{
    /// <inheritdoc/>
    public override void OnEventWritten(ClusterView cluster, NodeView node, RaftEvent e)
    {
        var isWithin = e switch
        {
            SnapshotPartSaved part => part.Bytes.Length <= cluster.Settings.SnapshotChunkBytes,
            SnapshotEntriesSaved { Entries: { Count: > 1 } kept } => Bytes(kept) <= cluster.Settings.SnapshotChunkBytes,
            SnapshotSaved saved => saved.Entries.Count == 0,
            _ => true,
        };
        Examine();
        if (!isWithin)
            throw Violated(
                $"a part of a snapshot has {cluster.Settings.SnapshotChunkBytes} bytes or one entry, and its last event none",
                $"{node} wrote a larger {e.GetType().Name}");
    }

    private static int Bytes(IEnumerable<LogEntry> entries) => entries.Sum(entry => entry.EncodedBytes);
}
