using Akka.Actor;
using Raft.Actors.Links;
using Raft.Actors.Membership;
using Raft.Actors.Protocol;
using Raft.Actors.Runtime;

namespace Raft.Actors.Nodes;

/// <summary>
/// Peers over Akka.Remote, by address. The references contain no actor incarnation, so they stay valid when a peer restarts. They
/// name the supervisor and not the node itself: a process remembers the actor that a path led to, per thread, and would go on
/// delivering to a node that has stopped. Peers are never watched, because remote death watch can lead to quarantine.
/// </summary>
internal sealed class RemotePeers(ExtendedActorSystem system, GroupId group, NodeDirectory directory, SharedLinks links) : IPeers
{
    private readonly string _name = RaftNodeSupervisor.NameOf(group);

    public IEnumerable<NodeId> Known => directory.Known.Select(m => m.Id);

    public Discovery Discovery => directory.Discovery;

    public IActorRef this[NodeId node] => Find(node).Node;

    public IActorRef Heartbeats(NodeId node) => Find(node).Heartbeats;

    public TimeSpan UntilHeartbeat(TimeSpan interval) => UntilMultiple(interval, system.Scheduler.MonotonicClock);

    /// <summary>The time until a clock shows the next multiple of an interval.</summary>
    public static TimeSpan UntilMultiple(TimeSpan interval, TimeSpan now)
    {
        var left = interval.Ticks - (now.Ticks % interval.Ticks);

        // A timer may ring a little early, and the next one must not follow at once.
        return TimeSpan.FromTicks(left < interval.Ticks / 4 ? left + interval.Ticks : left);
    }

    public ProcessSignals Signals => links.Signals;

    public PeerProofs Proofs { get; } = PeerProofs.Of(system);

    public PeerReleases Releases => links.Releases;

    public string AddressOf(NodeId node) => directory.Find(node)?.Address ?? "";

    public string OwnAddress { get; } = system.Provider.DefaultAddress is { Host: { } host, Port: { } port }
        ? new RaftMember(new NodeId("own"), host, port).Address
        : "";

    public void Learn(NodeId node, string address)
    {
        if (HostAndPort.Read(address) is (var host, var port)) directory.PutIfNew(new RaftMember(node, host, port));
    }

    public void Heard(NodeId node) => links.Peers.Heard(node);

    private RemoteNode Find(NodeId node) =>
        directory.Find(node) is { } member ? links.Find(group, member, _name) : RemoteNode.Unknown;
}
