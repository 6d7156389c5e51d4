using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.OpenApi;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Hosting;
using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Inspection;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>Maps the routes of the API for one group, or for all groups of a service.</summary>
internal sealed class RaftRoutes
{
    private static readonly TimeSpan GroupLookInterval = TimeSpan.FromSeconds(5);

    /// <summary>The number of groups that are monitored before anybody asks.</summary>
    private const int MaxMonitored = 16;

    /// <summary>Returns the group. It is first called when the application has started.</summary>
    public required Func<IRaftGroup> Group { get; init; }

    /// <summary>
    /// Returns the current client of the key-value store, or throws a <see cref="RequestProblemException"/> while there is none;
    /// null if the state machine is not the key-value store.
    /// </summary>
    public required Func<KeyValueClient>? Store { get; init; }

    /// <summary>Returns the groups of the service; null if the process has only the one.</summary>
    public Func<RaftGroups>? Groups { get; init; }

    /// <summary>Whether requests may name any of <see cref="Groups"/>.</summary>
    public bool AllGroups { get; init; }

    /// <summary>Chooses the group of a request.</summary>
    public GroupChoice Choice => new(Group, Groups, AllGroups);

    /// <summary>Returns the inspector of the service's replicated actors; null to show none.</summary>
    public Func<ActorInspector>? Actors { get; init; }

    /// <summary>Whether the state machine can emit effects; that of the <c>raft</c> program emits none.</summary>
    public bool HasEffects { get; init; }

    /// <summary>Whether to map routes that change something.</summary>
    public required bool AllowChanges { get; init; }

    /// <summary>The maximum number of watches and waits for locks, and the name of the setting that has it.</summary>
    public required (int Limit, string Setting) MaxWatches { get; init; }

    /// <summary>Maps the routes.</summary>
    /// <param name="routes">The route group at the prefix of the API.</param>
    public void Map(IEndpointRouteBuilder routes)
    {
        var lifetime = routes.ServiceProvider.GetRequiredService<IHostApplicationLifetime>();
        var stopping = lifetime.ApplicationStopping;
        var watches = new EventStreams(stopping) { Limit = MaxWatches.Limit, Kind = "watches", Setting = MaxWatches.Setting };
        var events = new EventStreams(stopping);
        void ReportLimits(IRaftGroup group) => group.Inspection.Limits.GaugesOf(group.Self).Add(this, () =>
        [
            new(LimitNames.Watches, watches.Open, Store is null ? 0 : watches.Limit),
            new(LimitNames.EventStreams, events.Open, events.Limit),
        ]);
        lifetime.ApplicationStarted.Register(() => _ = StartMonitorAsync(ReportLimits, stopping));

        // The dashboard and the command line of a service name the selected group in all their requests.
        if (Groups is not null) routes = routes.MapGroup("").WithMetadata(GroupParameter());
        if (Store is not null)
        {
            var store = routes.MapGroup("").AddEndpointFilter(new RecoveredCluster(Group).RequireSameAsync);
            if (Groups is not null) store.AddEndpointFilter(RequireStore);
            new KeyValueRoutes(StoreFor).Map(store, AllowChanges);
            new ChangeRoutes(Group, Store, watches).Map(store);
            if (AllowChanges) new TransactionRoutes(StoreFor).Map(store);
            new LeaseRoutes(StoreFor).Map(store, AllowChanges);
            new LockRoutes(StoreFor, watches).Map(store, AllowChanges);
        }

        var anyGroup = OfAnyGroup(routes);
        new InspectionRoutes(Choice, isKeyValue: Store is not null).Map(anyGroup);
        new EventRoutes(Choice, events).Map(anyGroup);
        if (Groups is not null) new GroupsRoutes(Groups, Choice).Map(routes, AllowChanges);
        if (AllGroups) new PlacementRoutes(Groups!).Map(routes, AllowChanges);
        if (HasEffects) new EffectsRoutes(Group, Groups).Map(routes, AllowChanges);
        if (Actors is not null) new ReplicatedActorRoutes(Actors).Map(routes, AllowChanges);
        if (!AllowChanges) return;
        new LeadershipRoutes(Choice).Map(anyGroup);
        new MembersRoutes(Choice).Map(anyGroup);
        new SnapshotRoutes(Choice).Map(anyGroup);
    }

    /// <summary>Returns the place for routes that use <see cref="Choice"/>, where the document shows <c>?group=</c>.</summary>
    public IEndpointRouteBuilder OfAnyGroup(IEndpointRouteBuilder routes) =>
        AllGroups ? routes.MapGroup("").WithParameter(GroupParameter) : routes;

    private static OpenApiParameter GroupParameter() => ApiDocument.Query(
        "group",
        "A group that `listGroups` names; any other gives 404. Without it, a backup and the doctor cover all groups, and "
        + "other requests mean the default one.",
        ApiDocument.Text(),
        "orders");

    private KeyValueClient StoreFor(HttpRequest request) => Store!().For(request);

    private ValueTask<object?> RequireStore(EndpointFilterInvocationContext context, EndpointFilterDelegate next) =>
        Choice.IsStandard(context.HttpContext.Request)
            ? next(context)
            : throw GroupChoice.NoSuchGroup("This API has only the keys of its default group. Omit the name.");

    /// <summary>People look after an incident, so its history must be recorded before the first request.</summary>
    private async Task StartMonitorAsync(Action<IRaftGroup> onStarted, CancellationToken stopping)
    {
        while (!stopping.IsCancellationRequested && !TryStartMonitor(onStarted))
            await Task.Delay(GroupLookInterval, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private bool TryStartMonitor(Action<IRaftGroup> onStarted)
    {
        try
        {
            foreach (var name in AllGroups ? Groups!().Names.Take(MaxMonitored) : []) _ = Groups!().Reach(name).Monitor;
            _ = Group().Monitor;
            onStarted(Group());
            return true;
        }
        catch (Exception e) when (e is InvalidOperationException or RaftConfigurationException)
        {
            // The group may be created at run time. Until then, requests report the reason.
            return false;
        }
    }
}
