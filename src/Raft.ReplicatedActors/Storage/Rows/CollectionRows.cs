using Raft.Actors.StateMachines;
using Raft.Actors.Tables;
using Raft.ReplicatedActors.Collections;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Storage.Rows;

/// <summary>The elements of all stored collections of a group. Used on the turn.</summary>
/// <param name="tables">The tables of the group.</param>
/// <param name="shapes">Counts the shapes that the rows have.</param>
internal sealed class CollectionRows(StateTables tables, GroupShapes shapes)
{
    /// <summary>One entry removes no more rows of dropped collections, so that its turn stays short.</summary>
    public const int RowsPerSweep = 2048;

    private const int PageBytes = 1 << 20;

    private static readonly RowFormat<Stored> Format = new(
        static (bytes, _, stored) => SnapshotRecords.Write(bytes, new StoredActor { Row = stored.Row }),
        static bytes => new Stored(SnapshotRecords.Read(StoredActor.Parser, bytes).Row),
        static stored => Stored.Overhead + stored.Row.Value.Length);

    private readonly StoredMap<Stored> _rows = tables.Add(ActorTables.Elements, Format);

    /// <summary>For each collection that no state has any more, the key from which on it still has rows.</summary>
    private readonly SortedSet<string> _dropped = new(StringComparer.Ordinal);

    public RowViews Views { get; } = new();

    public bool HasDropped => _dropped.Count > 0;

    public IEnumerable<ElementRow> In(KeyRange range) => _rows.In(range).Select(static row => row.Value.Row);

    /// <summary>Returns the first rows of a range in its direction, as they are under some overlays.</summary>
    public RowPage Read(KeyRange range, int count, RowOverlay? newest)
    {
        var found = new SortedDictionary<string, ElementRow>(StringComparer.Ordinal);
        for (var overlay = newest; overlay is not null; overlay = overlay.Older)
        {
            if (overlay.Rows.Count == 0) continue;
            var rows = range.IsDescending ? overlay.Rows.Before(range.End) : overlay.Rows.From(range.First);
            range = Take(rows.Select(row => row.Value), range, count, found);
        }

        if (range.End != range.First + '\0') range = Take(In(range with { LikelyRows = count }), range, count, found);
        else if (found.Count == 0 && _rows.Find(range.First) is { } only) found.Add(range.First, only.Row);
        ElementRow[] inRange = [.. found.Values.Where(row => !row.Value.IsEmpty && range.Reaches(row.Key))];
        return new RowPage(range with { IsDescending = false }, inRange);
    }

    /// <summary>Changes the rows of an actor, and drops the collections that it no longer has.</summary>
    /// <returns>Its collections; null for none.</returns>
    public ActorRows? Apply(ActorRows? before, RowChanges? changes)
    {
        if (before is null && changes is null) return null;
        var sizes = (changes?.Collections ?? []).ToDictionary(id => id, _ => 0L, StringComparer.Ordinal);
        var dropped = _dropped.Count;
        foreach (var former in before?.Collections ?? [])
        {
            if (sizes.ContainsKey(former.Id)) sizes[former.Id] = former.Bytes;
            else _dropped.Add(former.Id);
        }

        foreach (var row in changes?.Rows ?? []) sizes[IdOf(row.Key)] += Replace(_rows.Find(row.Key)?.Row, row);
        if (_dropped.Count > dropped) Sweep();
        if (changes is null) return null;
        return new ActorRows([.. changes.Collections.Select(id => new CollectionSize { Id = id, Bytes = sizes[id] })]);
    }

    /// <summary>Removes some rows of dropped collections.</summary>
    public void Sweep()
    {
        for (var left = RowsPerSweep; left > 0 && _dropped.Min is { } first;)
        {
            var all = KeyRange.WithPrefix(IdOf(first)) with { First = first };
            var page = Read(all, left, newest: null);
            foreach (var row in page.Rows) Replace(row, new ElementRow { Key = row.Key });
            _dropped.Remove(first);
            left = page.Keys.End != all.End && _dropped.Add(page.Keys.End!) ? 0 : left - page.Rows.Count;
        }
    }

    /// <summary>Returns the rows of an actor that moves to another group, and drops them here.</summary>
    public ElementRow[] Take(ActorRows? rows)
    {
        ElementRow[] taken = [.. (rows?.Collections ?? []).SelectMany(collection => In(KeyRange.WithPrefix(collection.Id)))];
        Apply(rows, changes: null);
        return taken;
    }

    public void Restore(ElementRow row) => Replace(former: null, row);

    public void WriteTo(SnapshotHeader header) => header.DroppedCollections.Add(_dropped);

    public void Restore(SnapshotHeader header)
    {
        Views.LoseAll();
        _dropped.Clear();
        _dropped.UnionWith(header.DroppedCollections);
    }

    public IStateCapture Capture() => _rows.Capture();

    private static string IdOf(string key) => key[..CollectionHandle.IdLength];

    private static int BytesOf(ElementRow? row) => row is { Value.IsEmpty: false } ? row.CalculateSize() : 0;

    /// <returns>The part of the range whose rows were taken.</returns>
    private static KeyRange Take(IEnumerable<ElementRow> rows, KeyRange range, int count, IDictionary<string, ElementRow> found)
    {
        var bytes = 0L;
        foreach (var row in rows.TakeWhile(row => range.Reaches(row.Key)))
        {
            found.TryAdd(row.Key, row);
            if (--count == 0 || (bytes += row.Value.Length) >= PageBytes)
                return range.IsDescending ? range with { First = row.Key } : range with { End = row.Key + '\0' };
        }

        return range;
    }

    /// <returns>By how many bytes the collection has grown.</returns>
    private int Replace(ElementRow? former, ElementRow row)
    {
        Views.OnChanging(row.Key, former);
        if (!row.Value.IsEmpty) _rows.Set(row.Key, new Stored(row));
        else if (former is not null) _rows.Remove(row.Key);
        shapes.OnEvent(row.Shape, 1);
        shapes.OnEvent(former?.Shape ?? 0, -1);
        return BytesOf(row) - BytesOf(former);
    }

    private readonly record struct Stored(ElementRow Row)
    {
        /// <summary>About the memory of a row's objects.</summary>
        public const int Overhead = 112;
    }
}
