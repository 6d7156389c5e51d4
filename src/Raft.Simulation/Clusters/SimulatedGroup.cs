using Akka.Actor;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;
using Raft.Simulation.Engine;
using Raft.Simulation.Network;
using Raft.Simulation.Workloads;

namespace Raft.Simulation.Clusters;

/// <summary>A Raft group of a run: its nodes, its clients, its workload, and the checks that observe them.</summary>
internal sealed class SimulatedGroup
{
    private readonly TimeSpan[,]? _discoveries;

    public SimulatedGroup(
        SimulatedWorld world, int number, IReadOnlyList<RaftSettings> settings, Workload workload, bool isOfCatalog)
    {
        (World, Number, var options) = (world, number, world.Options);
        (Workload, Settings, IsOfCatalog) = (workload, settings[0], isOfCatalog);
        var hasSeveralGroups = options.Settings.Count > 1 || isOfCatalog;
        var hasReadLeases = settings.Any(own => own.HasReadLeases);
        Observer = new RunObserver(
            this,
            options.Checks ?? StandardChecks.Create(
                Workload.HasEffects, hasSeveralGroups, Workload is IDecidingWorkload, options.HasStores, hasReadLeases,
                readsParts: hasReadLeases && Workload is IDecidingWorkload),
            options.Recorder?.Group == number ? options.Recorder : null);
        Nodes =
            [.. settings.Select((own, i) => isOfCatalog ? new SimulatedReplica(this, own, i) : new SimulatedNode(this, own, i))];
        if (Settings.BootstrapExpect > 0) _discoveries = Discoveries(options.LatestDiscovery);
        if (Settings.BootstrapExpect == 1 && Nodes.Count > 1) Growth = new GrowthFromOne(this);
        Clients = [.. Enumerable.Range(0, options.Clients).Select(i => new SimulatedClient(this, i, Nodes.Count + i))];
        if (options.HasClone) Clone = new ClonedMachine(this, Nodes.Count + Clients.Count);
        if (Workload.HasEffects) Effects = new SimulatedEffects(this, Nodes.Count + Clients.Count + (Clone is null ? 0 : 1));
        Machines = [.. Nodes, .. Clients, .. new Machine?[] { Clone, Effects }.OfType<Machine>()];
        Observer.Begin();
    }

    public SimulatedWorld World { get; }

    /// <summary>Its number among the groups of the run, from 0.</summary>
    public int Number { get; }

    /// <summary>Whether the reconcilers start and stop its nodes, each of which is a <see cref="SimulatedReplica"/>.</summary>
    public bool IsOfCatalog { get; }

    /// <summary>Whether a process knows that it was dropped.</summary>
    public bool IsDropped => !World.LiveGroups.Contains(this);

    /// <summary>Whether its nodes can't reach each other, while those of the other groups can.</summary>
    public bool LosesAllRpcs { get; set; }

    public EventLoop Loop => World.Loop;

    public ExtendedActorSystem System => World.System;

    public SimulatedNetwork Network => World.Network;

    public IReadOnlyList<SimulatedNode> Nodes { get; }

    public IReadOnlyList<SimulatedClient> Clients { get; }

    /// <summary>A machine that can become a member's clone; null if nobody clones machines in this run.</summary>
    public ClonedMachine? Clone { get; }

    /// <summary>Null unless the cluster begins with one node, which the others join.</summary>
    public GrowthFromOne? Growth { get; }

    /// <summary>Delivers effects; null if the workload has none.</summary>
    public SimulatedEffects? Effects { get; }

    public IReadOnlyList<Machine> Machines { get; }

    /// <summary>The nodes that belong to the cluster according to its log, and know it.</summary>
    public IReadOnlyList<SimulatedNode> Members =>
        Observer.Cluster.CommittedMembers is var members
            ? [.. Nodes.Where(n => members.Contains(n.View.Id) && n.View.Disk.Cluster is not null)]
            : [];

    public RunObserver Observer { get; }

    /// <summary>All entries that were ever committed.</summary>
    public CommittedLog Committed { get; } = new();

    public Workload Workload { get; }

    /// <summary>
    /// The settings of the first node; other nodes have a different name, and possibly a different preference.
    /// </summary>
    public RaftSettings Settings { get; }

    /// <summary>
    /// Whether a node has learned another's address; members of a fixed group know all addresses from the start.
    /// </summary>
    public bool Knows(NodeMachine node, SimulatedNode other) =>
        _discoveries is null || node == other || node == Clone || Loop.Now >= _discoveries[node.Number, other.Number];

    /// <summary>
    /// Whether clients know a node: operators tell them the members. While a cluster is bootstrapped, they know all nodes.
    /// For a group of the catalogue they know all processes, which redirect them.
    /// </summary>
    public bool IsContact(SimulatedNode node) =>
        IsOfCatalog || Settings.BootstrapExpect > 0 || Observer.Cluster.CommittedMembers.Contains(node.View.Id);

    /// <summary>
    /// Whether a request may wait without a fault because replicas come and go. A client repeats local queries at its nearest
    /// process, and believes a leader only when half of the processes name its cluster.
    /// </summary>
    public bool MayDelay(Request request) => IsOfCatalog
        && (IsDropped || request.Kind is RequestType.StaleQuery or RequestType.FollowerQuery
            || 2 * Members.Count < Nodes.Count);

    public SimulatedNode NodeOf(NodeId id)
    {
        // Each message asks for its receiver, so this allocates no iterator.
        for (var i = 0; i < Nodes.Count; i++)
        {
            if (Nodes[i].Settings.NodeId == id) return Nodes[i];
        }

        throw new ArgumentException($"There is no node {id}.", nameof(id));
    }

    /// <summary>Returns the random number generator for a purpose.</summary>
    public SeededRandom Random(string stream) => World.Random(Number == 0 ? stream : $"{stream} of group {Number}");

    private TimeSpan[,] Discoveries(TimeSpan latest)
    {
        var random = Random("discovery");
        var discoveries = new TimeSpan[Nodes.Count, Nodes.Count];
        foreach (var node in Nodes)
        {
            foreach (var other in Nodes) discoveries[node.Number, other.Number] = random.Between(TimeSpan.Zero, latest);
        }

        return discoveries;
    }
}
