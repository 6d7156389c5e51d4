using System.Diagnostics;
using System.Runtime.ExceptionServices;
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

    /// <summary>
    /// Akka.NET catches what the actor throws, and tells only its supervisor, in another thread. So this watches the exceptions
    /// of its own thread, for one that has got as far as the actor's cell.
    /// </summary>
    protected void Tell(Machine from, object message)
    {
#pragma warning disable CS0618 // The actor runs in this thread, so the answer is current.
        if (Actor is IInternalActorRef { IsTerminated: true })
#pragma warning restore CS0618
            Cluster.OnMistake($"The actor that plays {Machine} has stopped. To silence {Machine}, use Isolate.", cause: null);
        var (thread, thrown) = (Environment.CurrentManagedThreadId, new List<Exception>());
        void Watch(object? sender, FirstChanceExceptionEventArgs first)
        {
            if (Environment.CurrentManagedThreadId == thread) thrown.Add(first.Exception);
        }

        AppDomain.CurrentDomain.FirstChanceException += Watch;
        try
        {
            Actor.Tell(message, from is SimulatedNode ? Cluster.RefOf(from.Name) : ActorRefs.NoSender);
        }
        finally
        {
            AppDomain.CurrentDomain.FirstChanceException -= Watch;
        }

        if (thrown.Find(HasLeftActor) is { } failure)
            Cluster.OnMistake($"The actor that plays {Machine} threw at a {message.GetType().Name}. {failure.Message}", failure);
    }

    private static bool HasLeftActor(Exception thrown) =>
        Array.Exists(new StackTrace(thrown).GetFrames(), frame => frame.GetMethod()?.DeclaringType == typeof(ActorCell));
}

/// <summary>A node, as the actors that play others see it.</summary>
internal sealed class PlayerRef(SimulatedNode node, Action<object, IActorRef?> send) : MinimalActorRef
{
    public override ActorPath Path => node.NodeEndpoint.Path;

    public override IActorRefProvider Provider => node.Group.System.Provider;

    protected override void TellInternal(object message, IActorRef sender) => send(message, sender);
}
