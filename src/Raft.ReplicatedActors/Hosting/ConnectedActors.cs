using Akka.Actor;
using Akka.Actor.Setup;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Hosting;
using Raft.Actors.Membership;
using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Broadcasts;
using Raft.ReplicatedActors.Clients;
using Raft.ReplicatedActors.Clients.Stateless;
using Raft.ReplicatedActors.Kinds;

namespace Raft.ReplicatedActors.Hosting;

/// <summary>The clients that <c>WithReplicatedActorsClient</c> configured for an ActorSystem.</summary>
internal sealed class ConnectedActors : IExtension
{
    private readonly Dictionary<string, RemoteActorClient> _clients = new(StringComparer.Ordinal);
    private readonly bool _hostsActors;

    private ConnectedActors(ExtendedActorSystem system)
    {
        _hostsActors = system.Settings.Setup.Get<RaftSetup>() is { HasValue: true } own && ActorSet.In([own.Value]).Any();
        if (system.Settings.Setup.Get<ConnectedActorsSetup>() is not { HasValue: true } setup) return;
        system.Settings.InjectTopLevelFallback(RaftConfig.Reference);
        foreach (var (name, service) in setup.Value.Services) _clients.Add(name, Connect(system, name, service));
    }

    public static ConnectedActors Get(ActorSystem system) => system.GetOrAdd(own => new ConnectedActors(own));

    /// <summary>Returns the client with this name, or the only one; null if the process's own actors are meant.</summary>
    /// <exception cref="InvalidOperationException">None has this name, or there are several and the name is null.</exception>
    public IActorClient? Find(string? name)
    {
        if (name is not null && _clients.TryGetValue(name, out var named)) return named;
        if (_hostsActors || _clients.Count == 0) return null;
        return name is null && _clients.Count == 1
            ? _clients.Values.Single()
            : throw new InvalidOperationException(
                $"Specify which replicated actors to use: this process is a client of {string.Join(", ", _clients.Keys)}.");
    }

    private static RemoteActorClient Connect(ExtendedActorSystem system, string name, ConnectedService service)
    {
        var directory = new NodeDirectory(service.Contacts);
        ClientSettings SettingsOf(string group) => new(RaftConfig.ForGroup(system.Settings.Config, new GroupId(group)));
        IRaftClient ClientOf(string group)
        {
            var settings = SettingsOf(group);
            var nodes = new GroupNodes(system, new GroupId(group), directory, new OwnCluster(settings.ClusterId));
            return RaftClient.Create(system, () => [.. nodes.All], settings, ContactKind.Listed, nodes.Cluster);
        }

        RemoteActorClient? client = null;
        var filters = new ActorFilters(ServiceRuntime.ServicesOf(system).GetServices<IActorFilter>, () => client!);
        var first = SettingsOf($"{name}-0");
        BroadcastPort OpenBroadcasts() => new BroadcastRelay(
            system, name, new GroupNodes(system, new GroupId($"{name}-0"), directory, new OwnCluster()), self: null,
            first.RequestTimeout, hub => new BroadcastPort(hub, client!.Catalog.Codec, filters)).Port;
        client = new RemoteActorClient(name, ClientOf, first, () => system.Scheduler.HighResMonotonicClock)
        {
            Catalog = service.Catalog,
            Filters = filters,
            Broadcasts = new(OpenBroadcasts),
            WorkerHost = meter => new WorkerHost
            {
                Services = ServiceRuntime.ServicesOf(system),
                Actors = () => client!,
                Codec = service.Catalog.Codec,
                Filters = client!.Filters,
                Meter = meter,
                TimeLimit = service.HandlerTimeout,
                Debugging = Debugging.Of(system),
                Pause = Pause.ForAsync,
            },
        };
        system.RegisterOnTermination(client.Dispose);
        return client;
    }
}

/// <summary>Passes the services of <c>WithReplicatedActorsClient</c> into the ActorSystem.</summary>
internal sealed class ConnectedActorsSetup : Setup
{
    /// <summary>The services by the names of their actors.</summary>
    public Dictionary<string, ConnectedService> Services { get; } = new(StringComparer.Ordinal);
}

/// <summary>A service whose actors this process uses.</summary>
/// <param name="Contacts">Its nodes.</param>
/// <param name="Catalog">Its codec, and the stateless workers that this process has.</param>
/// <param name="HandlerTimeout">The time limit of those workers.</param>
internal sealed record ConnectedService(IReadOnlyList<RaftMember> Contacts, ActorCatalog Catalog, TimeSpan HandlerTimeout);
