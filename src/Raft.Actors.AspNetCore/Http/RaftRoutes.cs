using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Raft.Actors.Clients;
using Raft.Actors.Groups;
using Raft.Actors.Hosting;
using Raft.ReplicatedActors.Inspection;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>Maps the routes of the API for one group.</summary>
internal sealed class RaftRoutes
{
    /// <summary>Returns the group. The first request calls it first.</summary>
    public required Func<IRaftGroup> Group { get; init; }

    /// <summary>
    /// Returns the current client of the key-value store, or throws a <see cref="RequestProblemException"/> while there is none;
    /// null if the state machine is not the key-value store.
    /// </summary>
    public required Func<KeyValueClient>? Store { get; init; }

    /// <summary>Returns the groups of the service; null if the process has only the one.</summary>
    public Func<RaftGroups>? Groups { get; init; }

    /// <summary>Returns the inspector of the service's replicated actors; null to show none.</summary>
    public Func<ActorInspector>? Actors { get; init; }

    /// <summary>Whether the state machine can emit effects; that of the <c>raft</c> program emits none.</summary>
    public bool HasEffects { get; init; }

    /// <summary>Whether to map routes that change something.</summary>
    public required bool AllowChanges { get; init; }

    /// <summary>Maps the routes.</summary>
    /// <param name="routes">The route group at the prefix of the API.</param>
    public void Map(IEndpointRouteBuilder routes)
    {
        var lifetime = routes.ServiceProvider.GetRequiredService<IHostApplicationLifetime>();
        var streams = new EventStreams(lifetime.ApplicationStopping);
        if (Store is not null)
        {
            new KeyValueRoutes(Store).Map(routes, AllowChanges);
            new ChangeRoutes(Group, Store, streams).Map(routes);
        }

        new InspectionRoutes(Group, isKeyValue: Store is not null).Map(routes);
        new EventRoutes(Group, streams).Map(routes);
        if (Groups is not null) new GroupsRoutes(Groups).Map(routes, AllowChanges);
        if (HasEffects) new EffectsRoutes(Group, Groups).Map(routes, AllowChanges);
        if (Actors is not null) new ReplicatedActorRoutes(Actors).Map(routes);
        if (!AllowChanges) return;
        new LeadershipRoutes(Group).Map(routes);
        new MembersRoutes(Group).Map(routes);
        new SnapshotRoutes(Group).Map(routes);
    }
}
