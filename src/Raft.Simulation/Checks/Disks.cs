using Raft.Actors.Protocol;

namespace Raft.Simulation.Checks;

/// <summary>Counts entries on the disks of the voters.</summary>
internal static class Disks
{
    /// <summary>
    /// Returns how many voters have the entry of this index and term on their disks, including disks that lost data, because
    /// they may have held it. Leader completeness detects if too few remain.
    /// </summary>
    /// <param name="cluster">The cluster.</param>
    /// <param name="members">The members that decide.</param>
    /// <param name="index">The index of the entry.</param>
    /// <param name="term">The term of the entry.</param>
    /// <param name="except">A node that does not count; null for none.</param>
    public static Agreement Holding(
        ClusterView cluster, ClusterConfiguration members, LogIndex index, Term term, NodeView? except = null) =>
        Agreement.Of(members, (cluster, index, term, except), static (voter, entry) =>
            entry.cluster[voter] is var node && node != entry.except
            && (node.HasLostData || node.IsPlayed || node.Disk.Log.TermAt(entry.index) == entry.term));

    /// <summary>
    /// Returns how many voters hold a committed entry. An entry is committed by the members as of this entry, or by later ones,
    /// which a node that hears of the commit need not know yet.
    /// </summary>
    /// <param name="cluster">The cluster.</param>
    /// <param name="node">The node that considers the entry committed.</param>
    /// <param name="index">The index of the entry.</param>
    /// <param name="term">The term of the entry.</param>
    /// <param name="except">A node that does not count; null for none.</param>
    public static Agreement HoldingCommitted(
        ClusterView cluster, NodeView node, LogIndex index, Term term, NodeView? except = null)
    {
        var first = Holding(cluster, cluster.MembersOf(node, index), index, term, except);
        if (first.IsQuorum) return first;
        for (var i = 0; i < cluster.Nodes.Count; i++)
        {
            foreach (var (at, members) in cluster.Nodes[i].Members.All)
            {
                if (at > index && Holding(cluster, members, index, term, except) is { IsQuorum: true } later) return later;
            }
        }

        return first;
    }
}
