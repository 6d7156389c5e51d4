using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Broadcasts;
using Raft.ReplicatedActors.Clients;
using Raft.ReplicatedActors.Clients.Stateless;
using Raft.ReplicatedActors.Kinds;

namespace Raft.ReplicatedActors.Runtime;

/// <summary>The client by which a process calls the actors of one name, and its parts.</summary>
internal sealed class ActorAccess
{
    /// <param name="actors">The actors.</param>
    /// <param name="process">The process.</param>
    /// <param name="settings">The settings of the groups.</param>
    /// <param name="nameOf">Returns the name of a group.</param>
    /// <param name="clientOf">Returns the client of a group.</param>
    /// <param name="routes">What the process has heard of the owners of slots.</param>
    public ActorAccess(
        NamedActors actors, ICallerEnvironment process, RaftSettings settings, Func<int, string> nameOf,
        Func<int, IRaftClient> clientOf, SlotRoutes routes)
    {
        Names = [.. Enumerable.Range(0, actors.Count.Value).Select(nameOf)];
        var retry = new SlotRetryOptions(settings.Client.RequestTimeout, () => process.Now, process.PauseAsync);
        Router = new Router(actors.Count, clientOf, retry)
        {
            Routes = routes,
            MaxCommandBytes = settings.Client.MaxCommandBytes,
            Heap = actors.Heap,
        };
        Meter = new CallMeter(actors.Catalog, Names, settings.NodeId.Value, () => process.Now);
        var filters = new ActorFilters(() => process.Services.GetServices<IActorFilter>(), () => Client!.OfHandlers);
        var workers = new WorkerHost
        {
            Services = process.Services,
            Actors = () => Client!.OfHandlers,
            Codec = actors.Catalog.Codec,
            Filters = filters,
            Meter = Meter,
            TimeLimit = actors.HandlerTimeout,
            Debugging = process.Debugging,
            Pause = process.PauseAsync,
            Simulation = process as IWorkerSimulation,
        };
        Client = new ActorClient(actors.Catalog, Router, Meter, actors.Count)
        {
            Watches = ActorWatches.For(settings.Client, () => process.Now, process.PauseAsync),
            IsStarting = () => process.Uptime < actors.StartTimeout,
            Filters = filters,
            Workers = new StatelessWorkers(actors.Catalog.Workers, workers),
            Broadcasts = process.OpenBroadcasts(actors.Catalog.Codec, filters),
        };
    }

    /// <summary>The names of the first groups, as far as the process knows them yet.</summary>
    public IReadOnlyList<string> Names { get; }

    public Router Router { get; }

    /// <summary>The owner of the process disposes of it.</summary>
    public CallMeter Meter { get; }

    public ActorClient Client { get; }
}

/// <summary>What <see cref="ActorAccess"/> needs of its process. Thread-safe.</summary>
internal interface ICallerEnvironment
{
    /// <summary>A clock that never goes back.</summary>
    TimeSpan Now { get; }

    /// <summary>The time since the process started.</summary>
    TimeSpan Uptime { get; }

    /// <summary>The application's services.</summary>
    IServiceProvider Services { get; }

    Debugging Debugging => Debugging.Never;

    Task PauseAsync(TimeSpan time, CancellationToken cancellationToken);

    /// <summary>Connects the process to the broadcasts of the others.</summary>
    BroadcastPort OpenBroadcasts(IRaftCodec codec, ActorFilters filters);
}
