namespace Raft.Actors.Protocol;

/// <summary>
/// ReadIndex (dissertation §6.4): a follower asks the leader for the index up to which it must have applied the log before it
/// answers its pending queries.
/// </summary>
/// <param name="Cluster">The follower's cluster.</param>
/// <param name="From">The follower.</param>
/// <param name="Term">The follower's term.</param>
/// <param name="ReadId">Identifies this request; the answer repeats it. It is never reused, not even after a restart.</param>
internal sealed record RequestReadIndex(ClusterId Cluster, NodeId From, Term Term, long ReadId) : RaftRpc(Cluster, From, Term)
{
    /// <summary>If the follower also asks for a read lease: the number that its receipts will have. Otherwise 0.</summary>
    public long Holder { get; init; }
}

/// <summary>The sender still led after the request was sent, and has <paramref name="Index"/> committed.</summary>
/// <param name="Cluster">The leader's cluster.</param>
/// <param name="From">The leader.</param>
/// <param name="Term">The leader's term.</param>
/// <param name="ReadId">The answered request.</param>
/// <param name="Index">A state machine at this index or a later one may answer the pending queries.</param>
internal sealed record ReadIndexGranted(ClusterId Cluster, NodeId From, Term Term, long ReadId, LogIndex Index)
    : RaftRpc(Cluster, From, Term)
{
    /// <summary>
    /// For this long from now, on its own clock, the leader commits no later entry that the holder has not received, and no other
    /// leader is elected. Zero if it grants no read lease.
    /// </summary>
    public TimeSpan Lease { get; init; }
}

/// <summary>The holder of a read lease has the leader's entries up to one, in memory, and its reads heed them.</summary>
/// <param name="Cluster">The follower's cluster.</param>
/// <param name="From">The follower.</param>
/// <param name="Term">The follower's term.</param>
/// <param name="Holder">The number with which it has asked for the lease.</param>
/// <param name="Received">The entry; <see cref="LogIndex.Limit"/> if it will never again use a lease of this number.</param>
internal sealed record LeaseReceipt(ClusterId Cluster, NodeId From, Term Term, long Holder, LogIndex Received)
    : RaftRpc(Cluster, From, Term);

/// <summary>The leader wants a read lease back. The follower answers with a last <see cref="LeaseReceipt"/>.</summary>
/// <param name="Cluster">The leader's cluster.</param>
/// <param name="From">The leader.</param>
/// <param name="Term">The leader's term.</param>
/// <param name="Holder">The number with which the follower has asked for the lease.</param>
internal sealed record RevokeLease(ClusterId Cluster, NodeId From, Term Term, long Holder) : RaftRpc(Cluster, From, Term);

/// <summary>The bound of read leases, which belongs to the protocol and to no node's settings.</summary>
internal static class ReadLeaseLimit
{
    /// <summary>
    /// No read lease lasts longer. A restarted voter waits this long, because it may have had a longer election timeout before.
    /// </summary>
    public static readonly TimeSpan Longest = TimeSpan.FromMilliseconds(500);
}
