using Akka.Actor;

namespace Raft.Simulation.Network;

/// <summary>Passes the messages that it is told to a method. It belongs to no machine.</summary>
internal sealed class Listener(ExtendedActorSystem system, string name, Action<object> listen) : MinimalActorRef
{
    public override ActorPath Path { get; } = system.DeadLetters.Path.Root / name;

    public override IActorRefProvider Provider => system.Provider;

    protected override void TellInternal(object message, IActorRef sender) => listen(message);
}
