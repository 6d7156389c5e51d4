using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Google.Protobuf;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Actors.Telemetry;
using Raft.ReplicatedActors.Broadcasts;
using Raft.ReplicatedActors.Clients.Searching;
using Raft.ReplicatedActors.Clients.Stateless;
using Raft.ReplicatedActors.Events;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Search;
using Raft.ReplicatedActors.Shapes;
using Raft.ReplicatedActors.States;

namespace Raft.ReplicatedActors.Clients;

/// <summary>
/// The client of a process that is not a node. It learns each class of actors at its first use, without creating one, and its
/// commands have the nodes' number of groups and version, so it can't start a group with wrong ones.
/// </summary>
internal sealed class RemoteActorClient : IActorClient, IStateSource, IHasCatalog, IDisposable
{
    private readonly ConcurrentDictionary<int, Lazy<IRaftClient>> _groups = new();
    private readonly ConcurrentDictionary<Type, Lazy<KindClients>> _kinds = new();
    private readonly ConcurrentDictionary<(Type Actor, Type State), KindStates> _states = new();
    private readonly int _maxCommandBytes;
    private readonly string _service;
    private readonly Func<string, IRaftClient> _connect;
    private readonly Func<TimeSpan> _clock;
    private readonly ActorLocator _locator;
    private readonly ActorWatches _watches;
    private readonly SlotRetryOptions _retry;
    private readonly SlotRoutes _routes = new();
    private readonly ProcessMetrics _metrics = new();
    private readonly Lazy<StatelessWorkers> _workers;

    /// <param name="service">The name of the replicated actors.</param>
    /// <param name="connect">Creates the client of the Raft group with a name.</param>
    /// <param name="settings">The settings of those clients.</param>
    /// <param name="clock">A clock of this process that never goes back.</param>
    public RemoteActorClient(string service, Func<string, IRaftClient> connect, ClientSettings settings, Func<TimeSpan> clock)
    {
        (_service, _connect, _clock, _maxCommandBytes) = (service, connect, clock, settings.MaxCommandBytes);
        _locator = new ActorLocator(service, Asking(group: 0), settings.RequestTimeout, clock)
        {
            IsWorker = kind => Catalog!.Workers.HasInterface(kind.Local),
        };
        _workers = new(OpenWorkers);
        _watches = ActorWatches.For(settings, clock, Pause.ForAsync);
        _retry = new SlotRetryOptions(settings.RequestTimeout, clock, Pause.ForAsync);
    }

    public required ActorFilters Filters { get; init; }

    /// <summary>It starts an actor, which a client without broadcasts does not need.</summary>
    public required Lazy<BroadcastPort> Broadcasts { get; init; }

    /// <summary>It has the stateless workers but no kinds, and serves to write and read values.</summary>
    public required ActorCatalog Catalog { get; init; }

    /// <summary>Returns what those workers need of the process, given the meter of their calls.</summary>
    public required Func<CallMeter, WorkerHost> WorkerHost { get; init; }

    private IRaftCodec Codec => Catalog.LegacyCodec;

    public async Task<TResult> AskAsync<TActor, TResult>(
        string name, ICommand<TResult> command, IdempotencyKey? key, CancellationToken cancellationToken)
        where TActor : ReplicatedActor
    {
        if (RunWorker<TActor, TResult>(name, command, key, cancellationToken) is { } run) return await run.ConfigureAwait(false);
        var client = await ClientOfAsync<TActor>(name, cancellationToken).ConfigureAwait(false);
        return await client.AskAsync<TActor, TResult>(name, command, key, cancellationToken).ConfigureAwait(false);
    }

    public async Task TellAsync<TActor>(string name, ICommand command, IdempotencyKey? key, CancellationToken cancellationToken)
        where TActor : ReplicatedActor
    {
        var told = RunWorker<TActor, NoResult>(name, command, key, cancellationToken)
            ?? (await ClientOfAsync<TActor>(name, cancellationToken).ConfigureAwait(false))
            .TellAsync<TActor>(name, command, key, cancellationToken);
        await told.ConfigureAwait(false);
    }

    public async Task<TAnswer> QueryAsync<TActor, TAnswer>(
        string name, IQuery<TAnswer> query, ReadConsistency consistency, CancellationToken cancellationToken)
        where TActor : ReplicatedActor
    {
        if (RunWorker<TActor, TAnswer>(name, query, key: null, cancellationToken) is { } run)
            return await run.ConfigureAwait(false);
        var client = await ClientOfAsync<TActor>(name, cancellationToken).ConfigureAwait(false);
        return await client.QueryAsync<TActor, TAnswer>(name, query, consistency, cancellationToken).ConfigureAwait(false);
    }

    public async Task<ActorReading<TAnswer>> ReadAsync<TActor, TAnswer>(
        string name, IQuery<TAnswer> query, CancellationToken cancellationToken)
        where TActor : ReplicatedActor
    {
        var client = await ClientOfAsync<TActor>(name, cancellationToken).ConfigureAwait(false);
        return await client.ReadAsync<TActor, TAnswer>(name, query, cancellationToken).ConfigureAwait(false);
    }

    public Task<EventPosition> GetPositionAsync<TActor>(string name, EventPosition? after, CancellationToken cancellationToken)
        where TActor : ReplicatedActor =>
        _watches.GetPositionAsync(CursorOf<TActor>(name, after), Watching<TActor>(name), cancellationToken);

    public IAsyncEnumerable<ActorEvent<TEvent>> WatchAsync<TActor, TEvent>(
        string name, EventPosition? after, CancellationToken cancellationToken)
        where TActor : ReplicatedActor => _watches.WatchAsync<TActor, TEvent>(
            () => CursorOf<TActor>(name, after),
            Catalog.Codec,
            Watching<TActor>(name),
            cancellationToken);

    public async IAsyncEnumerable<string> ListAsync<TActor>(
        string prefix, string after, [EnumeratorCancellation] CancellationToken cancellationToken)
        where TActor : ReplicatedActor
    {
        var layout = await _locator.LayoutOfAsync(Kind<TActor>.Name, cancellationToken).ConfigureAwait(false);
        var list = new ListActors { Kind = layout.Kind, Prefix = prefix, After = after };
        var asking = FilteredReads.Listing(Filters, Callee<TActor>.Type, prefix, Asking);
        var names = ActorListing.ListAsync(RouterOf(layout), asking, list, cancellationToken);
        await foreach (var name in names.ConfigureAwait(false)) yield return name;
    }

    public async ValueTask<IKindStates> StatesOfAsync(Type actor, Type state, CancellationToken cancellationToken)
    {
        var layout = await _locator.LayoutOfAsync(StoredName.Of(actor), cancellationToken).ConfigureAwait(false);
        return _states.GetOrAdd((actor, state), _ =>
            new KindStates(RouterOf(layout), new StateVersions(StateCodec.Of(Codec), layout.Kind, state, [], tuples: null))
            {
                Guard = (Filters, actor),
                Client = this,
                NeedsMigration = true,
            });
    }

    public IBroadcast<TMessage> GetBroadcast<TMessage>(string name)
        where TMessage : notnull => new Broadcast<TMessage>(this, Broadcasts.Value, name, isInjected: true);

    public Task RaiseVersionAsync(CancellationToken cancellationToken) => throw new NotSupportedException(
        "A client does not know the version of the nodes' program. Call RaiseVersionAsync in the process of a node.");

    /// <summary>The clients of the groups stop with their ActorSystem.</summary>
    public void Dispose()
    {
        if (_workers.IsValueCreated) _workers.Value.Dispose();
        _metrics.Dispose();
    }

    private static EventCursor CursorOf<TActor>(string name, EventPosition? after) => new(Kind<TActor>.Name.Local, name, after);

    /// <returns>Null unless the callee is a stateless worker whose class this process has.</returns>
    private Task<T>? RunWorker<TActor, T>(string name, object message, IdempotencyKey? key, CancellationToken stop) =>
        Catalog.FindWorker(Callee<TActor>.Type) is { } worker
            ? _workers.Value.CallAsync<T>(worker, name, message, key, new(this, IsInjected: true), stop)
            : null;

    private StatelessWorkers OpenWorkers()
    {
        var meter = new CallMeter(Catalog, groups: [], node: "", _clock);
        meter.Publish(_metrics);
        return new StatelessWorkers(Catalog.Workers, WorkerHost(meter));
    }

    private AskGroup Asking(int group) => async (query, cancellationToken) =>
        (await Group(group).QueryAsync(query, ReadConsistency.Linearizable, cancellationToken).ConfigureAwait(false)).Answer;

    private AskGroup Watching<TActor>(string name) =>
        FilteredReads.Watching(Filters, Callee<TActor>.Type, name, AskingFor<TActor>(name));

    /// <summary>A subscription repeats its query, and so also waits for a service that is not reachable yet.</summary>
    private AskGroup AskingFor<TActor>(string name) => async (query, cancellationToken) =>
    {
        var layout = await _locator.LayoutOfAsync(Kind<TActor>.Name, cancellationToken).ConfigureAwait(false);
        var slot = await _locator.SlotOfAsync(Kind<TActor>.Name, name, cancellationToken).ConfigureAwait(false);

        // The cursor was made before the nodes had said under which name they store the kind.
        var poll = ActorQuery.Parser.ParseFrom(query.Span);
        poll.Poll.Kind = layout.Kind;
        var asked = RouterOf(layout).QueryAsync(slot, poll.ToByteArray(), ReadConsistency.Linearizable, cancellationToken);
        return (await asked.ConfigureAwait(false)).Answer;
    };

    private async ValueTask<ActorClient> ClientOfAsync<TActor>(string name, CancellationToken cancellationToken)
    {
        var layout = await _locator.LayoutOfAsync(Kind<TActor>.Name, cancellationToken).ConfigureAwait(false);
        var kind = _kinds.GetOrAdd(Callee<TActor>.Type, (actor, known) => new(() => Open(actor, known)), layout).Value;
        return layout.HasAffinity
            ? kind.OfSlot(await _locator.SlotOfAsync(Kind<TActor>.Name, name, cancellationToken).ConfigureAwait(false))
            : kind.OfAll;
    }

    private KindClients Open(Type actor, ActorLocation layout)
    {
        var catalog = new ActorCatalog([ActorKind.ForClient(actor, layout.Kind)], Codec, layout.Groups, layout.Version);
        int[] numbers = [.. Enumerable.Range(0, layout.Groups)];
        var router = RouterOf(layout);
        var count = new GroupCount(layout.Groups);
        foreach (var group in numbers) count.OnStored(group, layout.Groups);
        var meter = new CallMeter(catalog, [.. numbers.Select(NameOf)], node: "", _clock);
        meter.Publish(_metrics);
        ActorClient ClientOf(int? slot) =>
            new(catalog, router, meter, count) { Located = slot, Filters = Filters, Whole = this };
        return new KindClients(ClientOf(slot: null), ClientOf);
    }

    private Router RouterOf(ActorLocation layout) =>
        new(new GroupCount(layout.Groups), Group, _retry) { Routes = _routes, MaxCommandBytes = _maxCommandBytes };

    private string NameOf(int group) => $"{_service}-{group}";

    private IRaftClient Group(int group) => _groups.GetOrAdd(group, number => new(() => _connect(NameOf(number)))).Value;

    private sealed record KindClients(ActorClient OfAll, Func<int?, ActorClient> OfSlot);

    private static class Kind<TActor>
    {
        public static readonly StoredName Name = StoredName.Of(Callee<TActor>.Type);
    }
}
