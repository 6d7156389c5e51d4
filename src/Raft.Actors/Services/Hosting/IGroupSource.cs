using Raft.Actors.Catalog;
using Raft.Actors.Clients;
using Raft.Actors.Groups;
using Raft.Actors.Placement;

namespace Raft.Actors.Hosting;

/// <summary>
/// Where a process gets its groups from: <see cref="FixedGroups"/> from the program, or <see cref="ReplicatedGroups"/> also from
/// the catalogue of the system group. A group starts at its first use. Thread-safe.
/// </summary>
internal interface IGroupSource
{
    /// <summary>The names of the groups that the program names and the service has, with the system group.</summary>
    IReadOnlyCollection<string> Names { get; }

    /// <summary>Those names among which a caller that gives none has to choose.</summary>
    IEnumerable<string> Defaults { get; }

    /// <summary>All groups that this process knows, first those that it starts by itself.</summary>
    IEnumerable<ServedGroup> All { get; }

    /// <summary>The groups of the system group's catalogue; null if the service has none.</summary>
    PlacedGroups? Cataloged { get; }

    /// <summary>Returns a group as this process reaches it; null if it knows none of this name.</summary>
    ServedGroup? Find(string name);

    /// <summary>Returns the handle of a group that <see cref="Find"/> has; null if the group is gone by now.</summary>
    RaftGroup? HandleOf(string name);

    /// <summary>Returns the process's client of a group; null if it can't reach such a group.</summary>
    IRaftClient? ClientOf(string name);

    /// <summary>Asks the replicas of <see cref="All"/> for their state.</summary>
    IEnumerable<Task<GroupSummary>> Summarize(TimeSpan timeout, CancellationToken cancellationToken);

    /// <summary>Creates what runs on a set of groups. It starts nothing.</summary>
    ISetHost Host(NamedSet set);

    /// <summary>Makes sure that <see cref="All"/> has the groups of a set that <see cref="OptionalGroups"/> holds back.</summary>
    Task CompleteAsync(NamedSet set, ISetHost host, CancellationToken cancellationToken);

    /// <inheritdoc cref="RaftGroups.RunWithNode"/>
    void RunWithReplica(string name, Func<RaftGroup, CancellationToken, Task> work);

    /// <inheritdoc cref="RaftGroups.EnsureAsync"/>
    Task<CatalogEntry> CreateAsync(string name, string kind, CancellationToken cancellationToken);

    /// <inheritdoc cref="RaftGroups.DropAsync"/>
    Task<bool> DropAsync(string name, CancellationToken cancellationToken);

    /// <summary>Starts the groups that don't run yet.</summary>
    /// <returns>The replicas that the process always has.</returns>
    IReadOnlyList<StartedGroup> Start();
}
