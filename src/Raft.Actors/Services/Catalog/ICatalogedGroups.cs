using Raft.Actors.Clients;
using Raft.Actors.Groups;

namespace Raft.Actors.Catalog;

/// <summary>The groups of the catalogue as a process knows them, with or without placement. Thread-safe.</summary>
internal interface ICatalogedGroups
{
    /// <summary>The groups, in the order of their creation.</summary>
    IEnumerable<CatalogEntry> Entries { get; }

    /// <summary>The same groups, as this process reaches them.</summary>
    IEnumerable<ServedGroup> All { get; }

    /// <summary>Returns the group that has a name now; null if this process knows none.</summary>
    ServedGroup? Serve(string name);

    /// <summary>Returns the process's client of a group; null if it can't reach such a group.</summary>
    IRaftClient? ClientOf(string name);

    /// <summary>Reaches the nodes of a group in all processes, also if this one has none.</summary>
    GroupNodes NodesOf(CatalogEntry entry);

    /// <summary>Drops a group. Each process then deletes its data, at once or when it runs again.</summary>
    /// <returns>Whether there was such a group.</returns>
    /// <exception cref="GroupRefusedException">The group belongs to the program.</exception>
    /// <exception cref="RaftClientException">The system group did not confirm the command.</exception>
    Task<bool> DropAsync(string name, CancellationToken cancellationToken);
}
