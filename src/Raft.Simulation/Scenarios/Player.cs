using Akka.Actor;
using Raft.Simulation.Clusters;
using Raft.Simulation.Network;

namespace Raft.Simulation.Scenarios;

/// <summary>An actor of the test that takes the place of a machine in the network.</summary>
internal abstract class Player
{
    private readonly NetworkedProcess _process;

    protected Player(SimulatedCluster cluster, Machine machine, IActorRef actor)
    {
        (Cluster, Machine, Actor) = (cluster, machine, actor);
        var name = Group.World.NewProcessName(machine.Name, out var number);
        _process = new NetworkedProcess(name, number, [machine], Group.Network);
        machine.Divert = Receive;
    }

    public Machine Machine { get; }

    public IActorRef Actor { get; }

    protected SimulatedCluster Cluster { get; }

    protected SimulatedGroup Group => Cluster.Group;

    /// <summary>The actor has sent a message to a node.</summary>
    public abstract void Send(SimulatedNode to, object message);

    /// <summary>A message for the machine has arrived.</summary>
    protected abstract void Receive(Machine from, object message);

    protected void Transmit(Endpoint from, Endpoint to, object message) => _process.RefTo(to).Tell(message, _process.RefTo(from));

    protected void Tell(Machine from, object message) =>
        Actor.Tell(message, from is SimulatedNode ? Cluster.RefOf(from.Name) : ActorRefs.NoSender);
}

/// <summary>A node, as the actors that play others see it.</summary>
internal sealed class PlayerRef(SimulatedNode node, Action<object, IActorRef?> send) : MinimalActorRef
{
    public override ActorPath Path => node.NodeEndpoint.Path;

    public override IActorRefProvider Provider => node.Group.System.Provider;

    protected override void TellInternal(object message, IActorRef sender) => send(message, sender);
}
