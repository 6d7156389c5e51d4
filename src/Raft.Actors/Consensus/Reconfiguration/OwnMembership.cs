using Akka.Actor;
using Raft.Actors.Protocol;
using Raft.Actors.Runtime;
using Raft.Actors.State;

namespace Raft.Actors.Reconfiguration;

/// <summary>What a node that does not lead has to do with changes of the members, above all with its own removal.</summary>
internal sealed class OwnMembership(NodeContext node, IRaftState state, DurableSender send, IRoleChanges roles)
{
    /// <summary>A node that does not lead forwards the request to the leader.</summary>
    public void PassOn(ChangeMembers request)
    {
        if (state.Leader is { } leader && leader != node.Id && node.MayForward)
            node.Peers[leader].Forward(request with { Cluster = state.Cluster });
        else
            node.Answer(new MembersRefused(MembersRefusal.NoLeader, "No leader is known; try again after an election."));
    }

    /// <summary>
    /// A node without a vote that hears no leader may have been removed, and may be added again. It tells the others that it is
    /// there, which binds nobody.
    /// </summary>
    public void AnnouncePresence()
    {
        var isPlaced = node.Settings.IsPlacementOn;
        if (!isPlaced && state.Members.IsRemoved(state.CommitIndex))
            node.WarnOnce($"{node.Id} was removed from cluster {state.Cluster}. It serves nothing until it is added again.");

        // Only the leader's members say whether an operator has removed it: a slow node sees its own removal as dead, too.
        var joins = node.Settings.IsJoinOn && (isPlaced || state.Members.IsToldRemoved);
        var presence = new BootstrapPresence(state.Members.Self, Expect: 0) { Joins = joins };
        foreach (var peer in node.Peers.Known)
        {
            if (peer != node.Id) send.WhenDurable(node.Peers[peer], presence);
        }
    }

    /// <summary>A leader whose members lack this node has removed it. That leader may have been added since.</summary>
    public void OnClusterExists(ClusterExists exists)
    {
        if (exists.Members is not { } members || exists.Cluster != state.Cluster) return;
        if (state.Leader is not null || members.Contains(node.Id)) return;
        node.LearnAddresses(members);
        if (exists.IsFromLeader) OnToldRemoved();
    }

    /// <summary>A recovery has replaced this node's cluster, so it stops leading and campaigning.</summary>
    public void OnSuperseded()
    {
        if (state.Members.IsToldRemoved) return;
        state.Members.IsToldRemoved = true;
        roles.WaitForLeader(state.Role == RaftRole.Follower ? null : "a recovery has replaced its cluster");
    }

    /// <summary>A member says that this node was removed. It believes that until a leader contacts it.</summary>
    public void OnToldRemoved()
    {
        if (state.Role == RaftRole.Leader || state.Members.IsToldRemoved) return;
        state.Members.IsToldRemoved = true;
        roles.WaitForLeader(state.Role == RaftRole.Follower ? null : "it was removed from the members");
    }
}
