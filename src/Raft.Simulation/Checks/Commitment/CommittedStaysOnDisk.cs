using Raft.Actors.Events;
using Raft.Actors.Protocol;

namespace Raft.Simulation.Checks.Commitment;

/// <summary>
/// A committed entry stays on the disks of a majority (Raft §5.4.3). One disk may lose it: a node that has not heard of the
/// term in which the entry was committed still follows an older leader, which may contradict it.
/// </summary>
internal sealed class CommittedStaysOnDisk() : Check("committed stays on disk", "Raft §5.4.3")
{
    private readonly CommittedEntries _committed = new();
    private readonly PerNode<DiskTerms> _disks = new();

    /// <inheritdoc/>
    public override void OnNodeChanged(ClusterView cluster, NodeChange change) => _committed.Observe(change);

    /// <inheritdoc/>
    public override void OnEventWritten(ClusterView cluster, NodeView node, RaftEvent e)
    {
        var disk = _disks[node];
        switch (e)
        {
            case EntriesAppended appended:
                for (var j = 0; j < appended.Entries.Count; j++) disk.Append(appended.Entries[j]);
                break;
            case LogTruncated truncated:
                Compare(cluster, node, disk, truncated.From);
                disk.Truncate(truncated);
                break;
            case SnapshotSaved { Kept: null } saved:
                Compare(cluster, node, disk, saved.Last.Index.Next());
                disk.EndAt(saved.Start);
                for (var j = 0; j < saved.Entries.Count; j++) disk.Append(saved.Entries[j]);
                break;
        }
    }

    private void Compare(ClusterView cluster, NodeView node, DiskTerms disk, LogIndex from)
    {
        Examine();
        for (var index = from; index <= disk.LastIndex && index <= _committed.Last; index = index.Next())
        {
            if (index == LogIndex.Zero || disk.TermAt(index) != _committed[index].Term) continue;
            var left = Disks.HoldingCommitted(cluster, node, index, _committed[index].Term);
            if (!left.IsQuorum)
                throw Violated(
                    _committed[index].ToString(),
                    $"{node} removed entries from {from} on, and {left} disks have it now");
        }
    }
}
