using Raft.Actors.Protocol;
using Raft.Simulation.Network;
using Raft.Simulation.Traces;

namespace Raft.Simulation.Clusters;

/// <summary>Tells each group what happens to its messages, also to those in a batch.</summary>
internal sealed class GroupsObserver(SimulatedWorld world) : INetworkObserver
{
    public void OnSent(Packet packet)
    {
        if (!packet.IsObserved) return;
        if (packet.Message is not ProcessSignal) Of(packet).OnSent(packet);
        else foreach (var group in world.AllGroups) group.Observer.OnSent(packet);
    }

    public void OnUnderWay(Packet packet, int count) => Of(packet).OnUnderWay(packet, count);

    public void OnDelivered(Packet packet, object message)
    {
        if (!packet.IsObserved) return;
        if (message is not RpcBatch batch) Of(packet).OnDelivered(packet, message);
        else foreach (var part in Parts(packet, batch)) Of(part).OnDelivered(part, part.Message);
    }

    public void OnEnded(Packet packet, MessageFate fate, TimeSpan? arrival)
    {
        if (!packet.IsObserved) return;
        foreach (var part in packet.Message is RpcBatch batch ? Parts(packet, batch) : [packet])
            Of(part).OnEnded(part, fate, arrival);
    }

    private static IEnumerable<Packet> Parts(Packet packet, RpcBatch batch) => batch.Messages.Select(part => packet with
    {
        From = ((NodeMachine)packet.From.Machine).Host.NodeOf(part.Group).NodeEndpoint,
        To = ((NodeMachine)packet.To.Machine).Host.NodeOf(part.Group).NodeEndpoint,
        Message = part.Message,
    });

    private RunObserver Of(Packet packet) => world.AllGroups[packet.To.Machine.GroupNumber].Observer;
}
