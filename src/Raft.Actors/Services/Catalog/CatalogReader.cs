using System.Collections.Concurrent;
using Raft.Actors.Clients;
using Raft.Actors.Protocol;
using Raft.Actors.Watching;

namespace Raft.Actors.Catalog;

/// <summary>
/// Reads the catalogue as this process's node of the system group has applied it, and then its changes. It never reports an older
/// state of a group after a newer one, although each page is read at another index.
/// </summary>
/// <param name="catalog">Queries the system group.</param>
/// <param name="watch">Returns the changes of the node after a position.</param>
/// <param name="report">Gets the entries that have changed. A forgotten one is dropped and has no hosts.</param>
internal sealed class CatalogReader(
    RaftClient<CatalogCommand, CatalogResult, CatalogQuery, CatalogPage> catalog,
    Func<ChangePosition, IAsyncEnumerable<Change>> watch,
    Action<IReadOnlyList<CatalogEntry>> report)
{
    private readonly ConcurrentDictionary<long, CatalogEntry> _entries = new();

    /// <summary>All groups that were created up to this log index were seen.</summary>
    private long _readTo;

    private volatile PlacementTable? _table;

    /// <summary>What placement knows besides the groups; null until it has begun. Thread-safe.</summary>
    public PlacementTable? Table => _table;

    /// <summary>The groups in the order of their creation, also dropped ones. Thread-safe.</summary>
    public IEnumerable<CatalogEntry> Entries => _entries.Values.OrderBy(entry => entry.Created);

    /// <summary>The index up to which all changes were read. Thread-safe.</summary>
    public LogIndex ReadTo => new(Volatile.Read(ref _readTo));

    /// <summary>Whether a group is known to be dropped. Thread-safe.</summary>
    public bool IsDropped(long created) =>
        Volatile.Read(ref _readTo) >= created && _entries.GetValueOrDefault(created) is not { IsDropped: false };

    /// <summary>Reports all entries, and then their changes.</summary>
    /// <returns>True when the ActorSystem has terminated; false if the node is behind what was reported before.</returns>
    /// <exception cref="ChangesGoneException">Many changes came at once, or a snapshot from the leader.</exception>
    /// <exception cref="RaftClientException">The node did not answer.</exception>
    public async Task<bool> FollowAsync()
    {
        if (await ReadPagesAsync().ConfigureAwait(false) is not { } pages) return false;
        var present = pages.SelectMany(page => page.Entries).ToArray();
        var missing = _entries.Keys.Except(present.Select(entry => entry.Created)).Order().ToArray();
        Report(pages[^1].Index, present, [.. missing.Select(created => _entries[created])]);
        await foreach (var change in watch(new ChangePosition(pages[0].Index)).ConfigureAwait(false))
        {
            var index = change.Position.Index;
            bool IsNews(CatalogEntry entry) => index > pages.FindLast(page => page.After < entry.Created).Index;
            if (change.Value is { } value) Report(index, [.. Keep(CatalogCodec.Read(value)).Entries.Where(IsNews)], []);
            else Report(index, [], [.. _entries.Values.Where(entry => entry.Id.Value == change.Topic)]);
        }

        return true;
    }

    /// <returns>The pages, of which the last is empty; null if one is older than what was read before it.</returns>
    private async Task<List<Page>?> ReadPagesAsync()
    {
        var pages = new List<Page>();
        for (var (after, index) = (0L, new LogIndex(_readTo)); ;)
        {
            var read = await catalog.QueryAsync(new CatalogQuery(after), ReadConsistency.Stale).ConfigureAwait(false);
            if (read.AppliedIndex < index) return null;

            // After a recovery the table may have a lower version than the one that it replaces.
            _table = read.Answer.Table ?? _table;
            pages.Add(new Page(after, read.AppliedIndex, read.Answer.Entries));
            if (read.Answer.Entries is not [.., var last]) return pages;
            (after, index) = (last.Created, read.AppliedIndex);
        }
    }

    private CatalogPage Keep(CatalogPage page)
    {
        if (page.Table?.Version > (_table?.Version ?? 0)) _table = page.Table;
        return page;
    }

    private void Report(LogIndex index, IReadOnlyList<CatalogEntry> changed, IReadOnlyList<CatalogEntry> forgotten)
    {
        foreach (var entry in changed) _entries[entry.Created] = entry;
        foreach (var entry in forgotten) _entries.TryRemove(entry.Created, out _);
        Volatile.Write(ref _readTo, Math.Max(_readTo, index.Value));
        report([.. forgotten.Select(entry => entry with { IsDropped = true, Hosts = [] }), .. changed]);
    }

    private readonly record struct Page(long After, LogIndex Index, IReadOnlyList<CatalogEntry> Entries);
}
