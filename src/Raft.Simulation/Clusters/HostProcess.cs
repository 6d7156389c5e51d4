using Akka.Actor;
using Raft.Actors.Configuration;
using Raft.Actors.Links;
using Raft.Actors.Nodes;
using Raft.Actors.Protocol;
using Raft.Simulation.Disks;
using Raft.Simulation.Engine;
using Raft.Simulation.Network;

namespace Raft.Simulation.Clusters;

/// <summary>The process of a host, with the real parts that the groups of a process share (docs/design/groups.md).</summary>
internal sealed class HostProcess(SimulatedHost host, SimulatedWorld world)
    : NetworkedProcess(world.NewProcessName(host.Nodes[0].Name, out var number), number, [.. host.Nodes], world.Network),
    IHasDisks
{
    /// <summary>No node stops so often that a process gets an epoch of the next one.</summary>
    private const int EpochBits = 32;

    private readonly Dictionary<string, NodeMachine> _bySupervisor = [];
    private readonly Dictionary<SimulatedGroup, NodeClient> _clients = [];
    private ProcessTasks? _tasks;

    public SimulatedHost Host => host;

    public SharedByNodes Shared { get; } = new(HeapBudget.Ample);

    /// <summary>Null if the run has no automatic backups.</summary>
    public NodeArchiving? Archiving { get; } = host.NewArchiving?.Invoke();

    public ProcessSignals Signals => field ??= new ProcessSignals((long)Number << EpochBits);

    /// <summary>Sends and receives batches; null in a process with one group.</summary>
    public SimulatedLinks? Links { get; private set; }

    /// <summary>Follows the catalogue; null if the run has none.</summary>
    public ICatalogProcess? Catalog { get; set; }

    /// <summary>Runs the code of the workload in this process.</summary>
    public ProcessTasks Tasks => _tasks ??= new ProcessTasks(this, world.System.Scheduler);

    /// <summary>Returns the client by which that code reaches a group. Its actor starts with the first request.</summary>
    public ProcessClient ClientOf(SimulatedGroup group, Action? onRequest = null) => new(
        () =>
        {
            onRequest?.Invoke();
            return (_clients.GetValueOrDefault(group) ?? (_clients[group] = new NodeClient(group, this))).Client;
        },
        Tasks.WhenAsync);

    /// <summary>The process has made a step.</summary>
    public void Observe()
    {
        Catalog?.Observe();
        _tasks?.Observe();
    }

    public IActorRef StartSupervisor(NodeMachine node, Props props)
    {
        Machines = [.. host.Nodes];
        var isFirst = _bySupervisor.Count == 0;
        _bySupervisor.Add(isFirst ? Name : NameOf(node.Settings.Group.Value), node);
        return isFirst ? Root = world.System.ActorOf(props, Name) : StartCompanion(props, node.Settings.Group.Value);
    }

    /// <summary>Starts an actor that uses the journal of a node in its place.</summary>
    public void StartOnJournal(NodeMachine node, Props props) =>
        _bySupervisor.Add(StartCompanion(props, $"journal-{Companions.Count}").Path.Name, node);

    public IActorRef StartCompanion(Props props, string name)
    {
        Companions.Add(world.System.ActorOf(props, NameOf(name)));
        return Companions[^1];
    }

    public void StartMonitors()
    {
        var settings = host.Nodes[0].Settings;
        if (host.Nodes.Count > 1 || host.FollowCatalog is not null) Links = new SimulatedLinks(world, host, this);
        if (settings.HibernateAfter == TimeSpan.Zero) return;

        IActorRef[] others = [.. world.Hosts.Where(other => other != host).Select(other => RefTo(other.SignalsEndpoint))];
        Func<IEnumerable<IActorRef>> all = () => others;
        var (self, interval, signals) = (settings.NodeId, settings.HeartbeatInterval, Signals);
        StartCompanion(Props.Create(() => new SignalMonitor(self, interval, signals, all)), "signals");
    }

    /// <summary>Returns the node whose supervisor is in the path of an actor; else the first node.</summary>
    public NodeMachine NodeAt(string path) =>
        path.Split('/', '#', ']').Select(_bySupervisor.GetValueOrDefault).FirstOrDefault(n => n is not null) ?? host.Nodes[0];

    public SimulatedDisk DiskOf(string actor) => _bySupervisor[actor].Disk;

    public override Endpoint EndpointOf(IActorRef sender, Endpoint receiver)
    {
        foreach (var client in _clients.Values)
        {
            if (client.Client.Equals(sender)) return client.EndpointOf(sender);
        }

        return base.EndpointOf(sender, receiver);
    }

    public override TimeSpan StateMachineSlowness(string supervisor) =>
        _bySupervisor.TryGetValue(supervisor, out var node) ? node.StateMachineSlowness : TimeSpan.Zero;

    private string NameOf(string companion) => $"{Name}{EventLoop.Separator}{companion}";
}
