using Raft.Actors.Protocol;

namespace Raft.Simulation.Checks.Membership;

/// <summary>
/// A leader changes the members in single steps (Raft §6, dissertation §4.1, §4.3). It begins a step only when the one before is
/// committed, and an entry of its own term is. Voters change in two steps: first the old and the new ones decide together, then
/// the new ones alone.
/// </summary>
internal sealed class OneChangeAtATime() : Check("one change at a time", "Raft §6, dissertation §4.1, hazard 15")
{
    /// <inheritdoc/>
    public override void OnNodeChanged(ClusterView cluster, NodeChange change)
    {
        if (change.FirstChanged is not { } first || change.After is not { IsRunning: true, Role: RaftRole.Leader }) return;
        var node = change.Node;
        if (node.Members.All is not [.., var newest] || newest.Index < first) return;
        if (node.Log.TermAt(newest.Index) != change.After.Term) return;
        Examine();
        var before = newest.Index.Previous();
        var commitIndex = change.After.CommitIndex;
        if (node.Log.TermAt(commitIndex) != change.After.Term)
            throw Violated(
                $"{node} leads term {change.After.Term} and has committed no entry of it",
                $"its entry {newest.Index} changes the members to {newest.Members}");
        if (node.Members.All is [.., var last, _] && last.Index > commitIndex)
            throw Violated(
                $"{node} has committed up to {commitIndex}, and its entry {last.Index} changes the members to {last.Members}",
                $"its entry {newest.Index} changes them to {newest.Members}");
        Compare(node, cluster.MembersOf(node, before), newest);
    }

    private void Compare(NodeView node, ClusterConfiguration before, (LogIndex Index, ClusterConfiguration Members) newest)
    {
        var after = newest.Members;
        var isStep = after.IsJoint
            ? !before.IsJoint && AreSame(after.OutgoingIds, before.VoterIds)
            : AreSame(after.VoterIds, before.VoterIds);
        if (!isStep)
            throw Violated(
                $"the members of {node} are {before}",
                $"its entry {newest.Index} changes them in one step to {after}");
    }

    private static bool AreSame(NodeId[] some, NodeId[] others) => some.ToHashSet().SetEquals(others);
}
