using Akka.Actor;
using Akka.DependencyInjection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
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
            RaftGroup[] nodes = set is null ? [.. actors.Groups.Select(groups.GetGroup)] : [];
            var ended = new EndedAttempts(actors, router.ClientOf, set is null ? router.Groups : ActorSlots.MaxGroups, log);
            _ = ObserveAsync(ended.ReportAsync(settings), actors.Name, log);
            if (set is null) await new GroupCountGuard(actors, nodes, _system.Scheduler).RequireAsync().ConfigureAwait(false);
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
            foreach (var (number, node) in nodes.Index()) _ = ObserveAsync(DeliverAsync(number, node, default), actors.Name, log);
        }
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
        var settings = groups.SettingsOf(names[0]).Client;
        var slots = groups.SetOf(actors.Name) is { } set ? new HostedSlots(_system, actors, set, settings, _log.Value) : null;
        var router = slots?.Router ?? Router.Of([.. names.Select(groups.GetClient)]);
        var group = slots is null ? groups.GetGroup(names[0]) : groups.Catalog!;
        var meter = new CallMeter(
            actors.Catalog, names, group.Settings.NodeId.Value, () => _system.Scheduler.HighResMonotonicClock);
        _system.RegisterOnTermination(meter.Dispose);
        actors.Inboxes.Start(group.Settings.NodeId.Value);
        _system.RegisterOnTermination(actors.Inboxes.Dispose);
        _system.ActorOf(Props.Create(() => new CallReporter(meter)), CallReporter.NameOf(actors.Name));
        var calls = new CallsOfProcesses(group, actors.Name, CallReporter.QuestionIn(_system));
        var watches = ActorWatches.For(settings, () => _system.Scheduler.MonotonicClock);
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

    /// <summary>How this process reaches the actors of one name.</summary>
    private sealed record Access(ActorClient Client, ActorInspector Inspector, Router Router, HostedSlots? Slots);
}
