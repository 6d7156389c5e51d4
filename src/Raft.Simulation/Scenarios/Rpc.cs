using Raft.Actors.Protocol;

namespace Raft.Simulation.Scenarios;

/// <summary>
/// The RPCs of an actor that <see cref="SimulatedCluster.Play">plays</see> a node, with the fields of the paper's Figure 2. The
/// cluster adds the sender and everything else when the actor sends one.
/// </summary>
public static class Rpc
{
    /// <summary>Creates the request of a candidate.</summary>
    /// <param name="term">The candidate's term.</param>
    /// <param name="lastLogIndex">The index of its last entry.</param>
    /// <param name="lastLogTerm">The term of that entry.</param>
    public static RequestVote RequestVote(long term, long lastLogIndex = 0, long lastLogTerm = 0) =>
        new(default, default, new Term(term), new LogIndex(lastLogIndex), new Term(lastLogTerm));

    /// <summary>Creates the question of a node that would campaign.</summary>
    /// <param name="term">Its current term.</param>
    /// <param name="lastLogIndex">The index of its last entry.</param>
    /// <param name="lastLogTerm">The term of that entry.</param>
    public static RequestPreVote RequestPreVote(long term, long lastLogIndex = 0, long lastLogTerm = 0) =>
        new(default, default, new Term(term), attempt: 0, new LogIndex(lastLogIndex), new Term(lastLogTerm));

    /// <summary>Creates the request of a leader.</summary>
    /// <param name="term">The leader's term.</param>
    /// <param name="previousIndex">The index of the entry before the new ones.</param>
    /// <param name="previousTerm">The term of that entry.</param>
    /// <param name="entries">The new entries, such as <c>2 2:a</c> for a no-op and a command; empty for a heartbeat.</param>
    /// <param name="leaderCommit">The leader's commit index.</param>
    public static AppendEntries AppendEntries(
        long term, long previousIndex = 0, long previousTerm = 0, string entries = "", long leaderCommit = 0) => new(
        default,
        default,
        new Term(term),
        new LogIndex(previousIndex),
        new Term(previousTerm),
        ScenarioLog.Entries(entries, after: previousIndex, hasNoOps: true),
        new LogIndex(leaderCommit),
        round: 0);

    /// <summary>Creates a leader's request that a follower takes over.</summary>
    /// <param name="term">The leader's term.</param>
    public static TimeoutNow TimeoutNow(long term) => new(default, default, new Term(term));

    /// <summary>Creates the answer that grants the vote.</summary>
    /// <param name="request">The request.</param>
    public static VoteGranted Grant(this RequestVote request) => new(default, default, request.Term);

    /// <inheritdoc cref="Grant(Raft.Actors.Protocol.RequestVote)"/>
    public static PreVoteGranted Grant(this RequestPreVote request) => new(default, default, request.Term, request.Attempt);

    /// <summary>Creates the answer that denies the vote.</summary>
    /// <param name="request">The request.</param>
    /// <param name="reason">The reason.</param>
    /// <param name="term">The voter's term; null for that of the request.</param>
    public static VoteDenied Deny(this RequestVote request, VoteDenial reason, long? term = null) =>
        new(default, default, new Term(term ?? request.Term.Value), reason);

    /// <inheritdoc cref="Deny(Raft.Actors.Protocol.RequestVote, VoteDenial, long?)"/>
    public static PreVoteDenied Deny(this RequestPreVote request, VoteDenial reason, long? term = null) =>
        new(default, default, new Term(term ?? request.Term.Value), request.Attempt, reason);

    /// <summary>Creates the answer of a follower that has all entries of the request on its disk.</summary>
    /// <param name="request">The request.</param>
    public static AppendAccepted Accept(this AppendEntries request) =>
        new(default, default, request.Term, request.PreviousIndex + request.Entries.Count, request.Round);

    /// <summary>Creates the answer of a follower that has installed the whole snapshot.</summary>
    /// <param name="request">The request.</param>
    public static AppendAccepted Accept(this InstallSnapshot request) =>
        new(default, default, request.Term, request.LastIncludedIndex, request.Round);

    /// <summary>Creates the answer of a follower whose log ends before the previous entry of the request.</summary>
    /// <param name="request">The request.</param>
    /// <param name="lastLogIndex">The index of the follower's last entry.</param>
    public static AppendRejected Reject(this AppendEntries request, long lastLogIndex = 0) => new(
        default, default, request.Term, request.PreviousIndex, conflictTerm: null, new LogIndex(lastLogIndex + 1), request.Round);

    /// <summary>Creates the answer to a leader of a former term.</summary>
    /// <param name="term">The newer term.</param>
    public static AppendOutdated AppendOutdated(long term) => new(default, default, new Term(term));
}
