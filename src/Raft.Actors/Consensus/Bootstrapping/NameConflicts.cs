using Akka.Actor;
using Raft.Actors.Protocol;
using Raft.Actors.Runtime;
using Raft.Actors.State;

namespace Raft.Actors.Bootstrapping;

/// <summary>
/// Two processes with the name of one node, as after a machine was cloned. The one that the leader hears stays, and the other one
/// halts, because both together could vote twice (docs/design/lost-journals.md).
/// </summary>
internal sealed class NameConflicts(NodeContext node, IRaftState state, DurableSender send)
{
    /// <summary>
    /// How long a node hears from leaders, but not as a follower, that its name is taken before it halts, in election timeouts. A
    /// node that has just moved to another address is told the same until the leader contacts it there.
    /// </summary>
    private const int NameTakenTimeouts = 10;

    /// <summary>
    /// Since when leaders say that another process takes part under this node's name; null if they don't, or a leader has
    /// contacted the node since.
    /// </summary>
    private TimeSpan? _nameTakenSince;

    public void OnLeaderHeard() => _nameTakenSince = null;

    /// <summary>Another node has described its cluster.</summary>
    public void OnClusterExists(ClusterExists exists)
    {
        if (exists.NameTakenAt is { Length: > 0 } address && exists.Cluster == state.Cluster) OnNameTaken(address);
        if (exists.IsFromLeader && IsRival(exists)) GiveWayTo(exists);
    }

    /// <summary>A member that hears this leader does not look for one. So if the leader hears it, too, there are two.</summary>
    public void WarnIfDuplicate(LeaderState leader, NodeId peer)
    {
        if (leader.IsReachable(peer, node.Now))
            node.Sender.Tell(Existence.Of(state) with { NameTakenAt = node.Peers.AddressOf(peer) });
    }

    /// <summary>The message goes to the member's address and not to the sender, which may only have the same name.</summary>
    public void ClaimMember(NodeId peer)
    {
        if (state.Role == RaftRole.Leader && peer != node.Id && state.Members.Current.Contains(peer))
            send.WhenDurable(node.Peers[peer], Existence.Of(state));
    }

    /// <summary>
    /// Over a slow connection, a leader may still hear this process while this process hears no leader. Then the address is its
    /// own.
    /// </summary>
    private void OnNameTaken(string address)
    {
        if (state.Leader is not null || address == node.Peers.OwnAddress) return;
        var since = _nameTakenSince ??= node.Now;
        if (node.Now - since < NameTakenTimeouts * node.Settings.ElectionTimeoutMax) return;
        node.Parent.Tell(new NodeHaltedException(
            $"another process is running as {node.Id} at {address}. If this one runs on a copy of that node's machine or folder, "
            + "start it with a name of its own and an empty folder. If this is the right one, stop the other process first."));
        node.Stop();
    }

    /// <summary>
    /// Whether this node is a cluster of one and a member of another. A larger cluster does not give way: its members have agreed
    /// on it, and one wrong address elsewhere must not stop it.
    /// </summary>
    private bool IsRival(ClusterExists other) =>
        state.Members.IsAlone && other.From != node.Id && (other.Members?.Contains(node.Id) ?? other.Voters.Contains(node.Id));

    private void GiveWayTo(ClusterExists other)
    {
        node.Parent.Tell(new StayDown(
            $"{other.From} leads cluster {other.Cluster} of {string.Join(", ", other.Voters)} and has this node as its member, "
            + $"but this node has bootstrapped cluster {state.Cluster} alone. Data is never merged, so choose one "
            + "side, and keep copies of the other side's data folders. To keep this node's data, stop all nodes, and start the "
            + "others with empty folders. To keep the other cluster's, start this node with an empty folder. If the two are "
            + $"unrelated, correct the address of {node.Id} in the other cluster, and start this node again"));
        node.Stop();
    }
}
