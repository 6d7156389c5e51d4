using Akka.Actor;
using Akka.DependencyInjection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.Delivery;
using Raft.Actors.Groups;
using Raft.Actors.Hosting;
using Raft.ReplicatedActors.Clients;
using Raft.ReplicatedActors.Inspection;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Slots;

namespace Raft.ReplicatedActors.Hosting;

/// <summary>The replicated actors that <c>WithReplicatedActors</c> configured for an ActorSystem.</summary>
internal sealed class HostedActors : IExtension
{
    private readonly ActorSystem _system;
    private readonly IReadOnlyDictionary<string, NamedActors> _named;
    private readonly Dictionary<string, Lazy<Access>> _access;
    private readonly Lazy<ILogger> _log;

    private HostedActors(ExtendedActorSystem system)
    {
        (_system, _log) = (system, new Lazy<ILogger>(() => ActorLog.Of(Services)));
        _named = system.Settings.Setup.Get<ReplicatedActorsSetup>() is { HasValue: true } setup
            ? setup.Value.Actors
            : new Dictionary<string, NamedActors>();
        _access = _named.ToDictionary(actors => actors.Key, actors => new Lazy<Access>(() => Open(actors.Value)));
    }

    private IServiceProvider Services =>
        ((ServiceProviderDependencyResolver)DependencyResolver.For(_system).Resolver).ServiceProvider;

    public static HostedActors Get(ActorSystem system) => system.GetOrAdd(own => new HostedActors(own));

    /// <summary>Returns the client of the actors with this name, or of the only ones.</summary>
    /// <exception cref="InvalidOperationException">
    /// There are none of this name, or there are several and the name is null.
    /// </exception>
    public IActorClient GetClient(string? name) => Find(name).Client;

    /// <summary>Returns what sends the calls of handlers.</summary>
    public ActorClient GetCalls(string name) => Find(name).Client;

    /// <inheritdoc cref="GetClient"/>
    public ActorInspector GetInspector(string? name) => Find(name).Inspector;

    /// <inheritdoc cref="GetClient"/>
    public ActorSlots GetSlots(string? name) => Find(name).Slots?.Operations
        ?? throw new InvalidOperationException("Slots move only between placed groups: set Placement in the options of Raft.");

    /// <summary>Returns the number of groups with which the service began.</summary>
    /// <exception cref="NoAnswerException">This process does not know it yet, and the first group does not say.</exception>
    public async Task<int> CountGroupsAsync(string name, CancellationToken cancellationToken)
    {
        var count = Find(name).Router.Count;
        try
        {
            await count.RequireAsync(cancellationToken).ConfigureAwait(false);
            return count.Value;
        }
        catch (Exception e) when (e is RaftClientException or ActorRefusedException)
        {
            throw new NoAnswerException($"This process does not know the groups of {name} yet. {e.Message}");
        }
    }

    /// <summary>Takes slots to their target, without blocking.</summary>
    public void SendHandoff(string name, SlotHandoff handoff) =>
        _ = ObserveAsync(Find(name).Slots!.SendAsync(handoff), name, _log.Value);

    /// <summary>Starts the groups, and delivers what the actors send, while this process leads their groups.</summary>
    /// <exception cref="ActorDefinitionException">The journal does not fit the options, or an actor lacks a service.</exception>
    public async Task StartAsync()
    {
        var (services, log) = (Services, _log.Value);

        // A filter that can't be created stops the start, not each call.
        _ = services.GetServices<IActorFilter>();
        foreach (var actors in _named.Values)
        {
            var (client, _, router, slots) = _access[actors.Name].Value;
            foreach (var kind in actors.Catalog.Kinds.Where(kind => kind.Factory.NeedsServices)) kind.Factory.Try(services);
            var groups = RaftGroups.Get(_system);
            var (set, settings) = (groups.SetOf(actors.Name), groups.SettingsOf(actors.NameOf(0)));
            var ended = new EndedAttempts(actors, router.ClientOf, isPlaced: set is not null, log);
            _ = ObserveAsync(ended.ReportAsync(settings), actors.Name, log);

            // The first group's data may reveal further groups.
            for (var guarded = 0; set is null && guarded < router.Groups;)
            {
                var nodes = NodesOf(actors);
                await new GroupCountGuard(actors, nodes, _system.Scheduler).RequireAsync().ConfigureAwait(false);
                guarded = nodes.Length;
            }

            _ = StopOnMismatchAsync(actors, log, services.GetService<IHostApplicationLifetime>());
            _ = ObserveAsync(client.StartAsync(), actors.Name, log);
            var share = Math.Max(1, settings.MaxEffectsInProgress / DeliveryShares.PerGroup);
            var effects = new ActorEffects(
                actors.Catalog,
                client,
                actors.Receivers,
                services,
                new DeliveryShares(share, time => Pause.ForAsync(time)),
                (call, why) => ActorLog.MessageLost(log, ActorKey.Of(call.Kind, call.Name), call.Type, why));
            Task DeliverAsync(int number, RaftGroup node, CancellationToken stops) => node.DeliverAsync(
                new DeliverEffects((effect, stop) => effects.DeliverAsync(number, effect, stop), actors.HoldOf(number))
                {
                    LaneOf = Lanes.InOutbox,
                },
                stops);
            set?.RunWithEachNode(DeliverAsync);
            foreach (var work in slots?.Start() ?? []) _ = ObserveAsync(work, actors.Name, log);
            if (set is null) _ = ObserveAsync(RunWithEachNodeAsync(actors, DeliverAsync), actors.Name, log);
        }
    }

    /// <summary>Returns the nodes of groups that are not placed, and starts those that the process has just learned of.</summary>
    private RaftGroup[] NodesOf(NamedActors actors)
    {
        var (groups, names) = (RaftGroups.Get(_system), actors.Groups.ToArray());
        if (names.Length > 1) groups.AddOptional(actors.Name);
        return [.. names.Select(groups.GetGroup)];
    }

    private async Task RunWithEachNodeAsync(NamedActors actors, Func<int, RaftGroup, CancellationToken, Task> work)
    {
        await actors.Count.Known.ConfigureAwait(false);
        foreach (var (number, node) in NodesOf(actors).Index())
            _ = ObserveAsync(work(number, node, default), actors.Name, _log.Value);
    }

    /// <summary>A node without data learns the number of groups from the leader, when the host has started.</summary>
    private static async Task StopOnMismatchAsync(NamedActors actors, ILogger log, IHostApplicationLifetime? host)
    {
        ActorLog.WrongOptions(log, actors.Name, await actors.Count.Mismatch.ConfigureAwait(false));
        host?.StopApplication();
    }

    private static async Task ObserveAsync(Task work, string name, ILogger log)
    {
        try
        {
            await work.ConfigureAwait(false);
        }
        catch (ObjectDisposedException)
        {
            // The process stops. The next one starts the groups.
        }
#pragma warning disable CA1031 // Nobody else would learn of it.
        catch (Exception e)
#pragma warning restore CA1031
        {
            ActorLog.WrongOptions(log, name, e.Message);
        }
    }

    private Access Find(string? name)
    {
        if (name is null && _access.Count == 1) return _access.Values.Single().Value;
        if (name is not null && _access.TryGetValue(name, out var access)) return access.Value;
        var names = _access.Count == 0 ? "WithReplicatedActors names none" : $"there are {string.Join(", ", _access.Keys)}";
        throw new InvalidOperationException(
            name is null
                ? $"Specify which replicated actors to use: {names}."
                : $"There are no replicated actors {name}: {names}.");
    }

    private Access Open(NamedActors actors)
    {
        var groups = RaftGroups.Get(_system);
        string[] names = [.. actors.Groups];
        var settings = groups.SettingsOf(names[0]);
        var set = groups.SetOf(actors.Name);
        var slots = set is null ? null : new HostedSlots(_system, actors, set, settings, _log.Value);
        var router = slots?.Router ?? UnplacedRouter(actors);
        var group = slots is null ? groups.GetGroup(names[0]) : groups.Catalog!;
        var meter = new CallMeter(
            actors.Catalog, names, group.Settings.NodeId.Value, () => _system.Scheduler.HighResMonotonicClock);
        _system.RegisterOnTermination(meter.Dispose);
        actors.Inboxes.Start(group.Settings.NodeId.Value);
        _system.RegisterOnTermination(actors.Inboxes.Dispose);
        _system.ActorOf(Props.Create(() => new CallReporter(meter, actors.Count)), CallReporter.NameOf(actors.Name));
        var calls = new CallsOfProcesses(group, actors.Name, CallReporter.QuestionIn(_system));
        actors.Count.Learn = new GroupCountInquiry(
            actors.Catalog,
            router.ClientOf(0),
            set is null ? GroupCountPoll.Of(group, calls).HasFurtherGroupsAsync : set.BeganWithSeveralAsync).LearnAsync;
        var watches = ActorWatches.For(settings.Client, () => _system.Scheduler.MonotonicClock);
        group.Inspection.Limits.GaugesOf(meter.Meter, group.Self).Add(watches, () => [watches.Limit]);
        return new Access(
            new ActorClient(actors.Catalog, router, meter, actors.Count)
            {
                Watches = watches,
                IsStarting = () => _system.Uptime < actors.StartTime,
                Filters = new ActorFilters(() => Services.GetServices<IActorFilter>()),
            },
            new ActorInspector(actors.Catalog, names, router, calls.GetAsync),
            router,
            slots);
    }

    private Router UnplacedRouter(NamedActors actors)
    {
        var (groups, first) = (RaftGroups.Get(_system), actors.NameOf(0));
        var client = groups.GetClient(first);

        // Only a process that knows the number asks for another group than the first.
        var all = new Lazy<IRaftClient[]>(
            () => [.. NodesOf(actors).Select(node => groups.GetClient(node.Settings.Group.Value))],
            LazyThreadSafetyMode.PublicationOnly);
        return new Router(actors.Count, group => group == 0 ? client : all.Value[group], retry: null);
    }

    /// <summary>How this process reaches the actors of one name.</summary>
    private sealed record Access(ActorClient Client, ActorInspector Inspector, Router Router, HostedSlots? Slots);
}
