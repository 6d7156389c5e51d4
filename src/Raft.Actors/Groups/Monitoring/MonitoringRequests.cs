using Akka.Actor;
using Akka.Cluster.Tools.PublishSubscribe;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;

namespace Raft.Actors.Monitoring;

/// <summary>
/// Passes the requests of monitors on to the publishers of this ActorSystem, which are its children. A group gets a publisher
/// with the first request, so groups that nobody monitors have none.
/// </summary>
internal sealed class MonitoringRequests : ReceiveActor
{
    private readonly Dictionary<GroupId, MonitoredNode> _nodes = [];

    /// <param name="mediator">The DistributedPubSub mediator.</param>
    public MonitoringRequests(IActorRef mediator)
    {
        mediator.Tell(new Subscribe(MonitoringTopics.Wanted, Self));
        Receive<MonitoredNode>(OnStarted);
        Receive<NodeEnded>(OnEnded);
        Receive<MonitoringRequested>(OnRequested);
        Receive<SubscribeAck>(_ => { });
    }

    /// <summary>The actor of an ActorSystem.</summary>
    /// <param name="system">The ActorSystem.</param>
    /// <param name="mediator">Its DistributedPubSub mediator.</param>
    public static IActorRef Of(ActorSystem system, IActorRef mediator) => new OnePerSystem(mediator).Apply(system).Actor;

    private static string NameOf(GroupId group) => $"{group}-publisher";

    private void OnStarted(MonitoredNode node)
    {
        _nodes[node.Group] = node;
        Context.WatchWith(node.Node, new NodeEnded(node.Group));
    }

    private void OnEnded(NodeEnded ended)
    {
        _nodes.Remove(ended.Group);
        Context.Child(NameOf(ended.Group)).Tell(PoisonPill.Instance);
    }

    private void OnRequested(MonitoringRequested request)
    {
        if (request.Group is not { } group || !_nodes.TryGetValue(group, out var node)) return;
        var name = NameOf(group);
        Context.Child(name).GetOrElse(() => Context.ActorOf(node.Publisher, name)).Tell(request);
    }

    private sealed record NodeEnded(GroupId Group) : INoSerializationVerificationNeeded;
}

/// <summary>A node of this process whose state monitors may request.</summary>
/// <param name="Group">The node's group.</param>
/// <param name="Node">The node's supervisor.</param>
/// <param name="Publisher">Creates its <see cref="StatePublisher"/>.</param>
internal sealed record MonitoredNode(GroupId Group, IActorRef Node, Props Publisher) : INoSerializationVerificationNeeded;

file sealed class OnePerSystem(IActorRef mediator) : ExtensionIdProvider<OnePerSystem.Running>
{
    public override Running CreateExtension(ExtendedActorSystem system) =>
        new(system.ActorOf(ActorProps.Create(() => new MonitoringRequests(mediator)), "raft.monitoring"));

    public sealed record Running(IActorRef Actor) : IExtension;
}
