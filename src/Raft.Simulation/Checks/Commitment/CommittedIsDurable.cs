using Raft.Actors.Protocol;
using Raft.Simulation.Workloads;

namespace Raft.Simulation.Checks.Commitment;

/// <summary>
/// An entry that a node commits is on the disks of a majority (Raft §5.3). A leader counts the voters of the newest members in
/// its log, committed or not, and no others (§6).
/// </summary>
internal sealed class CommittedIsDurable() : Check("committed is durable", "Raft §5.3, hazards 11 and 21")
{
    /// <inheritdoc/>
    public override void OnNodeChanged(ClusterView cluster, NodeChange change)
    {
        var after = change.After;
        var from = change.IsSameIncarnation ? change.Before.CommitIndex : LogIndex.Zero;
        if (!after.IsRunning || after.CommitIndex <= from) return;
        if (change.Node.Log.TermAt(after.CommitIndex) is not { } term) return;
        Examine();
        var isLeader = change.IsSameIncarnation && change.Before.Role == RaftRole.Leader && after.Role == RaftRole.Leader;
        if (isLeader)
        {
            CompareLeader(cluster, change);
        }
        else if (Disks.HoldingCommitted(cluster, change.Node, after.CommitIndex, term) is { IsQuorum: false } disks)
        {
            throw NotDurable(change, after.CommitIndex, disks);
        }
    }

    private void CompareLeader(ClusterView cluster, NodeChange change)
    {
        Agreement Holding(ClusterConfiguration members, LogIndex entry) =>
            Disks.Holding(cluster, members, entry, change.Node.Log.TermAt(entry)!.Value);
        if (LeaderCommits.WithoutQuorum(cluster, change, Holding) is var (index, disks)) throw NotDurable(change, index, disks);
    }

    private ViolationException NotDurable(NodeChange change, LogIndex index, Agreement disks) => Violated(
        $"{disks} disks have entry {index} of term {change.Node.Log.TermAt(index)}",
        $"{change.Node}, {change.After.Role} in term {change.After.Term}, committed it");
}
