namespace Raft.Simulation.Checks.Membership;

/// <summary>
/// A node uses the members of the newest entry in its log, committed or not, also after a restart, a truncation or a snapshot
/// (Raft §6, §7). A node that was added knows them before it has the log.
/// </summary>
internal sealed class MembersFollowTheLog() : Check("members follow the log", "Raft §6, §7, hazard 16")
{
    /// <inheritdoc/>
    public override void OnNodeChanged(ClusterView cluster, NodeChange change)
    {
        if (change.After is not { IsRunning: true, Members: { } used }) return;
        if (change.FirstChanged is null && ReferenceEquals(used, change.Before.Members)) return;
        if (change.Node.Members.All.Count == 0) return;
        Examine();
        var named = cluster.MembersOf(change.Node);
        if (named.ToString() != used.ToString())
            throw Violated(
                $"entry {change.Node.Members.All[^1].Index} of {change.Node} says that the members are {named}",
                $"it uses {used}");
    }
}
