using Akka.Actor;
using Raft.Actors.Protocol;
using Raft.Simulation.Clusters;
using Raft.Simulation.Network;

namespace Raft.Simulation.Scenarios;

/// <summary>
/// A machine that sends requests to nodes that the scenario chooses. Unlike a real client it neither looks for the leader nor
/// gives up, so the scenario sees exactly what a node answered.
/// </summary>
internal sealed class ScenarioClient : Machine
{
    private readonly Endpoint _endpoint;
    private readonly Listener _inbox;
    private readonly Dictionary<long, Action<ClientReply>> _waiting = [];
    private long _lastId;
    private Action<object>? _onAnswer;

    public ScenarioClient(SimulatedGroup group)
        : base("client", group.Machines.Count, group.Number)
    {
        _inbox = new Listener(group.System, "scenario-client", Take);
        _endpoint = group.Network.Add(this, "client", () => _inbox);
        group.Network.Connect(group.Machines.Count + 1);
        Process = new NetworkedProcess(group.World.NewProcessName(Name, out var number), number, [this], group.Network);
    }

    public override Endpoint EndpointOf(IActorRef actor) => _endpoint;

    /// <summary>Sends a request through the network.</summary>
    public void Send(Endpoint to, Func<long, object> request, Action<ClientReply> onReply) =>
        Process!.RefTo(to).Tell(request(Expect(onReply)), _inbox);

    /// <summary>Whether the request of an operator has no answer yet.</summary>
    public bool AwaitsOperator => _onAnswer is not null;

    /// <summary>
    /// Sends the request of an operator through the network. Its answers identify no request, so there is one at a time.
    /// </summary>
    public void Operate(Endpoint to, object request, Action<object> onReply)
    {
        _onAnswer = onReply;
        Process!.RefTo(to).Tell(request, _inbox);
    }

    /// <summary>Queries an actor from within its own process.</summary>
    public void AskLocally(IActorRef actor, Func<long, object> request, Action<ClientReply> onReply) =>
        actor.Tell(request(Expect(onReply)), _inbox);

    private long Expect(Action<ClientReply> onReply)
    {
        _waiting.Add(++_lastId, onReply);
        return _lastId;
    }

    /// <summary>As with a real client, the first reply to a request ends it.</summary>
    private void Take(object message)
    {
        if (message is LeadershipTransferred or TransferRefused or NodeStatus or MembersRefused)
        {
            var onAnswer = _onAnswer;
            _onAnswer = null;
            onAnswer?.Invoke(message);
        }

        if (message is not ClientReplies replies) return;
        foreach (var reply in replies.Replies)
        {
            if (_waiting.Remove(reply.RequestId, out var onReply)) onReply(reply);
        }
    }
}
