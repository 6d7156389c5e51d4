using Akka.Actor;
using Raft.Simulation.Clusters;
using Raft.Simulation.Workloads;

namespace Raft.Simulation.Scenarios;

/// <summary>Actors of the test, such as the probes of Akka.TestKit, in the place of nodes and clients.</summary>
public sealed partial class SimulatedCluster
{
    private readonly List<Player> _players = [];

    /// <summary>
    /// Lets an actor play a node or a real client for the rest of the scenario, and ends the real one. The actor must handle a
    /// message in the thread that sends it, as a <c>TestProbe</c> does; then it has all its messages when a verb returns.
    /// <para> As a node it gets the RPCs for that node, and sends those of <see cref="Rpc"/>. As a client it sends a
    /// <see cref="Request"/> to a node, and gets a <see cref="ScenarioRequest"/> when that has ended. </para>
    /// </summary>
    /// <param name="machine">A node such as <c>n2</c>, or a client such as <c>c1</c>.</param>
    /// <param name="actor">The actor. It plays one machine.</param>
    /// <exception cref="ArgumentException">The actor runs in another thread.</exception>
    public void Play(string machine, IActorRef actor)
    {
        using var turn = TakeTurn();
        var played = Machine(machine);
        if (RunsInAnotherThread(actor))
            throw new ArgumentException(
                $"{actor.Path.Name} runs in another thread, so no verb could wait for it. Use a TestProbe or a TestActorRef.");
        if (_players.Find(player => player.Machine == played || player.Actor.Path.Equals(actor.Path)) is { } other)
            throw new ArgumentException($"{other.Actor.Path.Name} already plays {other.Machine}. Use one actor for one machine.");
        switch (played)
        {
            case SimulatedNode node:
                Crash(node, UnfinishedWrite.Lost);
                node.View.IsPlayed = true;
                _players.Add(new PlayedNode(this, node, actor));
                break;
            case SimulatedClient client:
                client.Process?.Kill();
                _players.Add(new PlayedClient(this, client, actor));
                break;
            default:
                throw new ArgumentException($"{machine} sends the requests of the verbs. Play a node, or a client such as c1.");
        }

        Settle();
    }

    /// <summary>
    /// Returns the reference by which actors that <see cref="Play"/> reach a node; it is also the sender of what they get from
    /// it. Sending to it is a verb: the message goes through the simulated network, and the cluster settles.
    /// </summary>
    /// <param name="node">The node, such as <c>n1</c>.</param>
    public IActorRef RefOf(string node)
    {
        var receiver = One(AnyNodes(node), node);
        return new PlayerRef(receiver, (message, sender) => SendAsPlayer(sender, receiver, message));
    }

    /// <summary>Fails the verb that is under way.</summary>
    internal void OnMistake(string what, Exception? cause) => _mistake ??= new ScenarioException(what, cause);

    /// <summary>A probe and a TestActorRef wrap their actors. This library does not reference the TestKit.</summary>
    private static bool RunsInAnotherThread(IActorRef actor) => actor is ActorRefWithCell { Underlying: var cell }
        && cell.System.Dispatchers.Lookup(cell.Props.Dispatcher).GetType().Name != "CallingThreadDispatcher";

    private void SendAsPlayer(IActorRef? sender, SimulatedNode receiver, object message)
    {
        // An actor that answers by itself does so within the verb that delivered the request, which goes on settling.
        var isWithinVerb = _turn.IsHeldByCurrentThread;
        using var turn = TakeTurn();
        try
        {
            var player = _players.Find(player => player.Actor.Path.Equals(sender?.Path))
                ?? throw new InvalidOperationException(
                    $"The sender of this {message.GetType().Name} plays no machine. Send it as the actor that Play was given.");
            player.Send(receiver, message);
        }
        catch (Exception e) when (isWithinVerb && e is not ViolationException)
        {
            OnMistake($"An actor has sent {receiver} an invalid reply. {e.Message}", e);
        }

        if (!isWithinVerb) Settle();
    }
}
