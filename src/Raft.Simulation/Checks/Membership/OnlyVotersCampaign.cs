namespace Raft.Simulation.Checks.Membership;

/// <summary>
/// A node without a vote does not campaign: neither a learner, nor a node that knows that its removal is committed. A node that
/// was removed by an entry which it does not know to be committed may have to: the others may lack the entry (dissertation
/// §4.2.2).
/// </summary>
internal sealed class OnlyVotersCampaign() : Check("only voters campaign", "dissertation §4.2.1, §4.2.2, §4.2.3")
{
    /// <inheritdoc/>
    public override void OnNodeChanged(ClusterView cluster, NodeChange change)
    {
        if (!Campaigns.IsCampaign(change)) return;
        Examine();
        var node = change.Node;
        var members = cluster.MembersOf(node);
        if (members.IsVoter(node.Id)) return;
        if (members.Contains(node.Id))
            throw Violated($"{node} is a learner", $"it began a campaign of term {change.After.Term}");
        if (node.Members.All[^1].Index <= change.Before.CommitIndex)
            throw Violated(
                $"{node} knows that entry {node.Members.All[^1].Index}, which removed it, is committed",
                $"it began a campaign of term {change.After.Term}");
    }
}
