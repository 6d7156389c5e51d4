using Akka.Actor;
using Raft.Actors.Configuration;
using Raft.Actors.Links;
using Raft.Actors.Membership;
using Raft.Actors.Nodes;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Actors.Telemetry;
using Raft.Actors.Watching;
using Raft.Simulation.Disks;
using Raft.Simulation.Engine;
using Raft.Simulation.Network;

namespace Raft.Simulation.Clusters;

/// <summary>A machine with a disk that runs one Raft node: the real supervisor, and under it the real node.</summary>
internal abstract class NodeMachine : Machine, IDisposable
{
    /// <summary>No node stops so often that a process gets an epoch of the next one.</summary>
    private const int EpochBits = 32;

    private readonly SeededRandom _elections;
    private readonly NodeTelemetry _telemetry;
    private readonly Endpoint _signalsEndpoint;

    protected NodeMachine(SimulatedWorld world, string name, int number, RaftSettings settings)
        : base(name, number)
    {
        World = world;
        Settings = settings;
        _elections = world.Random($"elections {name}");
        _telemetry = new NodeTelemetry(
            new NodeScope(settings.Group, new RaftMember(settings.NodeId, name, number)), world.System.Scheduler);
        var supervisor = RaftNodeSupervisor.NameOf(settings.Group);
        SupervisorEndpoint = world.Network.Add(this, supervisor, () => Process!.Root);
        NodeEndpoint = world.Network.Add(this, $"{supervisor}/{RaftNodeSupervisor.NodeName}", RunningNode);
        _signalsEndpoint = world.Network.Add(this, "signals", () => ((NodeProcess)Process!).Signals.Keeper);
    }

    public RaftSettings Settings { get; protected set; }

    public abstract SimulatedDisk Disk { get; }

    public Endpoint SupervisorEndpoint { get; }

    public Endpoint NodeEndpoint { get; }

    protected SimulatedWorld World { get; }

    /// <summary>The running node; null while there is none.</summary>
    protected RaftNode? Node => (Process as NodeProcess)?.Node;

    /// <summary>What the node's state machine published in the current process; null if none runs.</summary>
    public ChangeLog? Changes => (Process as NodeProcess)?.Changes;

    /// <summary>How long the node's state machine takes for each message.</summary>
    public TimeSpan StateMachineSlowness { get; set; }

    public override Endpoint EndpointOf(IActorRef actor) => actor.Path.Depth == 2 ? SupervisorEndpoint : NodeEndpoint;

    public void Dispose() => _telemetry.Dispose();

    /// <summary>Returns the settings for the next start of the node.</summary>
    protected abstract RaftSettings OnStarting();

    /// <summary>The node has stopped, and its supervisor may start it again.</summary>
    protected abstract void OnStopped();

    protected abstract IStateMachine NewStateMachine();

    protected void StartProcess(double clockRate)
    {
        var process = new NodeProcess(this, World);
        Process = process;
        World.Loop.Add(process);
        process.SetClockRate(clockRate, World.Loop.Now);
        process.Root = World.System.ActorOf(
            RaftNodeSupervisor.Props(Settings, _ => Props.CreateBy(new NodeProducer(this, process))), process.Name);
        if (Settings.HibernateAfter > TimeSpan.Zero) StartSignals(process);
    }

    /// <summary>Kills the process between two messages; nothing in it runs again.</summary>
    /// <returns>False if none runs.</returns>
    protected bool KillProcess()
    {
        if (Process is not { } process) return false;
        process.Kill();
        World.Loop.Remove(process);
        Process = null;
        Disk.Crash();
        return true;
    }

    private void StartSignals(NodeProcess process)
    {
        IActorRef[] others = [.. World.Nodes.Where(n => n != this).Select(n => process.RefTo(n._signalsEndpoint))];
        Func<IEnumerable<IActorRef>> all = () => others;
        var (self, interval, signals) = (Settings.NodeId, Settings.HeartbeatInterval, process.Signals);
        var keeper = Props.Create(() => new SignalKeeper(self, interval, signals, all));
        process.Companions.Add(World.System.ActorOf(keeper, $"{process.Name}{EventLoop.Separator}signals"));
    }

    /// <summary>The supervisor is asked for its child only after the last one has ended.</summary>
    private IActorRef RunningNode()
    {
        if (Process is not NodeProcess { Root: ActorRefWithCell supervisor } process) return ActorRefs.Nobody;
        if (process.Child is not ActorRefWithCell { Underlying.IsTerminated: false })
            process.Child = supervisor.GetSingleChild(RaftNodeSupervisor.NodeName);
        return process.Child!;
    }

    private RaftNode Produce(NodeProcess process)
    {
        var settings = OnStarting();
#pragma warning disable AK1000 // This is how Props.CreateBy makes an actor.
        return process.Node = new RaftNode(
            settings,
            new Peers(World, this, process),
            NewStateMachine,
            process.Changes,
            _elections,
            _telemetry,
            new SharedByNodes());
#pragma warning restore AK1000
    }

    private void Release(NodeProcess process)
    {
        if (process.IsDead) return;
        process.Node = null;
        OnStopped();
    }

    private sealed class NodeProducer(NodeMachine machine, NodeProcess process) : IIndirectActorProducer
    {
        public Type ActorType => typeof(RaftNode);

        public ActorBase Produce() => machine.Produce(process);

        public void Release(ActorBase actor) => machine.Release(process);
    }

    private sealed class NodeProcess(NodeMachine machine, SimulatedWorld world)
        : NetworkedProcess(world.NewProcessName(machine.Name, out var number), number, machine, world.Network), IHasDisk
    {
        public RaftNode? Node { get; set; }

        /// <summary>What the node's state machine published in this process.</summary>
        public ChangeLog Changes { get; } = new(machine.Settings.WatchBufferBytes);

        public ProcessSignals Signals => field ??= new ProcessSignals((long)Number << EpochBits);

        /// <summary>The reference to the node's actor, as the supervisor gave it last.</summary>
        public IActorRef? Child { get; set; }

        public SimulatedDisk Disk => machine.Disk;

        public override TimeSpan StateMachineSlowness => machine.StateMachineSlowness;
    }

    private sealed class Peers(SimulatedWorld world, NodeMachine self, NodeProcess process) : IPeers
    {
        public IEnumerable<NodeId> Known => world.Nodes.Where(n => world.Knows(self, n)).Select(n => n.Settings.NodeId);

        public IActorRef this[NodeId node] => world.NodeOf(node) is var other && world.Knows(self, other)
            ? process.RefTo(other.NodeEndpoint)
            : ActorRefs.Nobody;

        public IActorRef Heartbeats(NodeId node) => this[node];

        public TimeSpan UntilHeartbeat(TimeSpan interval) => interval;

        public ProcessSignals Signals => process.Signals;

        public PeerProofs Proofs { get; } = new();

        public string AddressOf(NodeId node) => world.NodeOf(node).NodeEndpoint.Path.Address.ToString();

        public string OwnAddress => self.NodeEndpoint.Path.Address.ToString();

        /// <summary>A simulated node keeps its address.</summary>
        public void Learn(NodeId node, string address)
        {
        }

        /// <summary>There are no connections in the simulated network.</summary>
        public void Heard(NodeId node)
        {
        }
    }
}
