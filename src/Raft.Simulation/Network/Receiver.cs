using Akka.Actor;

namespace Raft.Simulation.Network;

/// <summary>Passes the messages that it is told, with their senders, to a method.</summary>
internal sealed class Receiver(Endpoint near, Action<object, IActorRef> receive) : MinimalActorRef
{
    public override ActorPath Path => near.Path / "question";

    public override IActorRefProvider Provider => throw new NotSupportedException("A receiver is only told messages.");

    protected override void TellInternal(object message, IActorRef sender) => receive(message, sender);
}
