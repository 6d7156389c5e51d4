using Raft.Actors.Tables;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Storage;

/// <summary>
/// The rows of all indexes, which follow from the <see cref="IndexEntries"/> of the actors. It also counts the actors that each
/// index has seen: an index is complete when it has seen all of its kind, whichever builds have led meanwhile.
/// </summary>
internal sealed class IndexRows(StateTables tables)
{
    private const int RowOverhead = 32;

    /// <summary>The length of the actor's name, by the entry and that name.</summary>
    private readonly StoredMap<long> _rows = tables.Add(ActorTables.Indexes, RowFormats.Number);
    private readonly Dictionary<(string Kind, string Id), long> _seen = [];
    private readonly SortedDictionary<string, ulong> _verified = new(StringComparer.Ordinal);

    public long Bytes { get; private set; }

    /// <summary>The indexes of any build that have entries.</summary>
    public IEnumerable<(string Kind, string Id)> All => _seen.Keys;

    public long SeenBy(string kind, string id) => _seen.GetValueOrDefault((kind, id));

    public bool Has(string entry, string name) => !IndexEntries.HasValue(entry) || _rows.Find(entry + name) is not null;

    public IEnumerable<(string Key, string Name)> In(KeyRange range) =>
        _rows.In(range).Select(static row => (row.Key, row.Key[^(int)row.Value..]));

    public void Replace(string kind, string key, string[]? before, string[]? after)
    {
        if (before == after) return;
        var name = key.AsSpan(kind.Length + 1);
        foreach (var entry in before ?? [])
        {
            if (!IndexEntries.HasValue(entry) || IndexEntries.Contains(after, entry)) continue;
            _rows.RemoveAdded(string.Concat(entry, name));
            Bytes -= BytesOf(entry, name);
        }

        foreach (var entry in after ?? [])
        {
            if (!IndexEntries.HasValue(entry) || IndexEntries.Contains(before, entry)) continue;
            _rows.Set(string.Concat(entry, name), name.Length);
            Bytes += BytesOf(entry, name);
        }

        if (HaveSameIds(before ?? [], after ?? [])) return;
        Count(kind, before, -1);
        Count(kind, after, 1);
    }

    /// <inheritdoc cref="IndexedActors.VerifiedBy"/>
    public ulong VerifierOf(string kind) => _verified.GetValueOrDefault(kind);

    public void OnVerified(IndexedActors verified) => _verified[verified.Kind] = verified.VerifiedBy;

    public void WriteTo(SnapshotHeader header) =>
        header.Verified.Add(_verified.Select(one => new IndexedActors { Kind = one.Key, VerifiedBy = one.Value }));

    public void Restore(SnapshotHeader header)
    {
        _verified.Clear();
        foreach (var verified in header.Verified) OnVerified(verified);
    }

    /// <summary>Actors arrive, whose entries another build may have computed.</summary>
    public void Import(SnapshotHeader shared)
    {
        var theirs = shared.Verified.Select(one => KeyValuePair.Create(one.Kind, one.VerifiedBy));
        foreach (var (kind, _) in _verified.Except(theirs).ToArray()) _verified.Remove(kind);
    }

    public void Summarize(Totals totals)
    {
        if (Bytes > 0) totals["index bytes"] = Bytes;
        foreach (var ((kind, id), actors) in _seen) totals[$"seen by {ActorKey.Of(kind, id)}"] = actors;
    }

    public void Resume(Totals totals)
    {
        _seen.Clear();
        Bytes = totals["index bytes"];
        foreach (var (index, actors) in totals.Under("seen by ")) _seen[ActorKey.Parse(index)] = actors;
    }

    /// <summary>The actor has the entry too.</summary>
    private static int BytesOf(string entry, ReadOnlySpan<char> name) => RowOverhead + (2 * entry.Length) + name.Length;

    private static bool HaveSameIds(string[] before, string[] after)
    {
        if (before.Length != after.Length) return false;
        for (var i = 0; i < before.Length; i++)
        {
            if (string.CompareOrdinal(before[i], 0, after[i], 0, IndexEntries.IdLength) != 0) return false;
        }

        return true;
    }

    private void Count(string kind, string[]? entries, int change)
    {
        foreach (var id in IndexEntries.IdsOf(entries))
        {
            if ((_seen[(kind, id)] = SeenBy(kind, id) + change) == 0) _seen.Remove((kind, id));
        }
    }
}
