using Akka;
using Akka.Actor;
using Raft.Actors.Catalog;
using Raft.Actors.Clients;
using Raft.Actors.Groups;
using Raft.Actors.Membership;
using Raft.Actors.Planning;

namespace Raft.Actors.Placement;

/// <summary>Runs and finds the groups of the catalogue in a process, under either policy of placement. Thread-safe.</summary>
internal sealed class PlacedGroups
{
    /// <summary>The first phase of a shutdown, in <c>hosting.conf</c>.</summary>
    private const string DrainPhase = "raft-drain";

    private readonly PlacedProgram _program;

    /// <param name="system">The ActorSystem.</param>
    /// <param name="systemNode">This process's node of the system group.</param>
    /// <param name="client">Its client.</param>
    /// <param name="directory">The addresses of all processes.</param>
    /// <param name="program">The program's groups.</param>
    /// <param name="campaigns">What the node of the system group asks before it campaigns, if placement is on.</param>
    public PlacedGroups(
        ExtendedActorSystem system, RaftGroup systemNode, IRaftClient client, NodeDirectory directory, PlacedProgram program,
        CampaignGate campaigns)
    {
        (SystemNode, _program) = (systemNode, program);
        var (settings, log) = (systemNode.Settings, PlacedReplicas.LogOf(system));
        Routes = new GroupRoutes(system, settings, directory, program);
        Nodes = new PlacedReplicas(system, settings, directory, program, Routes);
        var process = new PlacedProcess(system, systemNode, directory, program, Nodes);
        var runtime = new CatalogRuntime(process, settings, client, campaigns, log, Follow);
        Context = runtime.Context;
        Administration = new GroupAdministration(this, program, directory);
        foreach (var entry in program.Groups) Nodes.Announce(entry);
        runtime.Start();
        if (!IsPlanned) return;
        Operations = new RaftPlacement(Context);
        if (settings.DrainOnStop == TimeSpan.Zero) return;
        var shutdown = CoordinatedShutdown.Get(system);
        shutdown.AddTask(DrainPhase, DrainPhase, async () =>
        {
            // A process that the others have downed is about to return.
            if (shutdown.ShutdownReason is CoordinatedShutdown.ClusterDowningReason) return Done.Instance;
            process.Leave();
            await new Departure(Context).WaitAsync().ConfigureAwait(false);
            return Done.Instance;
        });
    }

    /// <summary>This process's node of the system group.</summary>
    public RaftGroup SystemNode { get; }

    public GroupRoutes Routes { get; }

    public PlacedReplicas Nodes { get; }

    public PlannerContext Context { get; }

    public GroupAdministration Administration { get; }

    /// <summary>Null under <see cref="FullReplication"/>.</summary>
    public RaftPlacement? Operations { get; }

    /// <summary>The groups that this process knows, in the order of their creation.</summary>
    public IEnumerable<CatalogEntry> Entries => Routes.Entries.Where(entry => IsPlanned || Serve(entry) is not null);

    /// <summary>The same groups, as this process reaches them.</summary>
    public IEnumerable<ServedGroup> All => Routes.Entries.Select(Serve).OfType<ServedGroup>();

    private bool IsPlanned => SystemNode.Settings.IsPlacementOn;

    /// <summary>Returns the group that has a name now; null if this process knows none.</summary>
    public ServedGroup? Serve(string name) => Routes.Find(name) is { } entry ? Serve(entry) : null;

    /// <summary>Returns a group that stays valid while placement moves its replicas; null if this process knows none.</summary>
    public RaftGroup? HandleOf(string name) =>
        Routes.Find(name) is not { } entry ? null : IsPlanned ? Nodes.HandleOf(entry) : Nodes.Find(entry.Id);

    /// <summary>Returns the process's client of a group; null if it can't reach such a group.</summary>
    public IRaftClient? ClientOf(string name) =>
        Routes.Find(name) is not { } entry ? null : IsPlanned ? Routes.ClientOf(name) : Nodes.ClientOf(entry.Id);

    /// <summary>Returns this process's nodes of the groups that were added to the set whose first group has this name.</summary>
    public IEnumerable<RaftGroup> NodesAddedTo(string first) =>
        from entry in Entries
        where !entry.IsOfProgram && _program.Groups.FirstOrDefault(own => own.Kind == entry.Kind)?.Name == first
        let node = Nodes.Find(entry.Id)
        where node is not null
        select node;

    /// <summary>Where every process has a replica, a process knows a group once it has tried to start its own.</summary>
    private ServedGroup? Serve(CatalogEntry entry)
    {
        var served = new ServedGroup(entry.Name, entry.Id, Nodes.Find(entry.Id));
        if (!IsPlanned)
            return served.Group is not null ? served
                : Nodes.ProblemOf(entry.Id) is { } problem ? served with { Problem = problem } : null;
        return served with
        {
            Gateway = Routes.GatewayOf(entry),
            JournalCluster = Routes.SettingsOf(entry).JournalCluster,
            HasCalls = _program.Kinds.GetValueOrDefault(entry.Kind)?.HasCalls == true,
        };
    }

    private void Follow(CatalogEntry entry)
    {
        Routes.Follow(entry);
        if (!entry.IsDropped && IsPlanned) Nodes.Announce(entry);
    }
}
