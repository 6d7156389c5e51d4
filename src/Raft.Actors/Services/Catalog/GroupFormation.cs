using System.Collections.Concurrent;
using Raft.Actors.Clients;

namespace Raft.Actors.Catalog;

/// <summary>
/// Keeps a group from being bootstrapped twice. A node that has lost its disk takes an old group for a new one, and so does its
/// catalogue while it catches up. So a node bootstraps a group only if the leader of the system group says that it was never
/// formed. Thread-safe.
/// </summary>
/// <param name="catalog">Reaches the system group.</param>
internal sealed class GroupFormation(RaftClient<CatalogCommand, CatalogResult, CatalogQuery, CatalogPage> catalog)
{
    /// <summary>The groups that are new in this process's catalogue, and whether the leader has confirmed that.</summary>
    private readonly ConcurrentDictionary<long, bool> _new = new();

    /// <summary>An entry has changed.</summary>
    public void Follow(CatalogEntry entry)
    {
        if (entry.IsFormed || entry.IsDropped) _new.TryRemove(entry.Created, out _);
        else _new.TryAdd(entry.Created, false);
    }

    /// <summary>Returns why this process's node must not bootstrap a group, as a clause; null if it may.</summary>
    public string? WhyNoBootstrap(CatalogEntry entry) =>
        !_new.TryGetValue(entry.Created, out var isConfirmed) ? "the group was formed before, so it waits for its members"
        : isConfirmed ? null
        : "it waits until the leader of the system group confirms that the group is new";

    /// <summary>Lets the node bootstrap a group if the leader of the system group says that it is new.</summary>
    /// <returns>Whether it is new.</returns>
    /// <exception cref="RaftClientException">The system group has no leader; call it again.</exception>
    public async Task<bool> ConfirmAsync(CatalogEntry entry)
    {
        if (!_new.TryGetValue(entry.Created, out var isConfirmed)) return false;
        if (isConfirmed) return true;
        if (await AskLeaderAsync(entry).ConfigureAwait(false) is not { IsFormed: false }) return false;
        _new.TryUpdate(entry.Created, newValue: true, comparisonValue: false);
        return true;
    }

    /// <summary>Returns a group as the leader of the system group knows it; null if it was dropped.</summary>
    /// <exception cref="RaftClientException">The system group has no leader.</exception>
    public async Task<CatalogEntry?> AskLeaderAsync(CatalogEntry entry)
    {
        var current = await catalog.QueryAsync(new CatalogQuery(entry.Created - 1, Max: 1)).ConfigureAwait(false);
        return current.Answer.Entries is [{ IsDropped: false } found, ..] && found.Created == entry.Created ? found : null;
    }

    /// <summary>Records that a group has had a leader.</summary>
    /// <exception cref="RaftClientException">The system group did not confirm the command.</exception>
    public Task RecordAsync(CatalogEntry entry, CancellationToken cancellationToken) => catalog.ProposeAsync(
        new CatalogCommand { Begins = new NodeOfGroup(entry.Created, CatalogEntry.FormedMark) }, cancellationToken);
}
