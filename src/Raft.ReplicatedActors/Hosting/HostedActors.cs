using Akka.Actor;
using Akka.DependencyInjection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Raft.Actors.Clients;
using Raft.Actors.Delivery;
using Raft.Actors.Groups;
using Raft.Actors.Hosting;
using Raft.ReplicatedActors.Clients;
using Raft.ReplicatedActors.Inspection;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Hosting;

/// <summary>The replicated actors that <c>WithReplicatedActors</c> configured for an ActorSystem.</summary>
internal sealed class HostedActors : IExtension
{
    private readonly ActorSystem _system;
    private readonly IReadOnlyDictionary<string, NamedActors> _named;
    private readonly Dictionary<string, Lazy<Access>> _access;

    private HostedActors(ExtendedActorSystem system)
    {
        _system = system;
        _named = system.Settings.Setup.Get<ReplicatedActorsSetup>() is { HasValue: true } setup
            ? setup.Value.Actors
            : new Dictionary<string, NamedActors>();
        _access = _named.ToDictionary(actors => actors.Key, actors => new Lazy<Access>(() => Open(actors.Value)));
    }

    private IServiceProvider Services =>
        ((ServiceProviderDependencyResolver)DependencyResolver.For(_system).Resolver).ServiceProvider;

    public static HostedActors Get(ActorSystem system) => system.WithExtension<HostedActors, Provider>();

    /// <summary>Returns the client of the actors with this name, or of the only ones.</summary>
    /// <exception cref="InvalidOperationException">
    /// There are none of this name, or there are several and the name is null.
    /// </exception>
    public IActorClient GetClient(string? name) => Find(name).Client;

    /// <summary>Returns what sends the calls of handlers.</summary>
    public IActorCalls GetCalls(string name) => Find(name).Client;

    /// <inheritdoc cref="GetClient"/>
    public ActorInspector GetInspector(string? name) => Find(name).Inspector;

    /// <summary>Starts the groups, and delivers what the actors send, while this process leads their groups.</summary>
    /// <exception cref="ActorDefinitionException">The journal does not fit the options, or an actor lacks a service.</exception>
    public async Task StartAsync()
    {
        var services = Services;
        var log = ActorLog.Of(services);

        // A filter that can't be created stops the start, not each call.
        _ = services.GetServices<IActorFilter>();
        foreach (var actors in _named.Values)
        {
            var client = _access[actors.Name].Value.Client;
            foreach (var kind in actors.Catalog.Kinds.Where(kind => kind.Factory.NeedsServices)) kind.Factory.Try(services);
            var groups = RaftGroups.Get(_system);
            var (set, settings) = (groups.SetOf(actors.Name), groups.SettingsOf(actors.NameOf(0)));
            RaftGroup[] nodes = set is null ? [.. actors.Groups.Select(groups.GetGroup)] : [];
            var ended = new EndedAttempts(actors, [.. actors.Groups.Select(groups.GetClient)], log);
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
                new DeliverEffects((effect, stop) => effects.DeliverAsync(number, effect, stop), actors.HoldOf(number)), stops);
            set?.RunWithEachNode(DeliverAsync);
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
        IRaftClient[] clients = [.. names.Select(groups.GetClient)];
        var group = groups.SetOf(actors.Name) is null ? groups.GetGroup(names[0]) : groups.Catalog!;
        var meter = new CallMeter(
            actors.Catalog, names, group.Settings.NodeId.Value, () => _system.Scheduler.HighResMonotonicClock);
        _system.RegisterOnTermination(meter.Dispose);
        _system.ActorOf(Props.Create(() => new CallReporter(meter)), CallReporter.NameOf(actors.Name));
        return new Access(
            new ActorClient(actors.Catalog, clients, meter, actors.Count)
            {
                Watches = ActorWatches.For(groups.SettingsOf(names[0]).Client, () => _system.Scheduler.MonotonicClock),
                Filters = new ActorFilters(() => Services.GetServices<IActorFilter>()),
            },
            new ActorInspector(actors.Catalog, names, clients, new CallsOfProcesses(group, actors.Name).GetAsync));
    }

    /// <summary>How this process reaches the actors of one name.</summary>
    private sealed record Access(ActorClient Client, ActorInspector Inspector);

    private sealed class Provider : ExtensionIdProvider<HostedActors>
    {
        public override HostedActors CreateExtension(ExtendedActorSystem system) => new(system);
    }
}
