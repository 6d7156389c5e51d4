using Raft.Simulation.Catalog;
using Raft.Simulation.Clusters;
using Raft.Simulation.Faults;
using Raft.Simulation.Placing;
using Raft.Simulation.Workloads;

namespace Raft.Simulation;

/// <summary>
/// The options of a simulation. A run is a function of these options, its seed and the code, and of nothing else.
/// </summary>
public sealed record SimulationOptions
{
    /// <summary>The maximum number of nodes in a cluster.</summary>
    public const int MaxNodes = SimulatedWorld.MaxNodes;

    /// <summary>The maximum number of groups in a run.</summary>
    public const int MaxGroups = 32;

    /// <summary>
    /// The number of Raft groups, from 1 to <see cref="MaxGroups"/>. Each process has a node of every group. They share its
    /// crashes, clock, disk, links and limits. Each group has its own workload, and each client uses all groups.
    /// </summary>
    public int Groups { get; init; } = 1;

    /// <summary>The number of nodes in the cluster, from 1 to <see cref="MaxNodes"/>.</summary>
    public int Nodes { get; init; } = 5;

    /// <summary>
    /// The number of nodes that bootstrap the cluster, which find each other gradually (<c>raft.bootstrap-expect</c>); 0 if all
    /// nodes are members from the start. It must be more than half of <see cref="Nodes"/>, because fewer could bootstrap two
    /// clusters; or 1, for a cluster that the first node begins and the others join.
    /// </summary>
    public int BootstrapExpect { get; init; }

    /// <summary>
    /// The virtual time during which clients send requests and faults are injected. Afterwards all faults end, and the cluster
    /// must recover.
    /// </summary>
    public TimeSpan Duration { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>The kinds and probabilities of faults.</summary>
    public FaultOptions Faults { get; init; } = FaultOptions.None;

    /// <summary>
    /// How a seed becomes a run. Use <see cref="SearchStrategy.Targeted"/> to look for bugs; <see cref="Nodes"/>,
    /// <see cref="Duration"/> and <see cref="ThinkTime"/> are then upper limits. The default keeps the runs of recorded seeds.
    /// </summary>
    public SearchStrategy Search { get; init; }

    /// <summary>
    /// Whether the nodes sign their logs, and an adversary takes over one of them at the end of each run. Its attack must be
    /// detected, and no honest node may be accused. It needs one group with at least three nodes.
    /// </summary>
    public bool HasAdversary { get; init; }

    /// <summary>
    /// Whether a state that can be in a state store goes there however small it is. The stores share the faults of their disks,
    /// and are also deleted, damaged and replaced by older copies.
    /// </summary>
    public bool HasStateStores { get; init; }

    /// <summary>
    /// Whether messages go through connections, where those of replication and of clients take the direct way past Akka.Remote.
    /// Faults of the network fill and break the connections.
    /// </summary>
    public bool HasConnections { get; init; }

    /// <summary>The number of clients, each with one request in flight.</summary>
    public int Clients { get; init; } = 5;

    /// <summary>The mean pause of a client between two requests.</summary>
    public TimeSpan ThinkTime { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// Creates the workload of a run: the state machine and the requests of the clients. The default is the key-value store,
    /// whose histories must be linearizable.
    /// </summary>
    public Func<Workload> Workload { get; init; } = KeyValue;

    /// <summary>
    /// Settings of the nodes as HOCON, such as <c>raft.heartbeat-interval = 50ms</c>. Settings of a single node are below its
    /// name, such as <c>nodes.n1.raft.leadership-preference = prefer</c>. A key that nothing reads is refused.
    /// </summary>
    public string Settings { get; init; } = "";

    /// <summary>
    /// Whether each run draws its own settings from the seed: limits (entries in an append, appends in flight, pending requests,
    /// the timeout of the journal …), because small limits are reached and therefore tested; how leaders are elected and kept
    /// (leases, pre-vote, check-quorum); leadership preferences; and how often snapshots are taken. <see cref="Settings"/> takes
    /// precedence.
    /// </summary>
    public bool DrawLimits { get; init; } = true;

    /// <summary>Whether the drawn settings give all or most nodes <c>raft.lease-reads = all</c>.</summary>
    internal bool HasReadLeases { get; init; }

    /// <summary>Creates the default workload.</summary>
    internal static Func<Workload> KeyValue { get; } = () => new KeyValueWorkload();

    /// <summary>Whether the clients create and drop groups, which the processes then run.</summary>
    internal bool CreatesGroups => Workload == CatalogWorkload.Create || PlacesGroups;

    /// <summary>Whether a planner places groups on some of the processes, which the clients drain.</summary>
    internal bool PlacesGroups => Workload == PlacedGroups.Stores || Workload == Accounts.Everything;

    /// <summary>Validates the options.</summary>
    /// <exception cref="ArgumentException">An option is invalid. The message says which, and what is allowed.</exception>
    internal SimulationOptions Checked() =>
        Nodes is < 1 or > MaxNodes
            ? throw new ArgumentException($"A cluster of {Nodes} nodes can't be simulated. Use 1 to {MaxNodes}.")
        : Groups is < 1 or > MaxGroups ? throw new ArgumentException($"{Groups} groups can't be simulated. Use 1 to {MaxGroups}.")
        : HasAdversary && (Groups > 1 || Nodes < 3)
            ? throw new ArgumentException("An adversary needs one group with at least 3 nodes.")
        : CreatesGroups && (Groups > 1 || BootstrapExpect > 0 || HasAdversary)
            ? throw new ArgumentException("Groups are created only in runs with one group, fixed members and no adversary.")
        : BootstrapExpect < 0 || BootstrapExpect > Nodes || (BootstrapExpect > 1 && BootstrapExpect <= Nodes / 2)
            ? throw new ArgumentException(
                $"{BootstrapExpect} of {Nodes} nodes can't bootstrap a cluster. Use more than half of them, 1 for a cluster "
                + "that grows, or 0 for fixed members.")
        : Duration < TimeSpan.FromSeconds(1) || Duration > TimeSpan.FromDays(1)
            ? throw new ArgumentException($"A run of {Duration.TotalSeconds} s can't be simulated. Use 1 second to 1 day.")
        : Clients is < 1 or > 1000 ? throw new ArgumentException($"{Clients} clients can't be simulated. Use 1 to 1000.")
        : ThinkTime <= TimeSpan.Zero ? throw new ArgumentException("ThinkTime must be positive.")
        : !Enum.IsDefined(Search) ? throw new ArgumentException($"{Search} is no search. Use Uniform or Targeted.")
        : WithKnownSettings();

    private SimulationOptions WithKnownSettings()
    {
        SimulatedSettings.RefuseUnknownKeys(Settings, Nodes + RunPlan.NonMembersOf(this));
        return this;
    }
}
