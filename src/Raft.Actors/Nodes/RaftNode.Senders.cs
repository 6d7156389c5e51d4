using Akka.Actor;
using Raft.Actors.Protocol;

namespace Raft.Actors.Nodes;

/// <summary>A node believes the name in a message only if the sender's process has proven it (hazard R6).</summary>
internal sealed partial class RaftNode
{
    /// <summary>The leader would drop a request that this process sends in the name of another one.</summary>
    private bool MayForward => !_peers.Proofs.AreRequired || Sender.Path.Address.HasLocalScope;

    /// <summary>Every behaviour of the node stands behind this.</summary>
    private UntypedReceive UnlessForged(UntypedReceive behaviour) => message =>
    {
        if (!IsForged(message)) behaviour(message);
    };

    private bool IsForged(object message)
    {
        if (!_peers.Proofs.AreRequired || AuthorOf(message) is not { } author) return false;
        if (_peers.Proofs.Is(Sender.Path.Address, author)) return false;
        WarnOnce($"{Id} drops {message.GetType().Name} from {Sender.Path.Address}, which has not proven that it is {author}.");
        return true;
    }

    /// <summary>The only node that may send a message; null if it is not a message between nodes, or has no effect.</summary>
    private NodeId? AuthorOf(object message) => message switch
    {
        RaftRpc rpc => rpc.From,
        HeadsSeen seen => seen.From,
        BootstrapPresence presence => presence.From.Node,
        ProposeBootstrap { Plan.Participants: [var planner, ..] } => planner.Node,
        BootstrapPromise promise => promise.From.Node,
        BootstrapDropped => _negotiation?.Plan?.Planner.Node,
        ClusterExists exists => exists.From,
        _ => null,
    };
}
