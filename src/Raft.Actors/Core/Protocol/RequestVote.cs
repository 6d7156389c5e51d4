namespace Raft.Actors.Protocol;

/// <summary>A candidate requests a vote (Raft §5.2, Figure 2), after its own term and vote are durable.</summary>
public sealed record RequestVote : RaftRpc
{
    internal RequestVote(
        ClusterId cluster, NodeId from, Term term, LogIndex lastLogIndex, Term lastLogTerm, bool isTransfer = false)
        : base(cluster, from, term) => (LastLogIndex, LastLogTerm, IsTransfer) = (lastLogIndex, lastLogTerm, isTransfer);

    /// <summary>Index of the candidate's last entry, for the up-to-date check (§5.4.1).</summary>
    public LogIndex LastLogIndex { get; internal init; }

    /// <summary>Term of the candidate's last entry.</summary>
    public Term LastLogTerm { get; internal init; }

    /// <summary>
    /// Whether the leader requested this election with <see cref="TimeoutNow"/>. Then voters grant their vote even if they hear
    /// that leader (dissertation §4.2.3).
    /// </summary>
    internal bool IsTransfer { get; init; }
}

/// <summary>The receiver voted for the candidate, and its vote is durable.</summary>
public sealed record VoteGranted : RaftRpc
{
    internal VoteGranted(ClusterId cluster, NodeId from, Term term)
        : base(cluster, from, term)
    {
    }
}

/// <summary>The receiver did not vote for the candidate.</summary>
public sealed record VoteDenied : RaftRpc
{
    internal VoteDenied(ClusterId cluster, NodeId from, Term term, VoteDenial reason)
        : base(cluster, from, term) => Reason = reason;

    /// <summary>Why the vote was denied.</summary>
    public VoteDenial Reason { get; internal init; }
}

/// <summary>Why a vote was denied.</summary>
public enum VoteDenial
{
    /// <summary>The candidate's term is older than the voter's (§5.1).</summary>
    StaleTerm = 0,

    /// <summary>The voter has voted for another candidate in this term (§5.2).</summary>
    AlreadyVoted = 1,

    /// <summary>The candidate's log lacks entries that the voter has (§5.4.1).</summary>
    LogNotUpToDate = 2,

    /// <summary>
    /// Leader stickiness: the voter leads, or has heard a leader within the shortest election timeout (dissertation §4.2.3).
    /// </summary>
    LeaderIsKnown = 3,

    /// <summary>The voter lost its journal and is not readmitted yet; it may have voted for another candidate before.</summary>
    AwaitsReadmission = 4,
}
