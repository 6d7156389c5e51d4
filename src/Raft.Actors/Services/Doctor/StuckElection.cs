using Raft.Actors.Protocol;

namespace Raft.Actors.Doctor;

/// <summary>Explains an election that can't end although a majority responds.</summary>
internal static class StuckElection
{
    /// <summary>Returns why no node can be elected, and what to do; null if one can.</summary>
    public static string? Explain(ClusterFacts facts)
    {
        NodeStatus[] nodes =
            [.. facts.Nodes.Select(node => node.Status).OfType<NodeStatus>().Where(status => status.ClusterId == facts.Cluster)];
        (NodeId Node, string? Why)[] voters =
            [.. nodes.Where(node => facts.Members.Contains(node.NodeId))
                .Select(node => (node.NodeId, WhyUnelectable(node, nodes)))];
        if (voters.Length == 0 || voters.Any(voter => voter.Why is null)) return null;
        var reasons = string.Join("; ", voters.Select(voter => $"not {voter.Node}, because {voter.Why}"));
        return $"A majority responds, but no node can be elected: {reasons}. {Remedy(facts, nodes)}";
    }

    private static string? WhyUnelectable(NodeStatus candidate, NodeStatus[] nodes)
    {
        if ((candidate.WhyNoCampaign ?? (candidate.HasLostState ? "it has lost its state" : null)) is { } own) return own;
        NodeStatus[] voting =
            [.. nodes.Where(node => !node.AwaitsReadmission && candidate.Members.Any(m => m.NodeId == node.NodeId))];
        if (Electorate.Elects(candidate, voting.Where(voter => !voter.HasNewerLogThan(candidate) && !IsStuck(voter))))
            return null;
        string[] newer = [.. voting.Where(voter => voter.HasNewerLogThan(candidate)).Select(voter => voter.NodeId.Value)];
        return newer.Length > 0 ? $"its log is older than that of {Sentence.List(newer)}" : "too few of its voters can vote";
    }

    /// <summary>A vote has to reach the disk.</summary>
    private static bool IsStuck(NodeStatus voter) => voter.WhyNoCampaign is { } why && why == voter.WhyReadOnly;

    private static string Remedy(ClusterFacts facts, NodeStatus[] nodes)
    {
        string[] absent = [.. facts.Members.Except(nodes.Select(node => node.NodeId)).Select(node => node.Value)];
        var start = absent.Length > 0 ? $"Start {Sentence.List(absent)} with the data. " : "";
        if (Electorate.Newest(nodes.Where(node => node.HasLostState)) is not { } lost)
            return $"{start}See the findings on disk and members.";
        if (Electorate.LenderFor(lost, nodes) is { } lender)
            return $"{lender.NodeId} sends its state to {lost.NodeId}, if both run this release and {lost.NodeId} has "
                + "room for it. The group then serves again by itself: keep both running, and recover nothing.";
        return $"No node that responds has a state that the log of {lost.NodeId} continues. {start}Put a folder "
            + "state-stores back if it was moved. Otherwise writes are lost: follow docs/operate/lost-majority.md, or "
            + "restore a backup.";
    }
}
