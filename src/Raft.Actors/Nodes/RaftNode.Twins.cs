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
}
