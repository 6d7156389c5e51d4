using Akka.Actor;
using Raft.Actors.Membership;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;

namespace Raft.Actors.State;

/// <summary>Sends messages that promise something, once the data behind them is on disk.</summary>
internal sealed class DurableSender(DurableJournal journal, ClusterMembers members)
{
    /// <summary>The journal stamp of this node's RPCs.</summary>
    public JournalStamp Stamp => members.Stamp(journal.DurableSequenceNr);

    /// <summary>Sends a message that depends on the changes made so far, once they are durable.</summary>
    public void WhenDurable(IActorRef receiver, object message) => journal.WhenDurable(() => receiver.Tell(message));

    /// <summary>
    /// Sends an RPC that depends on the changes made so far, once they are durable, with the journal stamp of that moment.
    /// </summary>
    public void WhenDurable(IActorRef receiver, RaftRpc rpc) =>
        journal.WhenDurable(() => receiver.Tell(rpc with { Journal = Stamp }));

    /// <summary>Sends an RPC that depends only on the current term, once the term is durable.</summary>
    public void WhenTermDurable(IActorRef receiver, RaftRpc rpc) =>
        journal.WhenTermDurable(() => receiver.Tell(rpc with { Journal = Stamp }));
}
