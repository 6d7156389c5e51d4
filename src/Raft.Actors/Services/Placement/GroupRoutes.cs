using System.Collections.Concurrent;
using Akka.Actor;
using Raft.Actors.Catalog;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Links;
using Raft.Actors.Membership;
using Raft.Actors.Protocol;

namespace Raft.Actors.Placement;

/// <summary>
/// Reaches placed groups by this process's copy of the catalogue, whether it has a replica or not. Where the copy is old, a
/// <see cref="Redirector"/> answers. Thread-safe.
/// </summary>
/// <param name="system">The ActorSystem.</param>
/// <param name="settings">The settings of this process's node of the system group.</param>
/// <param name="directory">The addresses of all processes.</param>
/// <param name="program">The program's groups.</param>
internal sealed class GroupRoutes(
    ExtendedActorSystem system, RaftSettings settings, NodeDirectory directory, PlacedProgram program) : IGroupRoutes
{
    private readonly ConcurrentDictionary<string, CatalogEntry> _entries = new(program.Groups.ToDictionary(entry => entry.Name));
    private readonly ConcurrentDictionary<GroupId, GroupNodes> _nodes = new();
    private readonly ConcurrentDictionary<GroupId, Lazy<RaftGateway>> _gateways = new();
    private readonly ConcurrentDictionary<string, Lazy<IRaftClient>> _clients = new();
    private readonly ConcurrentDictionary<string, OwnCluster> _clusters = new();

    /// <summary>The groups, in the order of their creation.</summary>
    public IEnumerable<CatalogEntry> Entries =>
        _entries.Values.OrderBy(entry => (!entry.IsOfProgram, entry.Created)).ThenBy(entry => entry.Name, StringComparer.Ordinal);

    /// <summary>Returns the group that has a name now; null if this process knows none.</summary>
    public CatalogEntry? Find(string name) => _entries.GetValueOrDefault(name);

    /// <summary>An entry has changed.</summary>
    public void Follow(CatalogEntry entry)
    {
        if (!entry.IsDropped)
        {
            if (entry.Placement?.ClusterId() is { } cluster && cluster.Generation() > 0)
            {
                NodesOf(entry).Cluster.Supersede(cluster);
                _clusters.GetValueOrDefault(entry.Name)?.Supersede(cluster);
            }

            _entries[entry.Name] = entry;
        }
        else if (program.Groups.FirstOrDefault(own => own.Id == entry.Id) is { } named)
        {
            // The program names a dropped group. Its redirector says so to whoever asks.
            _entries[entry.Name] = named;
        }
        else if (Find(entry.Name) is { } known && known.Created == entry.Created)
        {
            _entries.TryRemove(entry.Name, out _);
            _nodes.TryRemove(entry.Id, out _);
            if (_gateways.TryRemove(entry.Id, out var gateway)) _ = gateway.Value.StopAsync();

            // The client of a group that was never used has reached no cluster, and can serve the next group of this name.
            if (MayBeUsed(known)) _clusters.TryRemove(entry.Name, out _);
            if (MayBeUsed(known) && _clients.TryRemove(entry.Name, out var client)) client.Value.Dispose();
        }
    }

    /// <summary>Returns the process's client of a group, which waits for a group that this process does not know yet.</summary>
    /// <param name="name">The group's name.</param>
    /// <param name="kind">Its kind, whose settings the client gets; null for that in the catalogue.</param>
    public IRaftClient ClientOf(string name, string? kind = null) => _clients.GetOrAdd(name, _ => new Lazy<IRaftClient>(() =>
    {
        var client = (kind is null ? SettingsOf(Find(name)) : program.Kinds[kind].Settings).Client;
        var via = SharedLinks.Of(system).Clients.Via;
        var cluster = _clusters[name] = new OwnCluster(client.ClusterId);
        return RaftClient.Create(system, () => ContactsOf(name), client, ContactKind.AllKnown, cluster, via);
    })).Value;

    /// <summary>Returns the replicas of a group, this process's first; all processes if nobody knows the replicas here.</summary>
    public IReadOnlyList<IActorRef> ContactsOf(string name)
    {
        var id = Find(name) is { } entry && MayBeUsed(entry) ? entry.Id : new GroupId(name);
        return [.. NodesOf(id, name).All.OrderBy(node => !node.Path.Address.HasLocalScope)];
    }

    /// <summary>Returns a group as a process without a node has it. It stays valid while replicas come and go.</summary>
    public RaftGateway GatewayOf(CatalogEntry entry) => _gateways.GetOrAdd(entry.Id, _ => new Lazy<RaftGateway>(
        () => new RaftGateway(system, entry.Id, NodesOf(entry), SettingsOf(entry)))).Value;

    /// <summary>Returns the settings that the groups of an entry's kind share.</summary>
    public RaftSettings SettingsOf(CatalogEntry? entry) =>
        (entry is null ? null : program.Kinds.GetValueOrDefault(entry.Kind)?.Settings) ?? settings;

    /// <summary>Returns the path by which other processes reach a node.</summary>
    public string PathOf(IActorRef node) => node.Path.ToStringWithAddress(system.Provider.DefaultAddress);

    /// <summary>Returns whether an actor runs in one of the service's processes.</summary>
    public bool IsOfService(IActorRef actor) => actor.Path.Address is var address
        && (address.HasLocalScope || directory.Known.Any(member => member.Port == address.Port && member.Host == address.Host));

    /// <summary>Returns the nodes of a group.</summary>
    public GroupNodes NodesOf(CatalogEntry entry) => NodesOf(entry.Id, entry.Name);

    /// <summary>An added group of a set is created anew if it does not form, so nothing may reach it before.</summary>
    private static bool MayBeUsed(CatalogEntry entry) => entry.IsFormed || !entry.BelongsToProgram;

    private GroupNodes NodesOf(GroupId id, string name) => _nodes.GetOrAdd(
        id, _ => new GroupNodes(system, id, directory, new OwnCluster())
        {
            Includes = node => Find(name)?.Placement?.Includes(node.Value) != false,
            DiagnosedBy = settings.Group,
        });
}
