using System.ComponentModel;

namespace Raft.Actors.Protocol;

/// <summary>A client's command, or its request to open a session.</summary>
/// <param name="RequestId">Chosen by the client, a new one for each attempt; the reply repeats it.</param>
/// <param name="Command">The bytes for the state machine's <c>Apply</c>; empty when opening a session.</param>
internal sealed record Proposal(long RequestId, ReadOnlyMemory<byte> Command)
{
    /// <summary><see cref="EntryKind.Command"/> or <see cref="EntryKind.OpenSession"/>.</summary>
    public EntryKind Kind { get; init; } = EntryKind.Command;

    /// <summary>Identifies the command when it is sent again; null if each attempt is a new command.</summary>
    public CommandOrigin? Origin { get; init; }

    /// <summary>The span of the client's request; null if it is not traced.</summary>
    public TraceParent? Trace { get; init; }

    /// <summary>Bytes for a leader that decides. They are neither logged nor compared when a key is used again.</summary>
    public ReadOnlyMemory<byte> Metadata { get; init; }

    /// <summary>How many bytes the command would add to the state; null unless it was weighed. It does not travel.</summary>
    internal long? Growth { get; init; }

    /// <summary>Whether a node may have accepted an earlier attempt of this command of a session.</summary>
    public bool IsRepeated { get; init; }

    /// <summary>Whether the command was sent before. A leader that has rejected it may have begun to decide it.</summary>
    public bool WasSent { get; init; }

    /// <summary>If so: how long ago the client got the command, or last heard that a node works on it.</summary>
    public int AgeMilliseconds { get; init; }

    /// <summary>That moment in log time, which no delay of this message shifts; null if the leader has named none.</summary>
    public TimeSpan? NewsAt { get; init; }

    /// <summary>Counts its result if the caller is in this process. It is not sent.</summary>
    public AnswerMemory? Memory { get; init; }
}

/// <summary>A client's query.</summary>
/// <param name="RequestId">Chosen by the client; the reply repeats it.</param>
/// <param name="Payload">The bytes for the state machine's <c>Query</c>.</param>
internal record Query(long RequestId, ReadOnlyMemory<byte> Payload)
{
    /// <summary>
    /// Whether only the index of the answer is wanted, so the state machine is not asked.
    /// </summary>
    public bool IsBarrier { get; init; }

    /// <summary>Whether its client would rather ask the leader than wait for a follower that is behind.</summary>
    public bool HasAlternative { get; init; }

    /// <summary>Counts its answer if the caller is in this process. It is not sent.</summary>
    public AnswerMemory? Memory { get; init; }
}

/// <summary>
/// Commands of one client, to be appended in this order. The sender is answered by <see cref="ClientReplies"/>.
/// </summary>
/// <param name="Proposals">The commands.</param>
internal sealed record Propose(IReadOnlyList<Proposal> Proposals) : IClusterRequest
{
    /// <inheritdoc/>
    public ClusterId? Cluster { get; init; }
}

/// <summary>Queries of one client. The sender is answered by <see cref="ClientReplies"/>.</summary>
/// <param name="Queries">The queries.</param>
/// <param name="Consistency">How fresh the answers must be.</param>
internal sealed record ClientQuery(IReadOnlyList<Query> Queries, ReadConsistency Consistency) : IClusterRequest
{
    /// <inheritdoc/>
    public ClusterId? Cluster { get; init; }
}

/// <summary>How fresh the answer to a query must be.</summary>
public enum ReadConsistency
{
    /// <summary>
    /// The answer reflects every write that was acknowledged before the query was sent: first a majority confirms that the leader
    /// still leads (Raft §8, ReadIndex). With <c>raft.lease-reads = all</c> a replica's lease confirms that, which trusts clocks.
    /// </summary>
    Linearizable = 0,

    /// <summary>The receiving node's own state, which may be arbitrarily old.</summary>
    Stale = 1,

    /// <summary>
    /// As fresh as <see cref="Linearizable"/> as long as no clock drifts more than <c>raft.max-clock-drift</c>: a leader with a
    /// valid lease answers without another message (dissertation §6.4.1). Refused if <c>raft.lease-reads</c> is off.
    /// </summary>
    Lease = 2,

    /// <summary>
    /// As fresh as <see cref="Linearizable"/>, but answered by the receiving node from its own state. The leader only names the
    /// index up to which the node must have applied the log (dissertation §6.4).
    /// </summary>
    Follower = 3,
}

/// <summary>
/// Asks a node which node leads; answered by <see cref="LeaderIs"/>. A client sends commands only to a node that says it leads.
/// </summary>
internal sealed record FindLeader : IClusterRequest
{
    /// <summary>The message of a client that does not know its cluster yet.</summary>
    public static readonly FindLeader Instance = new();

    /// <inheritdoc/>
    public ClusterId? Cluster { get; init; }
}

/// <summary>The leader that the answering node knows.</summary>
/// <param name="IsSelf">Whether the answering node itself leads.</param>
/// <param name="Path">The leader's actor path; null if the answering node leads or knows no leader.</param>
/// <param name="Term">The answering node's term. If two nodes say that they lead, the one with the newer term does.</param>
internal sealed record LeaderIs(bool IsSelf, string? Path, Term Term)
{
    /// <summary>The answering node's cluster; null if it has none, does not run, or has an older version.</summary>
    public ClusterId? Cluster { get; init; }

    /// <summary>The number of voting members of that cluster; 0 if <see cref="Cluster"/> is null.</summary>
    public int Voters { get; init; }

    /// <summary>The log time of a leader whose state machine decides; null for other nodes.</summary>
    public TimeSpan? LogTime { get; init; }
}

/// <summary>Answers to requests of one client.</summary>
/// <param name="Replies">One reply per request, in no fixed order.</param>
internal sealed record ClientReplies(IReadOnlyList<ClientReply> Replies)
{
    /// <summary>The ids of requests that the state machine still works on. Their replies come later.</summary>
    public IReadOnlyList<long> Slow { get; init; } = [];
}

/// <summary>The answer to one request.</summary>
/// <param name="RequestId">The answered request.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract record ClientReply(long RequestId)
{
    /// <summary>At least the encoded size of its result or its text.</summary>
    internal int PayloadBytes() => this switch
    {
        CommandApplied applied => applied.Result.Length,
        QueryAnswered answered => answered.Result.Length,
        RequestRefused refused => (4 * refused.Reason.Length) + (refused.Redirect?.Length ?? 0),
        ReadOnly readOnly => 4 * readOnly.Reason.Length,
        OutcomeUnknown unknown => 4 * unknown.Reason.Length,
        _ => 0,
    };
}

/// <summary>
/// The command is committed, durable on a majority, and applied. A command that is sent again gets its first answer.
/// </summary>
/// <param name="RequestId">The answered request.</param>
/// <param name="Index">The command's log index.</param>
/// <param name="Term">The term of its entry.</param>
/// <param name="Result">What the state machine's <c>Apply</c> returned.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record CommandApplied(long RequestId, LogIndex Index, Term Term, ReadOnlyMemory<byte> Result)
    : ClientReply(RequestId);

/// <summary>The session is open on all nodes.</summary>
/// <param name="RequestId">The answered request.</param>
/// <param name="Session">The session.</param>
internal sealed record SessionOpened(long RequestId, SessionId Session) : ClientReply(RequestId);

/// <summary>
/// The command's session is not open, because it was not used for <c>raft.session-timeout</c> of log time, or other sessions
/// displaced it. The command was not applied now; whether it was applied before is unknown.
/// </summary>
/// <param name="RequestId">The answered request.</param>
internal sealed record SessionExpired(long RequestId) : ClientReply(RequestId);

/// <summary>The query is answered.</summary>
/// <param name="RequestId">The answered request.</param>
/// <param name="AppliedIndex">Last log index that the answer reflects.</param>
/// <param name="Result">What the state machine's <c>Query</c> returned.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record QueryAnswered(long RequestId, LogIndex AppliedIndex, ReadOnlyMemory<byte> Result)
    : ClientReply(RequestId);

/// <summary>The receiving node does not lead; the request had no effect.</summary>
/// <param name="RequestId">The answered request.</param>
internal sealed record NotLeader(long RequestId) : ClientReply(RequestId);

/// <summary>
/// The leader's queue or the session's reply buffer is full; the request had no effect. Try again after a pause.
/// </summary>
/// <param name="RequestId">The answered request.</param>
internal sealed record Overloaded(long RequestId) : ClientReply(RequestId);

/// <summary>A disk, the quota or differing replicas stop the request; it had no effect. Try again later.</summary>
/// <param name="RequestId">The answered request.</param>
/// <param name="Reason">What is wrong, as a sentence.</param>
internal sealed record ReadOnly(long RequestId, string Reason) : ClientReply(RequestId)
{
    /// <summary>Whether only space is lacking, so that deletions go on.</summary>
    public bool LacksSpace { get; init; }

    /// <summary>One of <see cref="RefusalCodes"/>; null if it has none.</summary>
    public string? Code { get; init; }
}

/// <summary>The request can never succeed as it is; it had no effect.</summary>
/// <param name="RequestId">The answered request.</param>
/// <param name="Reason">What to change, as a sentence.</param>
/// <param name="Redirect">Where to send it instead, in the state machine's format; null if no other group would take it.</param>
internal sealed record RequestRefused(long RequestId, string Reason, byte[]? Redirect = null) : ClientReply(RequestId)
{
    /// <summary>One of <see cref="RefusalCodes"/>; null if it has none.</summary>
    public string? Code { get; init; }
}

/// <summary>Names the refusals on which programs act, on the wire and in the HTTP API (docs/operate/troubleshoot.md).</summary>
internal static class RefusalCodes
{
    public const string KeyIsUsed = "idempotency-key-used";
    public const string ReplicasDiffer = "replicas-differ";

    /// <summary>A follower serves other queries, but this one needs the leader. No caller sees it.</summary>
    public const string ForLeader = "for-leader";

    /// <summary>The state machine does not know the command. It is in the log, so its idempotency key is used up.</summary>
    public const string UnknownCommand = "unknown-command";

    /// <summary>A typed state machine would misread the command. An earlier build may have applied it.</summary>
    public const string Unreadable = "unreadable-command";
}

/// <summary>
/// The command is in a log, but the leader stepped down before the command was committed. It may or may not be applied later.
/// </summary>
/// <param name="RequestId">The answered request.</param>
/// <param name="Reason">What happened, as a sentence.</param>
internal sealed record OutcomeUnknown(long RequestId, string Reason) : ClientReply(RequestId)
{
    /// <summary>Whether sending the same command again would give the same answer.</summary>
    public bool IsFinal { get; init; }

    /// <summary>
    /// The reply to a command whose decision is lost. Deciding may have had effects elsewhere, so its client must neither report
    /// that nothing was done nor send the command in another session, where it would be a new one.
    /// </summary>
    public static OutcomeUnknown OfLostDecision(long requestId) =>
        new(requestId, "The leader has begun to handle the command, but could not commit the outcome.");
}
