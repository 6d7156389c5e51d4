namespace Raft.Actors.Protocol;

/// <summary>
/// The leader sends a follower a part of its state in place of compacted entries (Raft §7, Figure 13). A follower that has the
/// whole snapshot on disk and in its state machine answers with <see cref="AppendAccepted"/>.
/// </summary>
public sealed record InstallSnapshot : RaftRpc
{
    internal InstallSnapshot(
        ClusterId cluster,
        NodeId from,
        Term term,
        LogPoint last,
        long length,
        long offset,
        ReadOnlyMemory<byte> data,
        long part,
        long round)
        : base(cluster, from, term) => (Last, Length, Offset, Data, Part, Round) = (last, length, offset, data, part, round);

    /// <summary>Index of the last entry that the snapshot replaces.</summary>
    public LogIndex LastIncludedIndex => Last.Index;

    /// <summary>Term of that entry.</summary>
    public Term LastIncludedTerm => Last.Term;

    /// <summary>Position of <see cref="Data"/> in the snapshot.</summary>
    public long Offset { get; internal init; }

    /// <summary>The bytes at that position; empty if the leader only probes the follower's progress.</summary>
    public ReadOnlyMemory<byte> Data { get; internal init; }

    /// <summary>The last entry that the snapshot replaces; it is committed.</summary>
    internal LogPoint Last { get; init; }

    /// <summary>Size of the whole snapshot in bytes.</summary>
    internal long Length { get; init; }

    /// <summary>Numbers the parts sent to one follower; the answer repeats it.</summary>
    internal long Part { get; init; }

    /// <summary>Number of the leader's newest heartbeat round; the answer repeats it.</summary>
    internal long Round { get; init; }

    /// <summary>
    /// A hash of the whole snapshot, by which a follower recognizes one of which another leader has sent it a part. Null from an
    /// earlier version, and for a snapshot from a state store.
    /// </summary>
    internal UInt128? Hash { get; init; }

    /// <summary>That hash of a snapshot from a state store, where it is known only by the time of the last part.</summary>
    internal UInt128? LateHash { get; init; }

    /// <summary>The incarnations of the members according to the replaced log; empty if it names none.</summary>
    internal IReadOnlyList<Incarnation> Incarnations { get; init; } = [];

    /// <summary>The members according to the replaced log; null if they are those with which the cluster was formed.</summary>
    internal ClusterConfiguration? Members { get; init; }

    /// <summary>The signature of the snapshot; null in a log that is not signed.</summary>
    internal SignedHead? Signature { get; init; }
}

/// <summary>The follower has written a part of the snapshot to its journal. The message promises nothing.</summary>
/// <param name="Cluster">The follower's cluster.</param>
/// <param name="From">The follower.</param>
/// <param name="Term">The follower's term.</param>
/// <param name="Index">Last index that the snapshot replaces.</param>
/// <param name="Offset">The first byte that it lacks; the snapshot's length while it installs the snapshot.</param>
/// <param name="Part">The answered part.</param>
/// <param name="Round">The round of the answered part.</param>
internal sealed record SnapshotReceived(
    ClusterId Cluster, NodeId From, Term Term, LogIndex Index, long Offset, long Part, long Round) : RaftRpc(Cluster, From, Term);
