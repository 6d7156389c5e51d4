using Akka.Actor;
using Raft.Actors.Configuration;
using Raft.Actors.Links;
using Raft.Actors.Membership;
using Raft.Actors.Nodes;
using Raft.Actors.Protocol;
using Raft.Actors.Runtime;
using Raft.Actors.StateMachines;
using Raft.Actors.Stores;
using Raft.Actors.Telemetry;
using Raft.Actors.Watching;
using Raft.Simulation.Disks;
using Raft.Simulation.Engine;
using Raft.Simulation.Network;

namespace Raft.Simulation.Clusters;

/// <summary>The part of a host that belongs to one group: the real supervisor, and under it the real node.</summary>
internal abstract class NodeMachine : Machine, IDisposable
{
    private readonly SeededRandom _elections;
    private readonly NodeTelemetry _telemetry;

    /// <summary>The nodes whose addresses the present process has learned.</summary>
    private readonly HashSet<NodeId> _learned = [];

    /// <summary>The reference to the node's actor, as the supervisor gave it last.</summary>
    private IActorRef? _child;

    protected NodeMachine(SimulatedGroup group, SimulatedHost host, string name, int number, RaftSettings settings)
        : base(name, number, group.Number)
    {
        (Group, Host) = (group, host);
        Settings = settings;
        _elections = group.Random($"elections {name}");
        _telemetry = new NodeTelemetry(settings.Group, settings.NodeId, group.System.Scheduler);
        var supervisor = RaftNodeSupervisor.NameOf(settings.Group);
        SupervisorEndpoint = group.Network.Add(this, supervisor, () => Supervisor!);
        NodeEndpoint = group.Network.Add(this, $"{supervisor}/{RaftNodeSupervisor.NodeName}", RunningNode);
        host.Add(this);
    }

    public RaftSettings Settings { get; protected set; }

    public abstract SimulatedDisk Disk { get; }

    /// <summary>The node's state stores; null in a run without any.</summary>
    public SimulatedStores? Stores => !Group.World.Options.HasStores ? null : field ??= new SimulatedStores(
        Group.Loop, Disk.Trouble, Group.Random($"stores {Name}"))
    {
        IsDurable = Settings.StateStore != StateStoreMode.Cache && Settings.Keys is null,
        Committed = OnStoreCommitted,
        Deleting = OnStoreDeleting,
    };

    public Endpoint SupervisorEndpoint { get; }

    public Endpoint NodeEndpoint { get; }

    public SimulatedGroup Group { get; }

    public SimulatedHost Host { get; }

    /// <summary>The loss of which the next process tells the supervisor, which tells the node; null for none.</summary>
    public virtual string? MarkedLoss => null;

    /// <summary>The node's supervisor; null while the host is down.</summary>
    public IActorRef? Supervisor { get; protected set; }

    /// <summary>The running node; null while there is none.</summary>
    protected RaftNode? Node { get; private set; }

    /// <summary>What the node's state machine published in the current process; null if none runs.</summary>
    public ChangeLog? Changes { get; protected set; }

    /// <summary>How long the node's state machine takes for each message.</summary>
    public TimeSpan StateMachineSlowness { get; set; }

    public override Endpoint EndpointOf(IActorRef actor) => actor.Path.Depth == 2 ? SupervisorEndpoint : NodeEndpoint;

    public void Dispose() => _telemetry.Dispose();

    /// <summary>Returns the settings for the next start of the node.</summary>
    protected abstract RaftSettings OnStarting();

    /// <summary>The node has stopped, and its supervisor may start it again.</summary>
    protected abstract void OnStopped();

    protected abstract IStateMachine NewStateMachine();

    protected virtual void OnStoreCommitted(long id, IStoreReader store)
    {
    }

    protected virtual void OnStoreDeleting(long id)
    {
    }

    /// <summary>The host has started a process.</summary>
    public virtual void StartIn(HostProcess process, string why)
    {
        (Process, Changes) = (process, new ChangeLog(Settings.WatchBufferBytes));
        var settings = MarkedLoss is { } loss ? Settings.With(loss) : Settings;
        Supervise(settings);
    }

    /// <summary>Stops the node, and leaves its supervisor vacant.</summary>
    public virtual async Task VacateAsync()
    {
        var hasStopped = false;
        Supervisor!.Tell(Vacate.Instance, new Receiver(SupervisorEndpoint, (_, _) => hasStopped = true));
        await Host.Process!.Tasks.WhenAsync(() => hasStopped).ConfigureAwait(false);
    }

    /// <summary>Starts the node under a new supervisor, or under one that is vacant.</summary>
    public void Supervise(RaftSettings settings)
    {
        var process = Host.Process!;
        Props NodeWith(RaftSettings told) => Props.CreateBy(new NodeProducer(this, process, told));
        if (Supervisor is null) Supervisor = process.StartSupervisor(this, RaftNodeSupervisor.Props(settings, NodeWith));
        else Supervisor.Tell(new Occupy(settings, NodeWith, Check: null), ActorRefs.NoSender);
    }

    /// <summary>The process of the host was killed.</summary>
    public virtual void OnKilled(string why)
    {
        (Process, Changes, Supervisor, Node, _child) = (null, null, null, null, null);
        _learned.Clear();
        Disk.Crash();
        Stores?.Crash();
    }

    /// <summary>The supervisor is asked for its child only after the last one has ended. A vacant one answers itself.</summary>
    private IActorRef RunningNode()
    {
        if (Supervisor is not ActorRefWithCell supervisor) return ActorRefs.Nobody;
        if (Changes is null) return supervisor;
        if (_child is not ActorRefWithCell { Underlying.IsTerminated: false })
            _child = supervisor.GetSingleChild(RaftNodeSupervisor.NodeName);
        return _child!;
    }

    private RaftNode Produce(HostProcess process, RaftSettings told)
    {
        var settings = OnStarting().WithRecovery(told.Recovery);
        if (process.Archiving is { } archiving) settings = settings.Attach(settings.Attached with { Archiving = archiving });
#pragma warning disable AK1000 // This is how Props.CreateBy makes an actor.
        return Node = new RaftNode(
            told.JournalLoss is { } loss ? settings.With(loss) : settings,
            new Peers(Group, this, process),
            NewStateMachine,
            Changes!,
            _elections,
            _telemetry,
            process.Shared,
            Stores);
#pragma warning restore AK1000
    }

    private void Release(HostProcess process)
    {
        if (process.IsDead) return;
        Node = null;
        OnStopped();
    }

    private sealed class NodeProducer(NodeMachine machine, HostProcess process, RaftSettings told) : IIndirectActorProducer
    {
        public Type ActorType => typeof(RaftNode);

        public ActorBase Produce() => machine.Produce(process, told);

        public void Release(ActorBase actor) => machine.Release(process);
    }

    private sealed class Peers(SimulatedGroup group, NodeMachine self, HostProcess process) : IPeers
    {
        public IEnumerable<NodeId> Known => group.Nodes.Where(Knows).Select(n => n.Settings.NodeId);

        public Discovery Discovery =>
            group.Growth?.DiscoveryOf(self) ?? (group.Nodes.Count > 1 ? Discovery.Open : Discovery.None);

        public IActorRef this[NodeId node] => Find(node, isUrgent: true);

        public IActorRef Heartbeats(NodeId node) => Find(node, isUrgent: false);

        public TimeSpan UntilHeartbeat(TimeSpan interval) =>
            process.Links is null ? interval : RemotePeers.UntilMultiple(interval, group.System.Scheduler.MonotonicClock);

        public ProcessSignals Signals => process.Signals;

        public PeerProofs Proofs { get; } = new();

        public string AddressOf(NodeId node) => group.NodeOf(node) is var other && IsListed(other) ? AddressOf(other) : "";

        public string OwnAddress => AddressOf(self);

        public void Learn(NodeId node, string address)
        {
            if (address == AddressOf(group.NodeOf(node))) self._learned.Add(node);
        }

        /// <summary>There are no connections in the simulated network.</summary>
        public void Heard(NodeId node)
        {
        }

        private IActorRef Find(NodeId node, bool isUrgent) => group.NodeOf(node) is var other && Knows(other)
            ? process.Links?.To(other, isUrgent) ?? process.RefTo(other.NodeEndpoint)
            : ActorRefs.Nobody;

        private bool Knows(SimulatedNode other) => group.Knows(self, other) && IsListed(other);

        /// <summary>
        /// Nobody updates <c>raft.members</c>, so a process knows a later member only once it has learned the address. Groups of
        /// the catalogue have the addresses of the system group.
        /// </summary>
        private bool IsListed(SimulatedNode other)
        {
            var (listed, id) = (self.Settings.Members, other.Settings.NodeId);
            for (var i = 0; i < listed.Count; i++)
            {
                if (listed[i].Id == id) return true;
            }

            return listed.Count == 0 || group.IsOfCatalog || self._learned.Contains(id);
        }

        private static string AddressOf(NodeMachine machine) => $"{machine.Name}:4053";
    }
}
