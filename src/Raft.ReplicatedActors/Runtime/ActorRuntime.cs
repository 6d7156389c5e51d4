using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Raft.Actors.Clients;
using Raft.Actors.Delivery;
using Raft.Actors.Groups;
using Raft.Actors.Hosting;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Activations.Calls;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Activations.Reports;
using Raft.ReplicatedActors.Clients;
using Raft.ReplicatedActors.Inspection;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Machine;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Runtime.Projecting;
using Raft.ReplicatedActors.Slots;
using Raft.ReplicatedActors.Storage;

namespace Raft.ReplicatedActors.Runtime;

/// <summary>
/// The replicated actors of one name in a real or a simulated process: their state machines, their client, and the delivery of
/// what they send (docs/design/groups.md). Creating it starts nothing. Thread-safe.
/// </summary>
internal sealed class ActorRuntime : ISetHost
{
    private readonly NamedActors _actors;
    private readonly IActorEnvironment _process;
    private readonly IActorGroups _groups;
    private readonly ConcurrentDictionary<int, CallHold> _holds = new();
    private readonly ConcurrentDictionary<int, IRaftClient> _clients = new();
    private readonly Lazy<(ActorClient Client, ActorInspector Inspector)> _access;
    private readonly TaskCompletionSource _checked = new();
    private readonly ActivityReporter _activity;

    /// <param name="actors">The actors.</param>
    /// <param name="process">The process.</param>
    /// <param name="groups">Their groups.</param>
    public ActorRuntime(NamedActors actors, IActorEnvironment process, IActorGroups groups)
    {
        (_actors, _process, _groups, _access) = (actors, process, groups, new(Open));
        _activity = new ActivityReporter(() => process.Now, () => process.Uptime, process.PauseAsync);
    }

    /// <summary>The client of the process. The application may ask for it before the start.</summary>
    public ActorClient Client => _access.Value.Client;

    public ActorInspector Inspector => _access.Value.Inspector;

    /// <inheritdoc cref="IActorGroups.Slots"/>
    public ActorSlots Slots
    {
        get
        {
            // The client attaches the inquiry by which the slots learn the number of groups.
            _ = Client;
            return _groups.Slots;
        }
    }

    private ILogger Log => field ??= ActorLog.Of(_process.Services);

    /// <summary>Creates a state machine that belongs to no process, to read a snapshot or to replay entries.</summary>
    /// <param name="catalog">The actors.</param>
    /// <param name="services">For the constructors of actors.</param>
    /// <param name="onFailure">Gets the exception of a handler, and its actor.</param>
    public static ActorStateMachine NewDetachedMachine(
        ActorCatalog catalog, IServiceProvider? services, Action<Exception, string> onFailure) =>
        NewDetachedMachine(catalog, new ActorHost { Services = services }, onFailure);

    /// <summary>Creates such state machines for all groups of a copy, whose handlers can call each other.</summary>
    public static (ActorClient Client, ActorStateMachine[] Machines) NewDetachedService(
        ActorCatalog catalog, int groups, IServiceProvider services, IHandlerRunner runner, TimeSpan handlerTimeout,
        Func<int, IRaftClient> clientOf, SlotRetryOptions retry)
    {
        var count = new GroupCount(catalog.Groups);
        var router = new Router(count, clientOf, retry);
        using var meter = new CallMeter(catalog, [.. Enumerable.Repeat("copy", groups)], "copy", retry.Clock);
        var client = new ActorClient(catalog, router, meter, count).OfHandlers;
        var host = new ActorHost { Services = services, Runner = runner, Calls = () => client, Routes = router.Routes };
        host = host with { HandlerTimeout = handlerTimeout };
        return (client, [.. Enumerable.Range(0, groups).Select(
            number => NewDetachedMachine(catalog, host with { Group = number, Hold = new() }, (_, _) => { }))]);
    }

    /// <exception cref="ActorDefinitionException">The journal does not fit the options.</exception>
    public async Task StartAsync()
    {
        var (client, settings) = (Client, _groups.Set.Settings);

        // A handler that has ended the previous process may run again at any moment, and must leave its mark again.
        var ended = _process.OpenMarker(settings);
        _process.Run(() => new EndedAttempts(_actors, _process, _groups).ReportAsync(ended));

        // A process whose options don't fit its data must send nothing.
        await _groups.CheckOwnDataAsync().ConfigureAwait(false);
        _process.Run(StopOnMismatchAsync);
        _checked.TrySetResult();

        // One group without a leader must not hold up the messages of the others, so nothing waits for this.
        _process.Run(client.StartAsync);
        var effects = new ActorEffects(
            _actors.Catalog,
            client,
            _actors.Receivers,
            _process.Services,
            new DeliveryShares(
                Math.Max(1, settings.MaxEffectsInProgress / DeliveryShares.PerGroup),
                time => _process.PauseAsync(time, CancellationToken.None)),
            (call, why) => ActorLog.MessageLost(Log, ActorKey.Of(call.Kind, call.Name), call.Type, why));
        _groups.Start(group => new DeliverEffects((effect, stop) => effects.DeliverAsync(group, effect, stop), HoldOf(group))
        {
            LaneOf = Lanes.InOutbox,
        });
    }

    public IStateMachine NewMachine(int number)
    {
        var (log, name, services) = (Log, _groups.Set.NameOf(number), _process.Services);
        var host = new ActorHost
        {
            Group = number,
            Runner = _process.Runner,
            NotesAttempts = true,
            Report = report => _process.Run(() => Client.ReportAsync(number, report)),
            Broadcast = message => Client.Broadcasts!.Hub.Send(message),
            Log = log,
            Name = name,
            Activity = _activity,
            OnKept = NewKeptReport(name),
            OnInboxes = counts => _process.Inboxes.OnCounted(name, counts),
            OnPausedCount = (kind, count) => _process.Workflows.OnCounted(name, kind, count),
            LatestFormat = _actors.LatestFormat,
            OnLateWork = late => _process.OnLateWork(late, name),
            OnReplaced = copies => _process.KeepReplaced(number, copies),
            Calls = () => _process.CallsOfHandlers(Client.OfHandlers),
            Hold = HoldOf(number),
            DrainTime = DrainTimeOf(services),
            OnRehearsalFailed = _actors.OnRehearsalFailed,
            HeldDeliveries = _actors.HeldDeliveries,
            TopicBatch = _actors.TopicBatch,
            Heap = _actors.Heap,
            OnLeading = number == 0 ? Project : _ => { },
            Services = services,
            Filters = new ActorFilters(services.GetServices<IActorFilter>, () => Client.OfHandlers),
            HandlerTimeout = _actors.HandlerTimeout,
            Workflows = _actors.Workflows,
            Debugging = _process.Debugging,
            Clock = _process.Clock,
        };
        return new ActorStateMachine(
            _actors.Catalog,
            _actors.MaxActiveActors,
            new RecentCommands(_actors.RecentCommands, () => _process.Now),
            _process.OnHandlerFailed,
            _groups.Complete(host))
        {
            OnGroups = stored => _actors.Count.OnStored(number, stored),
        };
    }

    public async Task<bool> HasAllGroupsAsync(CancellationToken cancellationToken)
    {
        // The client attaches the inquiry.
        _ = Client;
        try
        {
            await _actors.Count.RequireAsync(cancellationToken).ConfigureAwait(false);
            return _actors.Count.Value > 1;
        }
        catch (Exception e) when (e is RaftClientException or ActorRefusedException)
        {
            throw new NoAnswerException($"This process does not know the groups of {_actors.Name} yet. {e.Message}");
        }
    }

    private static ActorStateMachine NewDetachedMachine(
        ActorCatalog catalog, ActorHost host, Action<Exception, string> onFailure) =>
        new(catalog, maxActive: 0, new RecentCommands(max: 0, () => TimeSpan.Zero), onFailure, host);

    /// <summary>The rest of the host's time for a shutdown is for the transfer and the snapshots.</summary>
    internal static TimeSpan DrainTimeOf(IServiceProvider services) =>
        HostShutdown.TimeoutIn(services) is { Ticks: >= 0, TotalDays: < 1 } time
            ? time * 2 / 3
            : ActorHost.DefaultDrainTime;

    private (ActorClient, ActorInspector) Open()
    {
        var access = new ActorAccess(_actors, _process, _groups.Set.Settings, _groups.Set.NameOf, ClientOf, _groups.Routes);
        var node = _groups.Set.Settings.NodeId.Value;
        _process.Publish(access.Meter, access.Client.Watches, question => _activity.ReportAsync(node, question));
        _process.Stopping.Register(access.Client.Workers!.Dispose);

        // Without the inquiry, the first command would begin a service of four groups again with one.
        _actors.Count.Learn = new GroupCountInquiry(_actors.Catalog, ClientOf(0), _groups.BeganWithSeveralAsync).LearnAsync;
        return (
            access.Client,
            new ActorInspector(_actors.Catalog, access.Names, access.Router, _process.AskProcessesAsync, _process.AskActivity));
    }

    /// <summary>Saves each call the name of its group.</summary>
    private IRaftClient ClientOf(int group) =>
        _clients.GetOrAdd(group, static (number, groups) => groups.ClientOf(number), _groups);

    private CallHold HoldOf(int group) => _holds.GetOrAdd(group, _ => new CallHold());

    private void Project(Func<bool> isLeading)
    {
        foreach (var projection in _actors.Projections)
            _process.Runner.Resume(() => _process.Run(async () =>
            {
                await _process.WaitAsync(_checked.Task).ConfigureAwait(false);
                var projector = new Projector(projection, Client, _process, _actors.HandlerTimeout)
                {
                    OfBuild = [.. _actors.Projections.Select(one => one.Name)],
                };
                await projector.RunAsync(isLeading).ConfigureAwait(false);
            }));
    }

    /// <summary>A process without data learns the number of groups from the leader, after its start.</summary>
    private async Task StopOnMismatchAsync()
    {
        await _process.WaitAsync(_actors.Count.Mismatch).ConfigureAwait(false);
        _process.Stop(await _actors.Count.Mismatch.ConfigureAwait(false));
    }

    /// <summary>Each failure of a handler is logged anyway, with its exception.</summary>
    private Action<Call, InboxMessage> NewKeptReport(string group)
    {
        var onWaiting = ActorLog.OnceEach(why => ActorLog.MessagesWait(Log, group, why));
        return (call, kept) =>
        {
            if (kept.Status != InboxStatus.Queued) _process.Inboxes.OnFailed(group, call.Kind, kept.Status);
            if (kept.Status == InboxStatus.Waiting) onWaiting(kept.Error);
            if (kept.Status == InboxStatus.Parked)
                ActorLog.Parked(Log, ActorKey.Of(call.Kind, call.Name), call.Type, kept.Failures, kept.Error);
            if (kept.Status == InboxStatus.Refused)
                ActorLog.Refused(Log, ActorKey.Of(call.Kind, call.Name), call.Type, kept.Error);
        };
    }
}
