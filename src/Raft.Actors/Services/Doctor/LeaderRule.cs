using Raft.Actors.Monitoring;
using Raft.Actors.Protocol;

namespace Raft.Actors.Doctor;

/// <summary>Checks that there is a leader, and if not, explains why.</summary>
internal static class LeaderRule
{
    private static readonly Topic Subject = new("leader");

    public static IEnumerable<Finding> Check(ClusterFacts facts)
    {
        if (facts.Leader is { } leader)
        {
            yield return Subject.About(leader.NodeId).Ok($"{leader.NodeId} is the leader in term {leader.Term}.");
            foreach (var other in facts.Nodes.Select(n => n.Status).OfType<NodeStatus>().Where(s => IsDeposed(s, leader)))
                yield return Subject.About(other.NodeId).Warning(
                    $"{other.NodeId} still considers itself the leader of term {other.Term}, but {leader.NodeId} is the leader "
                    + $"in term {leader.Term}.",
                    "It can't commit anything and steps down when it learns of the new term. If it does not, see the findings "
                    + "on connectivity.");
            yield break;
        }

        if (Unreached(facts) is { } unreached)
        {
            yield return unreached;
            yield break;
        }

        var answering = facts.Members.Count(facts.TakesPart);
        var advice = AfterLoss(facts) ?? Advice(facts, answering);
        yield return Subject.Problem(ClusterView.DescribeMissingLeader(facts.Nodes), advice);
    }

    /// <summary>Reports a leader that others follow but that does not respond here.</summary>
    private static Finding? Unreached(ClusterFacts facts)
    {
        var newest = facts.Nodes.Select(n => n.Status).OfType<NodeStatus>()
            .Where(s => s.ClusterId == facts.Cluster).GroupBy(s => s.Term).MaxBy(g => g.Key);
        var following = newest?
            .Where(s => s.LeaderId is { } leader && leader != s.NodeId && facts.ViewOf(leader) is not { IsReachable: true })
            .ToArray() ?? [];
        if (following.Length == 0) return null;
        var leader = following[0].LeaderId!.Value;
        return Subject.About(leader).Warning(
            $"{Sentence.List(following.Select(s => s.NodeId.Value))} "
            + $"{(following.Length > 1 ? "follow" : "follows")} {leader} in term "
            + $"{newest!.Key}, which does not respond to {(facts.SeenFrom is { } self ? self.Value : "this gateway")}.",
            $"Run raft doctor --node against another node. {leader} may have just stopped; otherwise, see the findings on "
            + "connectivity.");
    }

    private static bool IsDeposed(NodeStatus other, NodeStatus leader) =>
        other.Role == RaftRole.Leader && other.NodeId != leader.NodeId && other.ClusterId == leader.ClusterId;

    /// <summary>Only a majority that has lost nothing can readmit a member. Null while there can be one.</summary>
    private static string? AfterLoss(ClusterFacts facts)
    {
        var lost = facts.Members
            .Where(m => facts.ViewOf(m)?.Status is { AwaitsReadmission: true } status && status.ClusterId == facts.Cluster)
            .Select(m => m.Value).ToArray();
        return lost.Length == 0 || facts.Members.Count - lost.Length >= facts.Majority
            ? null
            : $"{Sentence.List(lost)} lost journal data, and too few other members are left to elect a leader. Acknowledged "
                + "writes may be missing. Follow docs/operate/lost-majority.md: continue from one node with raft recover, or, "
                + "with placement, stop only those processes and run raft recover --lost.";
    }

    private static string Absent(ClusterFacts facts) =>
        Sentence.List(facts.Members.Where(m => !facts.TakesPart(m)).Select(m => m.Value).Order(StringComparer.Ordinal));

    private static string Advice(ClusterFacts facts, int answering) =>
        facts.Members.Count == 0
            ? "No node reports the members. Start the nodes, and check "
                + $"{(facts.UsesAkkaCluster ? $"{facts.Names.Seeds} and " : "")}{facts.Names.Members}."
                + (facts.UsesAkkaCluster ? "" : " A node with placement does not see one without it.")
            : answering < facts.Majority
                ? $"{answering} of {facts.Members.Count} members respond, but {facts.Majority} are needed. Start "
                    + $"{Absent(facts)}, or find out why they are unreachable. "
                    + "Writes wait until then; acknowledged writes are safe as long as no "
                    + "member's data is deleted. If they run but have lost their data, follow docs/operate/lost-majority.md."
                    + (facts.FreshStart is { } fresh ? $" {fresh}" : "")
                : StuckElection.Explain(facts)
                    ?? "A majority responds, so an election is in progress. It takes one or two election timeouts. If there is "
                    + "still no leader, see the findings on connectivity, disk and configuration.";
}
