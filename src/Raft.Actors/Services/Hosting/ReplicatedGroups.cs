using Akka.Actor;
using Raft.Actors.Catalog;
using Raft.Actors.Clients;
using Raft.Actors.Groups;
using Raft.Actors.Placement;

namespace Raft.Actors.Hosting;

/// <summary>The groups of a service with a system group: the fixed ones, and those of its catalogue. Thread-safe.</summary>
/// <param name="system">The ActorSystem.</param>
/// <param name="fixedGroups">The system group, and the program's groups that are not placed.</param>
/// <param name="placed">The program's other groups.</param>
/// <param name="catalog">Starts the system group and follows its catalogue.</param>
internal sealed class ReplicatedGroups(
    ActorSystem system, FixedGroups fixedGroups, IReadOnlyList<NamedGroup> placed, Lazy<PlacedGroups> catalog) : IGroupSource
{
    public IReadOnlyCollection<string> Names => [.. placed.Select(group => group.Id.Value), .. fixedGroups.Names];

    /// <summary>The system group is meant only if there is no other.</summary>
    public IEnumerable<string> Defaults => Names is { Count: > 1 } names ? names.Except([RaftGroups.SystemGroup]) : Names;

    public IEnumerable<ServedGroup> All => fixedGroups.All.Concat(Cataloged.All);

    public PlacedGroups Cataloged => catalog.Value;

    public ServedGroup? Find(string name) => fixedGroups.Find(name) ?? Cataloged.Serve(name);

    public RaftGroup? HandleOf(string name) => fixedGroups.HandleOf(name) ?? Cataloged.HandleOf(name);

    public IRaftClient? ClientOf(string name) => fixedGroups.ClientOf(name) ?? Cataloged.ClientOf(name);

    public IEnumerable<Task<GroupSummary>> Summarize(TimeSpan timeout, CancellationToken cancellationToken) =>
        fixedGroups.Summarize(timeout, cancellationToken).Concat(Cataloged.Entries.Select(async entry => GroupSummary.Of(
            entry.Name,
            entry.BelongsToProgram ? null : entry.Kind,
            entry.Id,
            await Cataloged.Routes.NodesOf(entry).AskAllAsync(timeout, cancellationToken).ConfigureAwait(false))));

    public ISetHost Host(NamedSet set) => Has(set) ? set.HostOn(system, new PlacedSet(set.Name, catalog)) : fixedGroups.Host(set);

    /// <summary>The catalogue lists all groups of its sets.</summary>
    public Task CompleteAsync(NamedSet set, ISetHost host, CancellationToken cancellationToken) =>
        Has(set) ? Task.CompletedTask : fixedGroups.CompleteAsync(set, host, cancellationToken);

    public void RunWithReplica(string name, Func<RaftGroup, CancellationToken, Task> work)
    {
        if (placed.FirstOrDefault(group => group.Id.Value == name && group.Set is null) is { Id: var id })
            Cataloged.Nodes.RunWithEach(entry => entry.Id == id, (_, replica, stops) => work(replica, stops));
        else fixedGroups.RunWithReplica(name, work);
    }

    public async Task<CatalogEntry> CreateAsync(string name, string kind, CancellationToken cancellationToken)
    {
        if (placed.Any(group => group.Set is { } set && name.StartsWith($"{set.Name}-", StringComparison.Ordinal)))
            throw new GroupRefusedException($"The name {name} belongs to the program's own groups.");
        var created = await Cataloged.Administration.CreateAsync(name, kind, cancellationToken).ConfigureAwait(false);
        return Cataloged.Serve(name)?.Problem is { } problem
            ? throw new GroupRefusedException($"The group {name} can't run here: {problem}.")
            : created;
    }

    public Task<bool> DropAsync(string name, CancellationToken cancellationToken) =>
        Cataloged.Administration.DropAsync(name, cancellationToken);

    public IReadOnlyList<StartedGroup> Start()
    {
        var started = fixedGroups.Start();
        _ = Cataloged;
        return started;
    }

    private bool Has(NamedSet set) => placed.Any(group => group.Set == set);
}
