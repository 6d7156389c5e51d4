using Akka.Actor;
using Raft.Actors.Catalog;
using Raft.Actors.Clients;
using Raft.Actors.Groups;
using Raft.Actors.Placement;
using Raft.Actors.Protocol;

namespace Raft.Actors.Hosting;

/// <summary>The groups of which every process has a replica because the program names them. Thread-safe.</summary>
/// <param name="system">The ActorSystem.</param>
/// <param name="groups">The groups that the service has in any case.</param>
/// <param name="optional">Those that it may have.</param>
/// <param name="start">Starts this process's replica of a group.</param>
internal sealed class FixedGroups(
    ActorSystem system, IEnumerable<NamedGroup> groups, OptionalGroups optional, Func<NamedGroup, StartedGroup> start)
    : IGroupSource
{
    private readonly Lock _adding = new();

    // Optional groups are added to a copy, so readers need no lock.
    private volatile Dictionary<string, Lazy<StartedGroup>> _groups = Unstarted(groups, start);

    public IReadOnlyCollection<string> Names => _groups.Keys;

    public IEnumerable<string> Defaults => Names;

    public IEnumerable<ServedGroup> All => _groups.Values.Select(group => ServedGroup.Of(group.Value.Group));

    public PlacedGroups? Cataloged => null;

    /// <summary>Returns one of <see cref="Names"/>.</summary>
    public StartedGroup this[string name] => _groups[name].Value;

    public ServedGroup? Find(string name) => HandleOf(name) is { } group ? ServedGroup.Of(group) : null;

    public RaftGroup? HandleOf(string name) => _groups.GetValueOrDefault(name)?.Value.Group;

    public IRaftClient? ClientOf(string name) => _groups.GetValueOrDefault(name)?.Value.Client;

    public IEnumerable<Task<GroupSummary>> Summarize(TimeSpan timeout, CancellationToken cancellationToken) =>
        _groups.Select(async group => GroupSummary.Of(
            group.Key,
            kind: null,
            new GroupId(group.Key),
            await group.Value.Value.Group.GetClusterAsync(timeout, cancellationToken).ConfigureAwait(false)));

    public ISetHost Host(NamedSet set) => set.HostOn(system, new FixedSet(set.Name, this));

    public async Task CompleteAsync(NamedSet set, ISetHost host, CancellationToken cancellationToken)
    {
        if (await host.HasAllGroupsAsync(cancellationToken).ConfigureAwait(false)) AddOptional(set.Name);
    }

    /// <summary>Adds the optional groups of a set.</summary>
    public void AddOptional(string set)
    {
        lock (_adding)
        {
            var added = Unstarted(
                optional.All.Where(group => group.Set!.Name == set && !_groups.ContainsKey(group.Id.Value)), start);
            if (added.Count > 0) _groups = new(_groups.Concat(added));
        }
    }

    public void RunWithReplica(string name, Func<RaftGroup, CancellationToken, Task> work) =>
        throw new InvalidOperationException($"WithRaft names no placed group {name}: use GetGroup for one that is not.");

    public Task<CatalogEntry> CreateAsync(string name, string kind, CancellationToken cancellationToken) => throw NoCatalog();

    public Task<bool> DropAsync(string name, CancellationToken cancellationToken) => Task.FromResult(false);

    public IReadOnlyList<StartedGroup> Start() => [.. _groups.Values.Select(group => group.Value)];

    private static InvalidOperationException NoCatalog() =>
        new("Groups can't be created at run time: call WithRaftGroups to add a system group.");

    private static Dictionary<string, Lazy<StartedGroup>> Unstarted(
        IEnumerable<NamedGroup> groups, Func<NamedGroup, StartedGroup> start) =>
        groups.ToDictionary(group => group.Id.Value, group => new Lazy<StartedGroup>(() => start(group)));
}
