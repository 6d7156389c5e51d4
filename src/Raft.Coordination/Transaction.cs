namespace Raft.Coordination;

/// <summary>
/// Comparisons and operations that the store executes as one step. If all comparisons hold, it executes <see cref="Then"/>, and
/// otherwise <see cref="Else"/>, in order. All changes have the same revision, so a branch may write each key only once.
/// </summary>
public sealed record Transaction
{
    /// <summary>Maximum number of comparisons, and of operations in each branch.</summary>
    public const int MaxOperations = 128;

    /// <summary>Maximum size of the keys and values that a transaction returns, in bytes.</summary>
    public const int MaxAnswerBytes = 448 * 1024;

    /// <summary>The comparisons; none for a transaction that always executes <see cref="Then"/>.</summary>
    public IReadOnlyList<Compare> If { get; init; } = [];

    /// <summary>The operations if all comparisons hold.</summary>
    public IReadOnlyList<KeyOperation> Then { get; init; } = [];

    /// <summary>The operations otherwise.</summary>
    public IReadOnlyList<KeyOperation> Else { get; init; } = [];
}

/// <summary>The result of a transaction.</summary>
/// <param name="Succeeded">Whether all comparisons held.</param>
/// <param name="Results">One result for each operation of the branch that was executed.</param>
/// <param name="Index">The revision of all its changes; if it can only read, the last log index that it reflects.</param>
public sealed record TransactionResult(bool Succeeded, IReadOnlyList<KeyOperationResult> Results, long Index)
{
    /// <summary>The term of its log entry; 0 if it needed none, or if a server of an earlier release answered.</summary>
    public long Term { get; init; }
}

/// <summary>The result of an operation of a transaction.</summary>
/// <param name="Entries">The keys that it has read, in order.</param>
/// <param name="Deleted">The number of keys that it has deleted.</param>
/// <param name="More">Whether a limit has kept it from further keys with its prefix.</param>
public sealed record KeyOperationResult(IReadOnlyList<KeyEntry> Entries, int Deleted, bool More);

/// <summary>A key and all that the store knows of it.</summary>
/// <param name="Key">The key.</param>
/// <param name="Value">Its value.</param>
/// <param name="Revision">The log index of its last put.</param>
/// <param name="CreateRevision">The log index of the put that created it.</param>
/// <param name="Version">The number of puts since it was created, including that one.</param>
/// <param name="Lease">The lease with which it ends; 0 for none.</param>
public sealed record KeyEntry(
    string Key, ReadOnlyMemory<byte> Value, long Revision, long CreateRevision, long Version, long Lease)
{
    /// <summary>The time to live with which the key was put; null for none.</summary>
    public TimeSpan? TimeToLive { get; init; }
}
