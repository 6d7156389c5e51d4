using Raft.Actors.Events;
using Raft.Actors.Protocol;
using Raft.Simulation.Checks;
using Raft.Simulation.Faults;

namespace Raft.Simulation.Clusters;

/// <summary>Holds aimed faults until a node does what they wait for. Each such moment releases the newest one.</summary>
/// <param name="world">The world.</param>
/// <param name="end">When all faults must have ended.</param>
/// <param name="begin">Starts a fault in a group.</param>
internal sealed class Ambush(SimulatedWorld world, TimeSpan end, Action<Fault, SimulatedGroup> begin)
{
    private readonly Stack<Fault>[] _waiting = [.. Enum.GetValues<Trigger>().Select(_ => new Stack<Fault>())];

    public void Add(Fault fault) => _waiting[(int)fault.Aim!.Trigger].Push(fault);

    public void OnNodeChanged(SimulatedGroup group, NodeChange change)
    {
        var (before, after) = (change.Before, change.After);
        void On(Trigger trigger, bool happens)
        {
            if (happens) Release(trigger, group, change.Node);
        }

        if (!after.IsRunning) return;
        On(Trigger.Starts, !change.IsSameIncarnation);
        if (!change.IsSameIncarnation) return;
        var (led, leads) = (before.Role == RaftRole.Leader, after.Role == RaftRole.Leader);
        On(Trigger.Campaigns, after.Role == RaftRole.Candidate && after.Term > before.Term);
        On(Trigger.Votes, after.VotedFor is { } vote && vote != before.VotedFor && vote != change.Node.Id);
        On(Trigger.IsElected, leads && !led);
        On(Trigger.StepsDown, led && !leads);
        On(Trigger.TransfersLeadership, after.IsTransferring && !before.IsTransferring);
        On(Trigger.CommitsAsLeader, leads && after.CommitIndex > before.CommitIndex);
        On(leads ? Trigger.AppendsAsLeader : Trigger.AppendsAsFollower, led == leads && after.LastIndex > before.LastIndex);
        On(Trigger.TruncatesItsLog, change.FirstChanged <= before.LastIndex);
        On(Trigger.ChangesItsMembers, leads && !ReferenceEquals(before.Members, after.Members));
    }

    public void OnWritten(SimulatedGroup group, NodeView node, IReadOnlyList<RaftEvent> events)
    {
        if (events.Any(e => e is SnapshotSaved)) Release(Trigger.CompletesSnapshot, group, node);
        else if (events.Any(e => e is SnapshotPartSaved)) Release(Trigger.SavesPartOfSnapshot, group, node);
        else if (events.Any(e => e is BootstrapPromised)) Release(Trigger.PromisesToBootstrap, group, node);
    }

    public void OnDelivered(SimulatedNode node, object message)
    {
        if (message is InstallSnapshot) Release(Trigger.ReceivesPartOfSnapshot, node.Group, node.View);
    }

    private void Release(Trigger trigger, SimulatedGroup group, NodeView node)
    {
        if (!_waiting[(int)trigger].TryPop(out var fault)) return;
        var (delay, victim) = (fault.Aim!.Delay, group.NodeOf(node.Id).Number);
        var at = world.Loop.Now + delay;
        if (at >= end) return;
        var released = fault with
        {
            Aim = null,
            At = at,
            Duration = at + fault.Duration < end ? fault.Duration : end - at,
            Nodes = [.. fault.Nodes.Select((n, i) => i == 0 ? victim : n == victim ? fault.Nodes[0] : n)],
        };
        world.Loop.Schedule(delay, () => begin(released, group));

        // A fault shows little unless requests meet it.
        if (fault.Kind == FaultKind.MemberChange) return;
        foreach (var caller in world.Callers) caller.Hurry();
    }
}
