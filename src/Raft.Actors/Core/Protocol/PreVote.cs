namespace Raft.Actors.Protocol;

/// <summary>
/// Pre-vote (dissertation §9.6): before it raises its term, a node that hears no leader asks whether it would be elected. The
/// answer does not bind the voter, and nothing is written.
/// </summary>
/// <remarks>
/// Its term is the current one of the sender, which would campaign in the next. The receiver does not adopt it.
/// </remarks>
public sealed record RequestPreVote : RaftRpc
{
    internal RequestPreVote(ClusterId cluster, NodeId from, Term term, long attempt, LogIndex lastLogIndex, Term lastLogTerm)
        : base(cluster, from, term) => (Attempt, LastLogIndex, LastLogTerm) = (attempt, lastLogIndex, lastLogTerm);

    /// <summary>Index of the sender's last entry, for the up-to-date check (Raft §5.4.1).</summary>
    public LogIndex LastLogIndex { get; internal init; }

    /// <summary>Term of that entry.</summary>
    public Term LastLogTerm { get; internal init; }

    /// <summary>Identifies this pre-election. Answers repeat it, so those to another attempt don't count.</summary>
    internal long Attempt { get; init; }
}

/// <summary>The receiver would vote for the sender of <see cref="RequestPreVote"/>.</summary>
public sealed record PreVoteGranted : RaftRpc
{
    internal PreVoteGranted(ClusterId cluster, NodeId from, Term term, long attempt)
        : base(cluster, from, term) => Attempt = attempt;

    /// <summary>The answered attempt.</summary>
    internal long Attempt { get; init; }
}

/// <summary>The receiver would not vote for the sender of <see cref="RequestPreVote"/>.</summary>
/// <remarks>If its term is newer, the sender of the request adopts it.</remarks>
public sealed record PreVoteDenied : RaftRpc
{
    internal PreVoteDenied(ClusterId cluster, NodeId from, Term term, long attempt, VoteDenial reason)
        : base(cluster, from, term) => (Attempt, Reason) = (attempt, reason);

    /// <summary>Why the voter would not vote.</summary>
    public VoteDenial Reason { get; internal init; }

    /// <summary>The answered attempt.</summary>
    internal long Attempt { get; init; }
}
