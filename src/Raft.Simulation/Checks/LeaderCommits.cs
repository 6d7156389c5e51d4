using Raft.Actors.Protocol;

namespace Raft.Simulation.Checks;

/// <summary>
/// Finds the members that had to agree to what a leader has committed in one step. In one step it can commit a change of the
/// members, append the next, and commit more under the new members (Raft §6).
/// </summary>
internal static class LeaderCommits
{
    /// <summary>Returns an entry that the leader has committed without a quorum; null if there is none.</summary>
    /// <param name="cluster">The cluster.</param>
    /// <param name="change">A step of a leader that has advanced its commit index.</param>
    /// <param name="count">Counts the voters of these members that have an entry.</param>
    public static (LogIndex Index, Agreement Agreement)? WithoutQuorum(
        ClusterView cluster, NodeChange change, Func<ClusterConfiguration, LogIndex, Agreement> count)
    {
        var (before, committed) = (change.Before, change.After.CommitIndex);
        var members = cluster.MembersOf(change.Node, before.LastIndex);
        var entries = change.Node.Members.All;
        for (var i = 0; i < entries.Count; i++)
        {
            var (next, nextMembers) = entries[i];
            if (next <= before.LastIndex) continue;
            if (committed < next && count(members, committed).IsQuorum) return null;

            // The next members decide only after these have committed their own entry, and one of the leader's term.
            var needed = LogIndex.Max(i == 0 ? LogIndex.Zero : entries[i - 1].Index, FirstOfTerm(change.Node, next));
            if (needed > committed) break;
            if (needed > before.CommitIndex && count(members, needed) is { IsQuorum: false } few) return (needed, few);
            members = nextMembers;
        }

        return count(members, committed) is { IsQuorum: false } agreement ? (committed, agreement) : null;
    }

    private static LogIndex FirstOfTerm(NodeView leader, LogIndex index)
    {
        while (index.Value > 1 && leader.Log.TermAt(index.Previous()) == leader.State.Term) index = index.Previous();
        return index;
    }
}
