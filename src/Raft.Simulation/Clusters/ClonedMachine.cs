using Raft.Actors.Configuration;
using Raft.Actors.Protocol;
using Raft.Actors.Quorums;
using Raft.Actors.StateMachines;
using Raft.Simulation.Disks;

namespace Raft.Simulation.Clusters;

/// <summary>
/// A machine whose node calls itself like a member: a clone of the member's machine, or a stranger with a blank disk. The member
/// runs as well, and others send to the member, not to its clone. Checks do not observe it, but what it does to the others.
/// </summary>
internal sealed class ClonedMachine(SimulatedGroup group, int number)
    : NodeMachine(group, new SimulatedHost(group.World), "twin", number, group.Settings)
{
    private readonly HashSet<SimulatedNode> _originals = [];
    private LogIndex _lastIndex;
    private ClusterConfiguration? _members;

    /// <summary>Whether it is no clone at the moment.</summary>
    public bool IsFree => _members is null;

    public override SimulatedDisk Disk => field ??= new SimulatedDisk(
        Group.Loop, Group.System.Serialization, Group.Random("disk twin"), observer: null);

    /// <summary>Whether a clone of this node has run.</summary>
    public bool WasCloned(SimulatedNode node) => _originals.Contains(node);

    /// <summary>Clones the machine of a member, without starting it.</summary>
    /// <param name="member">The member.</param>
    /// <param name="isBlank">Whether only the name is copied.</param>
    public void Clone(SimulatedNode member, bool isBlank)
    {
        Settings = member.Settings;
        _originals.Add(member);
        _lastIndex = member.View.Disk.Log.LastIndex;
        _members = Group.Observer.Cluster.MembersOf(member.View);
        if (isBlank) Disk.Lose(left: 0);
        else Disk.Copy(member.Disk);
    }

    /// <summary>
    /// Starts the clone when the members know more than it does. Before, nothing distinguishes it from the member, and both
    /// together could vote twice (docs/design/lost-journals.md).
    /// </summary>
    public void StartIfOutdated()
    {
        if (Process is null && _members is { } members && !CanWin(members.VoterIds) && !CanWin(members.OutgoingIds))
            Host.Start("start of a clone");
    }

    public void Stop()
    {
        Host.Crash("end of a clone");
        _members = null;
    }

    protected override RaftSettings OnStarting() => Settings;

    protected override void OnStopped()
    {
    }

    protected override IStateMachine NewStateMachine() => ObservedStateMachine.Create(this);

    /// <summary>Whether a majority of these voters could still elect the clone, because their logs are not newer.</summary>
    private bool CanWin(NodeId[] voters)
    {
        bool IsNewer(NodeId voter) => Group.NodeOf(voter).View.State is var state
            && LogIndex.Min(state.CommitIndex, state.DurableIndex) > _lastIndex;
        return voters.Length > 0 && voters.Count(v => v == Settings.NodeId || !IsNewer(v)) >= Majority.Of(voters.Length);
    }
}
