using Akka.Actor;
using Raft.Actors.Links;
using Raft.Actors.Protocol;
using Raft.Simulation.Network;

namespace Raft.Simulation.Clusters;

/// <summary>
/// Takes the place of <see cref="SharedLinks"/>, which needs Akka.Remote: sends the RPCs of all groups through the real
/// <see cref="RpcBatcher"/>, and passes the RPCs of the batches that it is told on to the nodes.
/// </summary>
internal sealed class SimulatedLinks : MinimalActorRef
{
    private readonly SimulatedWorld _world;
    private readonly SimulatedHost _host;
    private readonly HostProcess _process;
    private readonly RpcBatcher[] _batchers;

    public SimulatedLinks(SimulatedWorld world, SimulatedHost host, HostProcess process)
    {
        (_world, _host, _process) = (world, host, process);
        var monitor = process.StartCompanion(Props.Create<LinkActor>(), "links");
        var maxBytes = host.Nodes[0].Settings.MaxAppendBytes;
        var scheduler = world.System.Scheduler;
        _batchers = [.. world.Hosts.Select(to => new RpcBatcher(monitor, process.RefTo(to.LinksEndpoint), maxBytes, scheduler))];
    }

    public override ActorPath Path => _host.LinksEndpoint.Path;

    public override IActorRefProvider Provider => _world.System.Provider;

    /// <summary>Returns the reference to a node of another process.</summary>
    public IActorRef To(NodeMachine node, bool isUrgent) => new BatchedRef(this, node, isUrgent);

    protected override void TellInternal(object message, IActorRef sender)
    {
        var (batch, from) = ((RpcBatch)message, _world.Hosts[((NetworkRef)sender).Endpoint.Machine.Number]);
        foreach (var (group, rpc) in batch.Messages)
            _host.NodeOf(group).NodeEndpoint.Actor.Tell(rpc, To(from.NodeOf(group), batch.IsUrgent));
    }

    private void Add(NodeMachine receiver, RaftRpc rpc, bool isUrgent)
    {
        if (_process.IsDead) return;
        receiver.Group.Observer.OnRpcSent((SimulatedNode)_host.Nodes[receiver.GroupNumber], receiver, rpc);
        if (receiver.Group.LosesAllRpcs) return;
        _batchers[receiver.Number].Add(new GroupMessage(receiver.Settings.Group, rpc), isUrgent);
    }

    private sealed class BatchedRef(SimulatedLinks links, NodeMachine node, bool isUrgent)
        : NetworkRef(links._world.Network, links._process, node.NodeEndpoint)
    {
        protected override void TellInternal(object message, IActorRef sender)
        {
            if (message is RaftRpc rpc) links.Add(node, rpc, isUrgent);
            else base.TellInternal(message, sender);
        }
    }

    private sealed class LinkActor : UntypedActor
    {
        protected override void OnReceive(object message) => ((BatchDue)message).Batcher.Send();
    }
}
