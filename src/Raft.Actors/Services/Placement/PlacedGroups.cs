using Akka;
using Akka.Actor;
using Akka.Event;
using Raft.Actors.Catalog;
using Raft.Actors.Clients;
using Raft.Actors.Groups;
using Raft.Actors.Membership;
using Raft.Actors.Planning;

namespace Raft.Actors.Placement;

/// <summary>Puts the parts of placement together in a process, and creates and drops placed groups. Thread-safe.</summary>
internal sealed class PlacedGroups : ICatalogedGroups
{
    /// <summary>The first phase of a shutdown, in <c>hosting.conf</c>.</summary>
    private const string DrainPhase = "raft-drain";

    private readonly PlacedProgram _program;

    /// <param name="system">The ActorSystem.</param>
    /// <param name="systemNode">This process's node of the system group.</param>
    /// <param name="client">Its client.</param>
    /// <param name="directory">The addresses of all processes.</param>
    /// <param name="program">The program's groups.</param>
    public PlacedGroups(
        ExtendedActorSystem system, RaftGroup systemNode, IRaftClient client, NodeDirectory directory, PlacedProgram program)
    {
        (SystemNode, _program) = (systemNode, program);
        var (settings, log) = (systemNode.Settings, Logging.GetLogger(system, "Placement"));
        Routes = new GroupRoutes(system, settings, directory, program);
        Nodes = new PlacedNodes(system, settings, directory, program, Routes);
        var process = new PlacedProcess(system, systemNode, directory, program, Nodes);
        var reconciler = new ReplicaReconciler(process, settings, client, log, Follow);
        Context = new PlannerContext(process, settings, reconciler.Follower, log);
        Operations = new RaftPlacement(Context);
        process.Serve(new ProcessReporter(process, settings, reconciler));
        foreach (var entry in program.Groups) Nodes.Announce(entry);
        _ = reconciler.RunAsync();
        _ = PlanAsync(system);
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

    public PlacedNodes Nodes { get; }

    public PlannerContext Context { get; }

    public RaftPlacement Operations { get; }

    public IEnumerable<CatalogEntry> Entries => Routes.Entries;

    public IEnumerable<ServedGroup> All => Entries.Select(Serve);

    public ServedGroup? Serve(string name) => Routes.Find(name) is { } entry ? Serve(entry) : null;

    public IRaftClient? ClientOf(string name) => Routes.Find(name) is null ? null : Routes.ClientOf(name);

    public GroupNodes NodesOf(CatalogEntry entry) => Routes.NodesOf(entry);

    /// <summary>Returns this process's nodes of the groups that were added to the set whose first group has this name.</summary>
    public IEnumerable<RaftGroup> NodesAddedTo(string first) =>
        from entry in Entries
        where !entry.IsOfProgram && _program.Groups.FirstOrDefault(own => own.Kind == entry.Kind)?.Name == first
        let node = Nodes.Find(entry.Id)
        where node is not null
        select node;

    /// <summary>Creates a group, unless it exists, and waits until the catalogue says that it has had a leader.</summary>
    /// <inheritdoc cref="GroupCreation.CreateAsync" path="/exception"/>
    public async Task<CatalogEntry> CreateAsync(string name, string kind, CancellationToken cancellationToken)
    {
        CatalogEntry.RequireName(name);
        if (!_program.Kinds.ContainsKey(kind))
            throw new GroupRefusedException(
                $"The group {name} was not created: this program knows no kind of group named {kind}.");
        var (settings, follower) = (Context.Settings, Context.Follower);
        using var late = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        late.CancelAfter((2 * settings.Client.RequestTimeout) + settings.BootstrapDelay + (4 * settings.PlacementInterval));
        try
        {
            await follower.WhenAsync(() => follower.Reader.Table?.Processes.Count > 0, late.Token).ConfigureAwait(false);
            var entry = await new GroupCreation(Context).CreateAsync(name, kind, late.Token).ConfigureAwait(false);
            bool IsFormed() => Routes.Find(name) is { IsFormed: true } found && found.Created == entry.Created;
            await follower.WhenAsync(() => IsFormed() || follower.Reader.IsDropped(entry.Created), late.Token)
                .ConfigureAwait(false);
            return IsFormed() ? entry : throw new GroupRefusedException($"The group {name} has since been dropped.");
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new NoAnswerException($"The group {name} has no leader yet, because processes are missing. Repeat the call.");
        }
    }

    public async Task<bool> DropAsync(string name, CancellationToken cancellationToken)
    {
        var result = await Context.SendAsync(new CatalogCommand { Drop = name }, cancellationToken).ConfigureAwait(false);
        if (result.Refused is { } why) throw new GroupRefusedException(why);
        if (result.Entry is not { } entry) return false;
        await Context.Follower.WhenAsync(() => Routes.Find(name)?.Created != entry.Created, cancellationToken)
            .ConfigureAwait(false);
        return true;
    }

    private ServedGroup Serve(CatalogEntry entry) => new(entry.Name, entry.Id, Nodes.Find(entry.Id))
    {
        Gateway = Routes.GatewayOf(entry),
        JournalCluster = Routes.SettingsOf(entry).JournalCluster,
        HasCalls = _program.Kinds.GetValueOrDefault(entry.Kind)?.HasCalls == true,
    };

    private void Follow(CatalogEntry entry)
    {
        Routes.Follow(entry);
        if (!entry.IsDropped) Nodes.Announce(entry);
    }

    private async Task PlanAsync(ActorSystem system)
    {
        using var stop = new CancellationTokenSource();
        system.RegisterOnTermination(stop.Cancel);
        await SystemNode.RunAsLeaderAsync((_, leads) => new Planner(Context).RunAsync(leads), stop.Token)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
