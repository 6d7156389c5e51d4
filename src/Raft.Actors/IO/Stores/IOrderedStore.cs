namespace Raft.Actors.Stores;

/// <summary>
/// The rows of one replica on disk, in the order of their keys' bytes (docs/design/state-store.md). Any thread may use it. Every
/// call may throw an <see cref="IOException"/>, and throws an <see cref="ObjectDisposedException"/> once the store is closed.
/// </summary>
internal interface IOrderedStore : IStoreReader, IDisposable
{
    /// <summary>The number that names the store in its folder; never 0.</summary>
    long Id { get; }

    /// <summary>Whether a view from before the last commit is open. It keeps the rows that were deleted since.</summary>
    bool HasOldViews { get; }

    /// <summary>The size of the files that have its rows, also the deleted and overwritten ones.</summary>
    long Bytes { get; }

    /// <summary>The size of its other files, such as those that a merge is writing. That space comes back by itself.</summary>
    long ScratchBytes { get; }

    /// <summary>Whether commits have left many small files, or many deletions that slow scans down.</summary>
    bool IsFragmented { get; }

    /// <summary>Opens a view that later commits don't change. It ends with the store at the latest.</summary>
    IStoreView OpenView();

    /// <summary>
    /// Makes all changes or none, and returns when they are on disk. If it throws, they may still all have been made, but none is
    /// made after <see cref="IDisposable.Dispose"/> has returned. Only one thread commits at a time.
    /// </summary>
    /// <param name="changes">Each key comes once, and the keys that begin with the same byte come together and in order.</param>
    void Commit(IEnumerable<StoreChange> changes);

    /// <summary>
    /// Returns the space of deleted and overwritten rows to the file system. That can take as long as writing all rows, and needs
    /// room for them, but at most <see cref="DiskBudget.MaxMergeBytes"/>.
    /// </summary>
    void Reclaim();

    /// <summary>Merges files that make the store <see cref="IsFragmented"/>.</summary>
    void Defragment();

    /// <summary>Keeps the store from being opened again. A store does that by itself when it finds damage.</summary>
    /// <param name="why">What is wrong, as a clause.</param>
    void MarkDamaged(string why);
}

/// <summary>Reads the rows of a store.</summary>
internal interface IStoreReader
{
    /// <summary>Returns the value of a key; null if it has none.</summary>
    byte[]? Get(byte[] key);

    /// <summary>Returns the first rows of a range: at least one, unless it has none.</summary>
    StorePage Scan(StoreScan scan);
}

/// <summary>The rows of a store at one moment.</summary>
internal interface IStoreView : IStoreReader, IDisposable;

/// <summary>A key and its value.</summary>
internal readonly record struct StoreRow(byte[] Key, byte[] Value);

/// <summary>A key and its next value, which is null to delete it.</summary>
internal readonly record struct StoreChange(byte[] Key, byte[]? Value);

/// <summary>Some consecutive rows.</summary>
/// <param name="Rows">The rows.</param>
/// <param name="Rest">The scan that finds those after them; null if there are none.</param>
internal sealed record StorePage(IReadOnlyList<StoreRow> Rows, StoreScan? Rest);

/// <summary>A range of keys, and how much of it to read.</summary>
/// <param name="From">The lowest key.</param>
/// <param name="Before">The first key above the range.</param>
internal sealed record StoreScan(byte[] From, byte[] Before)
{
    public bool IsDescending { get; init; }

    public int MaxRows { get; init; } = int.MaxValue;

    /// <summary>The page ends with the row at which its values reach this size.</summary>
    public int MaxBytes { get; init; } = 1 << 20;

    /// <summary>Whether the rows are read only once, so that they should not displace others from the cache.</summary>
    public bool IsBulk { get; init; }

    /// <summary>Takes a page from the rows of the range, which come in the order of the scan.</summary>
    public StorePage PageOf(IEnumerable<StoreRow> range)
    {
        var (rows, bytes) = (new List<StoreRow>(), 0L);
        foreach (var row in range)
        {
            rows.Add(row);
            if ((bytes += row.Value.Length) < MaxBytes && rows.Count < MaxRows) continue;
            return new StorePage(rows, IsDescending ? this with { Before = row.Key } : this with { From = [.. row.Key, 0] });
        }

        return new StorePage(rows, Rest: null);
    }
}

/// <summary>The engine has left files that it was to rewrite, and reports no error. A later attempt may succeed.</summary>
internal sealed class UnfinishedMergeException() : IOException("A merge of the state store's files did not finish.");

/// <summary>A store lacks rows or has wrong ones, or is gone.</summary>
/// <param name="message">What was found, as a clause.</param>
internal sealed class DamagedStoreException(string message) : IOException(message);
