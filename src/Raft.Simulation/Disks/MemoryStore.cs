using Raft.Actors.Stores;

namespace Raft.Simulation.Disks;

/// <summary>What a store in memory has, and keeps while it is closed.</summary>
internal sealed class StoreContents
{
    /// <summary>In the order of their keys. A commit replaces the array, so a view can keep it.</summary>
    public StoreRow[] Rows { get; set; } = [];

    /// <summary>The value of a row that fails its checksum; null for none.</summary>
    public byte[]? Flipped { get; set; }

    /// <summary>The size of the rows that were deleted or overwritten since the store was last rewritten.</summary>
    public long DeadBytes { get; set; }

    public long Bytes => DeadBytes + Rows.Sum(row => (long)row.Key.Length + row.Value.Length);

    /// <summary>Whether reads fail, as those of a bad sector do. That may end.</summary>
    public bool IsUnreadable { get; set; }

    /// <summary>Why the store must not be opened again; null if it may.</summary>
    public string? Damage { get; set; }
}

/// <summary>An open store in memory, for one thread.</summary>
internal sealed class MemoryStore(long id, StoreContents contents) : IOrderedStore
{
    private static readonly Comparer<StoreRow> ByKey =
        Comparer<StoreRow>.Create(static (a, b) => a.Key.AsSpan().SequenceCompareTo(b.Key));

    private readonly List<View> _views = [];

    public long Id => id;

    public bool IsClosed { get; private set; }

    /// <summary>Runs before each read, and may fail it.</summary>
    public Action Reading { private get; init; } = static () => { };

    /// <summary>Gets what makes a commit take effect, and may fail before or after it has run that.</summary>
    public Action<Action> Committing { private get; init; } = static commit => commit();

    public byte[]? Get(byte[] key) => Get(contents.Rows, key);

    public StorePage Scan(StoreScan scan) => Scan(contents.Rows, scan);

    public IStoreView OpenView()
    {
        ObjectDisposedException.ThrowIf(IsClosed, this);
        _views.Add(new View(this, contents.Rows));
        return _views[^1];
    }

    public void Commit(IEnumerable<StoreChange> changes)
    {
        ObjectDisposedException.ThrowIf(IsClosed, this);
        List<StoreRow> rows = [.. contents.Rows];
        var dead = 0L;
        foreach (var (key, value) in changes)
        {
            var at = rows.BinarySearch(new StoreRow(key, []), ByKey);
            if (at >= 0) dead += key.Length + rows[at].Value.Length;
            if (at >= 0) rows.RemoveAt(at);
            if (value is not null) rows.Insert(at >= 0 ? at : ~at, new StoreRow(key, value));
        }

        Committing(() => (contents.Rows, contents.DeadBytes) = ([.. rows], contents.DeadBytes + dead));
    }

    public bool HasOldViews => _views.Exists(view => view.Rows != contents.Rows);

    public long Bytes => contents.Bytes;

    public long ScratchBytes => 0;

    public bool IsFragmented => false;

    public void Reclaim()
    {
        ObjectDisposedException.ThrowIf(IsClosed, this);
        contents.DeadBytes = 0;
    }

    public void Defragment() => ObjectDisposedException.ThrowIf(IsClosed, this);

    public void MarkDamaged(string why) => contents.Damage = why;

    public void Dispose() => IsClosed = true;

    private static int PositionOf(StoreRow[] rows, byte[] key) =>
        Array.BinarySearch(rows, new StoreRow(key, []), ByKey) is var at && at >= 0 ? at : ~at;

    private byte[]? Get(StoreRow[] rows, byte[] key) =>
        Scan(rows, new StoreScan(key, [.. key, 0])).Rows is [var row] ? row.Value : null;

    private StorePage Scan(StoreRow[] rows, StoreScan scan)
    {
        ObjectDisposedException.ThrowIf(IsClosed, this);
        Reading();
        if (contents.IsUnreadable) throw new DamagedStoreException("a file can't be read");
        var (from, end) = (PositionOf(rows, scan.From), PositionOf(rows, scan.Before));
        return scan.PageOf(
            Enumerable.Range(0, Math.Max(0, end - from)).Select(i => Checked(rows[scan.IsDescending ? end - 1 - i : from + i])));
    }

    private StoreRow Checked(StoreRow row)
    {
        if (row.Value != contents.Flipped) return row;
        MarkDamaged("a row fails its checksum");
        throw new DamagedStoreException(contents.Damage!);
    }

    private sealed class View(MemoryStore store, StoreRow[] rows) : IStoreView
    {
        public StoreRow[] Rows => store._views.Contains(this) ? rows : throw new ObjectDisposedException(nameof(View));

        public byte[]? Get(byte[] key) => store.Get(Rows, key);

        public StorePage Scan(StoreScan scan) => store.Scan(Rows, scan);

        public void Dispose() => store._views.Remove(this);
    }
}
