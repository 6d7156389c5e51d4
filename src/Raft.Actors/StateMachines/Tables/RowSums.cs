using System.IO.Hashing;
using Raft.Actors.Stores;

namespace Raft.Actors.Tables;

/// <summary>
/// The size of the rows that a snapshot contains, and the sum of their hashes. A change costs one read, however many rows there
/// are, and the order of the changes makes no difference.
/// </summary>
internal sealed class RowSums(long bytes = 0, ulong hash = 0)
{
    /// <summary>A deletion takes space and slows scans down, also if its row was small.</summary>
    private const int DeletionBytes = 32;

    public long Bytes { get; private set; } = bytes;

    public ulong Hash { get; private set; } = hash;

    /// <summary>About the size of the rows that the changes have deleted or shrunk, those of indexes included.</summary>
    public long DeletedBytes { get; private set; }

    /// <summary>Whether it counts the runtime's rows, and not those of the state machine.</summary>
    public bool IsOfOwn { get; init; }

    public void Add(ReadOnlySpan<byte> row) => (Bytes, Hash) = (Bytes + row.Length, Hash + XxHash3.HashToUInt64(row));

    /// <param name="change">The change.</param>
    /// <param name="before">The rows that these sums began with; null for none.</param>
    public void Apply(StoreChange change, IStoreReader? before)
    {
        if (IsOfOwn != change.Key[0] >= OwnTables.Sessions) return;
        if (change.Value is null) DeletedBytes += DeletionBytes;
        if (change.Key[0] >= StateTables.FirstIndex && !OwnTables.IsInSnapshot(change.Key[0])) return;
        if (change.Value is { } value) Add(value);
        if (before?.Get(change.Key) is not { } former) return;
        (Bytes, Hash) = (Bytes - former.Length, Hash - XxHash3.HashToUInt64(former));

        // The engine frees overwritten rows as it merges, but only when the new ones are about as large.
        if (2 * (change.Value?.Length ?? 0) < former.Length) DeletedBytes += former.Length;
    }
}
