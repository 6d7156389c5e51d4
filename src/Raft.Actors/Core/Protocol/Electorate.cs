namespace Raft.Actors.Protocol;

/// <summary>What the statuses of a group's replicas say about their next election. Pure.</summary>
internal static class Electorate
{
    /// <summary>The later last term wins, and then the longer log (Raft §5.4.1).</summary>
    public static bool HasNewerLogThan(this NodeStatus one, NodeStatus other) => EndOf(one).CompareTo(EndOf(other)) > 0;

    /// <summary>Returns the replica with the newest log; null if there is none.</summary>
    public static NodeStatus? Newest(IEnumerable<NodeStatus> replicas) => replicas.OrderByDescending(EndOf).FirstOrDefault();

    /// <summary>While the members change, both the old and the new voters need a majority (Raft §6).</summary>
    public static bool Elects(NodeStatus candidate, IEnumerable<NodeStatus> voting)
    {
        var votes = voting.Select(voter => voter.NodeId).ToHashSet();
        bool HasMajorityWithout(MemberPhase phase) => candidate.Members.Where(m => m.Phase != phase).ToArray() is var voters
            && 2 * voters.Count(voter => votes.Contains(voter.NodeId)) > voters.Length;
        return HasMajorityWithout(MemberPhase.Joining) && HasMajorityWithout(MemberPhase.Leaving);
    }

    /// <summary>
    /// Returns a replica whose state and log lead up to the log of one without a state, perhaps through the logs of others. A
    /// status has no terms of earlier entries, so the end of a log that is not committed may still turn out not to fit.
    /// </summary>
    public static NodeStatus? LenderFor(NodeStatus lost, IReadOnlyList<NodeStatus> replicas)
    {
        NodeStatus[] same = [.. replicas.Where(replica => replica.ClusterId == lost.ClusterId)];
        LogIndex? ReachOf(NodeStatus replica) => replica.StoreAhead?.Index is { } ahead && ahead <= lost.LastLogIndex ? ahead
            : replica.HasLostState ? null
            : replica.LastLogIndex;
        if (same.MaxBy(replica => ReachOf(replica)?.Value) is not { } lender || ReachOf(lender) is not { } reached) return null;
        foreach (var other in same.Where(replica => replica.HasLostState && replica != lender)
            .OrderBy(replica => replica.FirstLogIndex.Value))
        {
            if (other.FirstLogIndex > reached.Next()) return null;
            if (other == lost) return lender;
            reached = LogIndex.Max(reached, other.LastLogIndex);
        }

        return null;
    }

    private static (long Term, long Index) EndOf(NodeStatus replica) => (replica.LastLogTerm.Value, replica.LastLogIndex.Value);
}
