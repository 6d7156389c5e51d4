using Akka.Actor;
using Raft.Actors.Protocol;

namespace Raft.Actors.Nodes;

/// <summary>
/// Two processes with the name of one node, as after a machine was cloned. The one that the leader hears stays, and the other one
/// halts, because both together could vote twice (docs/design/lost-journals.md).
/// </summary>
internal sealed partial class RaftNode
{
    /// <summary>
    /// How long a node hears from leaders, but not as a follower, that its name is taken before it halts, in election timeouts. A
    /// node that has just moved to another address is told the same until the leader contacts it there.
    /// </summary>
    private const int TwinPatience = 10;

    /// <summary>A member that hears this leader does not look for one. So if the leader hears it, too, there are two.</summary>
    private void WarnTwin(LeaderState leader, NodeId node)
    {
        if (leader.IsReachable(node, Now)) Sender.Tell(Existence() with { NameTakenAt = _peers.AddressOf(node) });
    }

    /// <summary>
    /// Over a slow connection, a leader may still hear this process while this process hears no leader. Then the address is its
    /// own.
    /// </summary>
    private void OnNameTaken(string address)
    {
        if (_leader is not null || address == _peers.OwnAddress) return;
        var since = _members.NameTakenSince ??= Now;
        if (Now - since < TwinPatience * _settings.ElectionTimeoutMax) return;
        Context.Parent.Tell(new NodeHaltedException(
            $"another process is running as {Id} at {address}. If this one runs on a copy of that node's machine or folder, "
            + "start it with a name of its own and an empty folder. If this is the right one, stop the other process first."));
        Context.Stop(Self);
    }

    /// <summary>The message goes to the member's address and not to the sender, which may only have the same name.</summary>
    private void ClaimMember(NodeId node)
    {
        if (Role == RaftRole.Leader && node != Id && _members.Current.Contains(node)) SendWhenDurable(_peers[node], Existence());
    }

    /// <summary>
    /// Whether this node is a cluster of one and a member of another. A larger cluster does not give way: its members have agreed
    /// on it, and one wrong address elsewhere must not stop it.
    /// </summary>
    private bool IsRival(ClusterExists other) =>
        _members.IsAlone && other.From != Id && (other.Members?.Contains(Id) ?? other.Voters.Contains(Id));

    private void GiveWayTo(ClusterExists other)
    {
        Context.Parent.Tell(new StayDown(
            $"{other.From} leads cluster {other.Cluster} of {string.Join(", ", other.Voters)} and has this node as its member, "
            + $"but this node has bootstrapped cluster {Cluster} alone. If it had lost its data, keep a copy of its journal, "
            + $"which has the writes since then, and start it with an empty one. Otherwise correct the address of {Id} in the "
            + "other cluster, and start this node again"));
        Context.Stop(Self);
    }
}
