using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Remote;
using Raft.Actors.Configuration;
using Raft.Actors.Membership;
using Raft.Actors.Protocol;

namespace Raft.Actors.Links;

/// <summary>
/// What all groups of an ActorSystem share on the way to the other processes: one <see cref="LinkMonitor"/>, and one message for
/// the RPCs of all groups (docs/design/groups.md). Thread-safe.
/// </summary>
internal sealed class SharedLinks : IExtension
{
    /// <summary>The name of the link monitor. No group's actor has it, since those begin with <c>raft-</c>.</summary>
    private const string MonitorName = "raft.links";
    private const string SignalsName = "raft.signals";
    private const int EpochBits = 32;

    private readonly ExtendedActorSystem _system;
    private readonly OpenLinks _open;
    private readonly Arrival _arrival;
    private readonly Lock _starting = new();
    private readonly ConcurrentDictionary<GroupId, LocalNode> _nodes = new();
    private readonly ConcurrentDictionary<(string Host, int Port), RpcBatcher> _processes = new();
    private readonly ConcurrentDictionary<(GroupId Group, NodeId Node), RemoteNode> _remote = new();

    private volatile IActorRef[] _signalMonitors = [];
    private (IActorRef Actor, int MaxBatchBytes)? _monitor;
    private (NodeId Self, TimeSpan At) _start;

    private SharedLinks(ExtendedActorSystem system)
    {
        (_system, _open, _arrival) = (system, OpenLinks.Of(system), new Arrival(system.Provider.DefaultAddress.Host));
        Clients = new ClientLinks(system, process => _processes.GetValueOrDefault((process.Host ?? "", process.Port ?? 0)));

        // Akka.Remote draws this number for each ActorSystem, to tell a process from its predecessor at the same address.
        Signals = new ProcessSignals((long)AddressUidExtension.Uid(system) << EpochBits);
    }

    /// <summary>The state of the connections.</summary>
    public PeerLinks Peers { get; } = new();

    public PeerReleases Releases { get; } = new();

    /// <summary>The ways between clients and nodes.</summary>
    public ClientLinks Clients { get; }

    /// <summary>The signals of the processes, which stand for the heartbeats of groups that hibernate.</summary>
    public ProcessSignals Signals { get; }

    /// <summary>The nodes of all groups that have an address. A node has the same id in all groups.</summary>
    public IEnumerable<RaftMember> Known =>
        _nodes.Values.Select(n => n.Directory).Distinct().SelectMany(d => d.Known).DistinctBy(m => m.Id);

    /// <summary>Returns whether a node has a known address.</summary>
    public bool IsKnown(NodeId node) => _nodes.Any(n => n.Value.Directory.Find(node) is not null);

    /// <summary>Returns the nodes that have yet to find this process after its start.</summary>
    public IReadOnlyList<NodeId> AwaitedPeers() => _arrival.Awaited(
        _system.Scheduler.MonotonicClock - _start.At,
        from peer in Known
        where peer.Id != _start.Self && _open.Find(peer.Host, peer.Port) is not null && !Peers.WasEverHeard(peer.Id)
        select peer.Id);

    /// <summary>The number of groups.</summary>
    public int Groups => _nodes.Count;

    /// <summary>The links of an ActorSystem.</summary>
    public static SharedLinks Of(ActorSystem system) => system.GetOrAdd(own => new SharedLinks(own));

    /// <summary>Starts the link monitor and the signal monitor, unless they run. Call it before a node starts.</summary>
    /// <param name="settings">The node's settings; those of the first group count.</param>
    public void Start(RaftSettings settings)
    {
        lock (_starting)
        {
            if (_monitor is not null) return;
            _start = (settings.NodeId, _system.Scheduler.MonotonicClock);
            var monitor = ActorProps.Create(() => new LinkMonitor(settings, this));
            _monitor = (_system.ActorOf(monitor.WithDispatcher(RaftDispatchers.Nodes), MonitorName), settings.MaxAppendBytes);
            var signals = ActorProps.Create(
                () => new SignalMonitor(settings.NodeId, settings.HeartbeatInterval, Signals, () => _signalMonitors));
            _system.ActorOf(signals.WithDispatcher(RaftDispatchers.Nodes), SignalsName);
        }
    }

    /// <summary>Adds this process's node of a group. With the first, the link monitor has connections to check.</summary>
    /// <param name="group">The group.</param>
    /// <param name="node">The node's supervisor.</param>
    /// <param name="directory">Addresses of the other nodes.</param>
    public void Add(GroupId group, IActorRef node, NodeDirectory directory)
    {
        _nodes[group] = new LocalNode(node, directory);
        if (Groups == 1) _monitor?.Actor.Tell(LinkMonitor.LookNow.Instance, ActorRefs.NoSender);
    }

    /// <summary>Removes this process's node of a group that was dropped. The link monitor goes on.</summary>
    public void Remove(GroupId group)
    {
        _nodes.TryRemove(group, out _);
        foreach (var node in _remote.Keys.Where(node => node.Group == group)) _remote.TryRemove(node, out _);
    }

    /// <summary>Returns the link monitor of a node's process.</summary>
    public IActorRef MonitorOf(RaftMember member) => Resolve(MonitorName, member);

    /// <summary>Returns the diagnostics actor of a group in a node's process.</summary>
    public IActorRef DiagnosticsOf(GroupId group, RaftMember member) => Resolve(ProcessPath.DiagnosticsName(group), member);

    /// <summary>Sets the processes that get this one's signals.</summary>
    public void SignalTo(IEnumerable<RaftMember> others) =>
        _signalMonitors = Groups > 1 ? [.. others.Select(member => Resolve(SignalsName, member))] : [];

    /// <summary>Returns the way of RPCs to a node's process.</summary>
    public RpcBatcher To(RaftMember member) => _processes.GetOrAdd((member.Host, member.Port), _ =>
    {
        var other = _open.Direct(MonitorOf(member));
        lock (_starting) return new RpcBatcher(_monitor!.Value.Actor, other, _monitor.Value.MaxBatchBytes, _system.Scheduler);
    });

    /// <summary>Returns the references of a node of another process.</summary>
    /// <param name="group">The node's group.</param>
    /// <param name="member">The node.</param>
    /// <param name="name">The name of its supervisor.</param>
    public RemoteNode Find(GroupId group, RaftMember member, string name)
    {
        if (_remote.TryGetValue((group, member.Id), out var known) && known.Member == member) return known;
        var (node, process) = (_open.Direct(Resolve(name, member)), To(member));
        return _remote[(group, member.Id)] = new RemoteNode(
            member,
            new BatchingRef(node, group, process, isUrgent: true),
            new BatchingRef(node, group, process, isUrgent: false));
    }

    /// <summary>Passes RPCs on to the nodes of this process. The nodes answer in the same way.</summary>
    /// <param name="batch">The RPCs.</param>
    /// <param name="from">The process that sent them. A node that was just added may not know its leader's address yet.</param>
    public void Deliver(RpcBatch batch, Address from)
    {
        var proofs = PeerProofs.Of(_system);
        foreach (var (group, message) in batch.Messages)
        {
            if (!_nodes.TryGetValue(group, out var node) || !proofs.Is(from, message.From)) continue;
            var name = node.Supervisor.Path.Name;
            var sender = node.Directory.Find(message.From) is { } member
                ? batch.IsUrgent ? Find(group, member, name).Node : Find(group, member, name).Heartbeats
                : _system.Provider.ResolveActorRef(new RootActorPath(from) / "user" / name);
            node.Supervisor.Tell(message, sender);
        }

        Clients.Deliver(batch.ClientMessages, from);
    }

    private IActorRef Resolve(string name, RaftMember member) =>
        _system.Provider.ResolveActorRef(ProcessPath.Of(_system, name, member));

    /// <summary>This process's node of a group.</summary>
    private sealed record LocalNode(IActorRef Supervisor, NodeDirectory Directory);
}
