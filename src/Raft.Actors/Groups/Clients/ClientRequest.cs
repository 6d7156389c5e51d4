using System.Diagnostics;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;
using Raft.Actors.Telemetry;

namespace Raft.Actors.Clients;

/// <summary>The kinds of requests.</summary>
internal enum RequestKind
{
    /// <summary>A command, in the client's session or with a key.</summary>
    Command,

    /// <summary>A query.</summary>
    Query,

    /// <summary>The opening of the client's session, which the client sends by itself.</summary>
    OpenSession,
}

/// <summary>A request from its submission to its completion. Only the client's actor changes it while that runs.</summary>
internal sealed class ClientRequest(RequestKind kind, ReadOnlyMemory<byte> payload)
{
    private const int AgeBytes = 16;
    private const int LengthBytes = 6;

    private readonly TaskCompletionSource<ClientReply> _reply =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The number of attempts that were sent and not rejected.</summary>
    private int _open;

    private TimeSpan? _newsDueAt;

    public RequestKind Kind { get; } = kind;

    public ReadOnlyMemory<byte> Payload { get; } = payload;

    /// <summary>How recent the answer to a query must be.</summary>
    public ReadConsistency Consistency { get; init; }

    /// <summary>Counts the answer or result until its caller has it; null in the simulation.</summary>
    public AnswerMemory? Memory { get; set; }

    /// <summary>Whether this linearizable query goes to the replica of its own process, as a follower read.</summary>
    public bool IsForOwnReplica { get; set; }

    /// <summary>Whether it goes there only because replicas have leases, so that the replica says if it can answer.</summary>
    public bool MayNeedLeader { get; set; }

    /// <summary>The key of a command that does not belong to the client's session; else null.</summary>
    public IdempotencyKey? Key { get; init; }

    /// <inheritdoc cref="Proposal.Metadata"/>
    public Metadata Metadata { get; set; }

    /// <summary>The request's span; null if it is not traced.</summary>
    public TraceParent? Trace { get; private set; }

    public Task<ClientReply> Reply => _reply.Task;

    /// <summary>Called on the client's turn once <see cref="Reply"/> has ended; null for nothing.</summary>
    public Action? OnEnded { get; set; }

    /// <summary>The id of the current attempt, assigned by the client's actor; 0 before the first.</summary>
    public long Id { get; set; }

    /// <summary>When the client got the request, on the scheduler's monotonic clock.</summary>
    public TimeSpan BeganAt { get; set; }

    /// <summary>When the request times out, on the scheduler's monotonic clock.</summary>
    public TimeSpan Deadline { get; set; }

    /// <summary>When the current attempt was sent; null if it was not.</summary>
    public TimeSpan? SentAt { get; private set; }

    /// <summary>From when on silence about the current attempt counts; null if it was not sent.</summary>
    public TimeSpan? UnheardSince => SentAt is null ? null : _newsDueAt ?? SentAt;

    /// <summary>The session of all of the command's attempts; null before the first.</summary>
    public ClientSession? Session { get; private set; }

    /// <summary>The command's number in that session, the same for all attempts.</summary>
    public long Sequence { get; private set; }

    /// <summary>Whether this is a query that a node has let wait.</summary>
    public bool IsWaiting { get; set; }

    public bool IsDone => _reply.Task.IsCompleted;

    /// <summary>Whether only the leader can answer the request, not the nearest node.</summary>
    public bool IsForLeader =>
        Kind != RequestKind.Query || (Consistency is ReadConsistency.Linearizable or ReadConsistency.Lease && !IsForOwnReplica);

    /// <summary>Whether the request is a command that still needs a session.</summary>
    public bool NeedsSession => Kind == RequestKind.Command && Key is null && Session is null;

    public int EncodedBytes => Payload.Length + ClientSettings.RequestOverhead + (Origin()?.EncodedBytes ?? 0)
        + (Trace is null ? 0 : TraceParent.EncodedBytes) + (WasSent ? AgeBytes : 0)
        + (Metadata.Bytes.IsEmpty ? 0 : Metadata.Bytes.Length + LengthBytes);

    /// <summary>Whether a node may have accepted an attempt, or may accept it later.</summary>
    public bool MayBeDone => _open > 0;

    /// <summary>Whether a node may have accepted an attempt before the one that was just sent.</summary>
    public bool IsRepeated => _open > 1;

    /// <summary>The number of attempts that were sent, whatever became of them.</summary>
    public int Attempts { get; private set; }

    /// <summary>Whether this is a command, and the attempt that was just sent is not its first.</summary>
    public bool WasSent => Kind == RequestKind.Command && Attempts > 1;

    /// <summary>Returns when the timeout last began: with the request, or with news that a node works on it.</summary>
    public TimeSpan NewsAt(ClientSettings settings) => Deadline - settings.RequestTimeout;

    /// <summary>Makes the node's spans children of a command's span.</summary>
    public void TraceFrom(Activity? span)
    {
        if (span is not null && Kind == RequestKind.Command) Trace = Spans.ParentOf(span);
    }

    public void Join(ClientSession session) => (Session, Sequence) = (session, session.Begin());

    public void Sent(TimeSpan now)
    {
        (SentAt, _newsDueAt) = (now, null);
        _open++;
        Attempts++;
    }

    /// <summary>Whether it may outlast its timeout. That ends before the group could forget its session or key.</summary>
    public bool CanWait(TimeSpan now, ClientSettings settings) => now - BeganAt < settings.SessionTimeout / 2;

    /// <summary>A node still works on the attempt, so the timeout begins anew.</summary>
    public void OnSlow(TimeSpan now, ClientSettings settings)
    {
        _newsDueAt = now + (settings.FailoverAfter / 2);
        if (CanWait(now, settings)) Deadline = now + settings.RequestTimeout;
        Session?.OnSlow(Sequence);
    }

    /// <summary>
    /// A node rejected the attempt. A message arrives at most once, so the attempt was not and will not be applied.
    /// </summary>
    public void OnRefused() => _open--;

    /// <summary>The session has expired; the next attempt uses the next session.</summary>
    public void LeaveSession() => (Session, Sequence) = (null, 0);

    /// <summary>Ends the current attempt; the request itself goes on.</summary>
    public void TakeBack() => SentAt = null;

    public CommandOrigin? Origin() =>
        Key is { } key ? new KeyedCommand(key)
        : Session is { } session ? new SessionCommand(session.Id, Sequence, session.Acknowledged)
        : null;

    public void Succeed(ClientReply reply)
    {
        if (_reply.TrySetResult(reply)) OnEnded?.Invoke();
    }

    public void Fail(RaftClientException exception)
    {
        if (_reply.TrySetException(exception)) OnEnded?.Invoke();
    }

    public void OnClientStopped() => GiveUp("The client was stopped", isClientStopped: true);

    /// <summary>
    /// Fails the request. The outcome of a command that a node may have accepted is unknown, and one with a key may have been
    /// applied for another request.
    /// </summary>
    public void GiveUp(string why, bool isClientStopped = false)
    {
        var effect = Key is null ? "nothing was done" : "this attempt changed nothing";
        if (Kind == RequestKind.Command && MayBeDone)
            Fail(new OutcomeUnknownException($"{why}; the command may or may not have been applied, now or later."));
        else
            Fail(new RaftUnavailableException($"{why}; {effect}.") { IsClientStopped = isClientStopped });
    }
}
