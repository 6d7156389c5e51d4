namespace Raft.Actors.Protocol;

/// <summary>
/// Requests that a node takes a snapshot of its own state and drops the entries that it replaces (Raft §7). It is answered by
/// <see cref="SnapshotTaken"/> when the snapshot is on disk, or by <see cref="SnapshotRefused"/>.
/// </summary>
internal sealed record TakeSnapshot : IClusterRequest
{
    /// <summary>The message of a process that does not know its cluster.</summary>
    public static readonly TakeSnapshot Instance = new();

    /// <inheritdoc/>
    public ClusterId? Cluster { get; init; }
}

/// <summary>The node's newest snapshot is on its disk.</summary>
/// <param name="NodeId">The node.</param>
/// <param name="Index">Last index that the snapshot replaces.</param>
/// <param name="Bytes">The snapshot's size in bytes.</param>
public sealed record SnapshotTaken(NodeId NodeId, LogIndex Index, long Bytes);

/// <summary>The node did not take a snapshot.</summary>
/// <param name="Reason">Why, and what to do, as a sentence.</param>
internal sealed record SnapshotRefused(string Reason);

/// <summary>
/// Requests the next bytes of a node's newest snapshot, for a backup. It is answered by <see cref="SnapshotBytes"/> or
/// <see cref="SnapshotRefused"/>.
/// </summary>
/// <param name="Index">The snapshot of which the former bytes were; 0 for the newest one.</param>
/// <param name="Offset">Position of the first byte.</param>
internal sealed record ReadSnapshot(LogIndex Index, long Offset) : IClusterRequest
{
    /// <inheritdoc/>
    public ClusterId? Cluster { get; init; }
}

/// <summary>Some bytes of a node's snapshot. A message without bytes is the header of a backup file.</summary>
/// <param name="NodeId">The node.</param>
/// <param name="Cluster">The node's cluster.</param>
/// <param name="Last">The last entry that the snapshot replaces.</param>
/// <param name="Length">Size of the whole snapshot in bytes.</param>
/// <param name="Hash">A hash of the whole snapshot; 0 if that is in the last 16 of its bytes instead.</param>
/// <param name="Bytes">The bytes.</param>
internal sealed record SnapshotBytes(
    NodeId NodeId, ClusterId Cluster, LogPoint Last, long Length, UInt128 Hash, ReadOnlyMemory<byte> Bytes)
{
    public const int HashBytes = 16;

    /// <summary>Whether the hash follows the snapshot, because that is read from a state store while it is sent.</summary>
    public bool EndsWithHash() => Hash == 0 && Length > HashBytes;

    /// <summary>Whether further bytes are of this snapshot. A node that restarts may have the state in another form.</summary>
    public bool IsContinuedBy(SnapshotBytes next) => (next.Last.Index, next.Length, next.Hash) == (Last.Index, Length, Hash);

    /// <summary>The signature of the snapshot; null in a log that is not signed.</summary>
    public SignedHead? Signature { get; init; }

    /// <summary>The node's <c>raft.journal-cluster</c>; null for none, and from an earlier release.</summary>
    public ClusterId? JournalCluster { get; init; }
}

/// <summary>A <see cref="TakeSnapshot"/> of the node's state machine, after which the log keeps no old entries.</summary>
/// <param name="To">The last entry that must go.</param>
internal sealed record ReplaceEntries(LogIndex To);
