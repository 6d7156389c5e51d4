using Akka.Actor;
using Raft.Actors.Protocol;
using Raft.Simulation.Clusters;
using Raft.Simulation.Network;
using Raft.Simulation.Workloads;

namespace Raft.Simulation.Scenarios;

/// <summary>A client whose actor chooses the node of each request, and gets each request back when it has ended.</summary>
internal sealed class PlayedClient(SimulatedCluster cluster, SimulatedClient client, IActorRef actor)
    : Player(cluster, client, actor)
{
    private readonly Dictionary<long, ScenarioRequest> _waiting = [];

    /// <summary>Checks know a request by its client and its id, and the real client has counted from 1.</summary>
    private long _lastId = int.MaxValue;

    public override void Send(SimulatedNode to, object message)
    {
        if (message is not Request request)
            throw new ArgumentException(
                $"The client {Machine} can't send {message.GetType().Name}. Use Request.Command or Request.Query.");
        request = Cluster.Encode(request);
        _waiting.Add(++_lastId, Cluster.Begin(request));
        Transmit(Machine.EndpointOf(Actor), to.SupervisorEndpoint, SimulatedCluster.MessageOf(request, _lastId));
    }

    protected override void Receive(Machine from, object message)
    {
        foreach (var reply in (message as ClientReplies)?.Replies ?? [])
        {
            if (!_waiting.Remove(reply.RequestId, out var request)) continue;
            request.End(reply);
            Tell(from, request);
        }
    }
}
