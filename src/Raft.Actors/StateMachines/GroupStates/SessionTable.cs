using Raft.Actors.Protocol;
using Raft.Actors.Sessions;
using Raft.Actors.StateMachines;
using Raft.Actors.Tables;

namespace Raft.Actors.GroupStates;

/// <summary>
/// Applies a command that is sent again only once (dissertation §6.3). It is part of the replicated state: it depends only on the
/// entries, so it is the same on all nodes and can be recovered from a snapshot and the log. Pure.
/// </summary>
internal sealed class SessionTable
{
    /// <summary>The reply to a void decision. Clients of all releases then send the command again, and tell no caller.</summary>
    private static readonly NotLeader Again = new(RequestId: 0);

    private static readonly UsedFormat<SessionId, Session> SessionRows = new(
        OwnTables.Sessions,
        static id => RowKey.Of(id.Value),
        static used => SnapshotRecords.ToArray(SnapshotFormat.RowOf(used.Value.State(used.Key, used.UsedAt))),
        static row => Use(SnapshotFormat.SessionIn(row)));

    private readonly Func<LogEntry, ReadOnlyMemory<byte>> _apply;
    private readonly RecentlyUsed<SessionId, Session> _sessions;
    private readonly KeyTable _keys;
    private SessionLimits _limits = SessionLimits.Default;
    private long _sessionBytes;
    private TimeSpan _now;

    /// <param name="apply">Makes the state machine apply a command.</param>
    /// <param name="tables">The tables of the group; null for some that never get a store.</param>
    public SessionTable(Func<LogEntry, ReadOnlyMemory<byte>> apply, StateTables? tables = null)
    {
        (_apply, tables) = (apply, tables ?? new StateTables());
        _sessions = new(tables, SessionRows, session => _sessionBytes -= session.Bytes);
        _keys = new KeyTable(tables);
    }

    /// <summary>
    /// Returns whether a command is skipped instead of applied. Its session or key remembers that, because the log may also
    /// contain its client's repetitions.
    /// </summary>
    public Func<LogEntry, bool> Skips { get; init; } = static _ => false;

    /// <summary>Returns whether the command that was just applied was a void decision, of which nothing is remembered.</summary>
    public Func<bool> WasVoid { get; init; } = static () => false;

    /// <summary>The log time of the newest entry.</summary>
    public TimeSpan Now => _now;

    /// <summary>The number of open sessions.</summary>
    public int Sessions => _sessions.Count;

    /// <summary>The number of stored idempotency keys.</summary>
    public long Keys => _keys.Count;

    /// <inheritdoc cref="Raft.Actors.Sessions.KeyUse"/>
    public KeyUse KeyUse => _keys.UseAt(_now, _limits);

    /// <summary>Size of the stored results that may be dropped, in bytes. Keys with a lifetime keep theirs.</summary>
    public long ResultBytes => _sessionBytes + (_limits.KeyLifetime is null ? _keys.ResultBytes : 0);

    /// <summary>Applies the next committed entry.</summary>
    /// <returns>The reply to the waiting client, with request id 0; null for an entry that no client waits for.</returns>
    public ClientReply? Apply(LogEntry entry)
    {
        Expire(entry);
        if (entry.Kind == EntryKind.KeyLifetime) _limits = _limits.WithKeyLifetime(entry.Command.Span);
        var reply = entry.Kind switch
        {
            EntryKind.OpenSession or EntryKind.OpenSaltedSession => Open(entry),
            EntryKind.Command => entry.Origin switch
            {
                SessionCommand origin => Apply(entry, origin),
                KeyedCommand origin => Apply(entry, origin),
                _ => ApplyOnce(entry)?.Reply ?? Again,
            },
            EntryKind.EffectsDelivered => new CommandApplied(RequestId: 0, entry.Index, entry.Term, Result: default),
            _ => null,
        };
        DropResults();
        return reply;
    }

    /// <summary>Returns the first answer to a command, or its refusal if it was not applied. Changes nothing.</summary>
    public ClientReply Answer(RefusedCommand refused)
    {
        var first = refused.Origin switch
        {
            SessionCommand origin when _sessions.TryGet(origin.Session, out var session) => session.ReplyTo(origin.Sequence),
            KeyedCommand origin => _keys.ReplyTo(origin, refused.Command, _limits),
            _ => null,
        };
        return first is null ? refused.Refusal : first with { RequestId = refused.RequestId };
    }

    /// <summary>Returns the reply that a command would get without being applied; null if it is new. Changes nothing.</summary>
    /// <param name="origin">Identifies the command.</param>
    /// <param name="command">Stands for the bytes of a command with a key.</param>
    public ClientReply? Foresee(CommandOrigin origin, Digest command)
    {
        if (origin is not SessionCommand sent) return _keys.ReplyTo((KeyedCommand)origin, command, _limits);
        if (!_sessions.TryGet(sent.Session, out var session)) return new SessionExpired(RequestId: 0);
        return session.ReplyTo(sent.Sequence) ?? (sent.Sequence <= session.Acknowledged ? NoLongerStored(sent) : null);
    }

    /// <summary>Whether a new key is likely to find room at this log time, after so many others.</summary>
    public bool HasRoomForKey(int others, TimeSpan time) => _keys.HasRoom(others, time, _limits);

    /// <summary>Whether a key that was used by one log time may not have expired at another.</summary>
    public bool KeepsKeysFrom(TimeSpan time, TimeSpan now) => _keys.KeepsFrom(time, now, _limits);

    /// <summary>What a snapshot has of the table besides its rows.</summary>
    public SessionsState Head() => new(_now, _limits, [], []);

    /// <summary>Captures the rows for a snapshot.</summary>
    public IStateCapture Capture() => new JoinedCapture(_sessions.Capture(), _keys.Capture());

    /// <summary>Captures the rows that follow the effects in a snapshot.</summary>
    public IStateCapture CaptureBriefKeys() => _keys.CaptureBrief();

    /// <summary>Prepares a commit.</summary>
    public void Summarize(Totals totals)
    {
        _sessions.Summarize(totals);
        _keys.Summarize(totals);
        totals["result bytes"] = _sessionBytes + _keys.ResultBytes;
    }

    /// <summary>Continues with the rows of a store.</summary>
    public void Resume(Totals totals)
    {
        _sessions.Resume(totals);
        _keys.Resume(totals);
        _sessionBytes = totals["result bytes"] - _keys.ResultBytes;
    }

    /// <summary>Replaces the table's state by that of a snapshot.</summary>
    /// <param name="state">The next sessions and keys of the snapshot.</param>
    /// <param name="isFirst">Whether they are the first ones.</param>
    public void Restore(SessionsState state, bool isFirst)
    {
        (_now, _limits) = (state.Now, state.Limits);
        if (isFirst)
        {
            _sessions.Clear();
            _keys.Clear();
            _sessionBytes = 0;
        }

        foreach (var session in state.Sessions) _sessions.Add(session.Id, new Session(session), session.UsedAt);
        foreach (var key in state.Keys) _keys.Add(key);
        _sessionBytes += state.Sessions.Sum(session => session.Replies.Sum(reply => (long)reply.Value.Bytes));
    }

    /// <summary>
    /// Keeps the stored results within their limit: drops results down to half of it, so that this happens rarely. First go those
    /// of the sessions that were not used for the longest time, then those of the oldest keys. That the commands were applied is
    /// still known.
    /// </summary>
    private void DropResults()
    {
        if (ResultBytes <= _limits.MaxResultBytes) return;
        var target = _limits.MaxResultBytes / 2;
        _sessions.Change(() => ResultBytes > target, session =>
        {
            var before = session.Bytes;
            session.DropResults(ResultBytes - target);
            _sessionBytes -= before - session.Bytes;
            return before > 0;
        });
        if (_limits.KeyLifetime is null) _keys.DropResults(target - _sessionBytes);
    }

    /// <summary>Drops the sessions and keys that were unused for their timeout, in log time.</summary>
    private void Expire(LogEntry entry)
    {
        if (entry.Time > _now) _now = entry.Time;
        _sessions.RemoveUntil(_now - _limits.Timeout);
        _keys.Expire(entry.Kind, _now, _limits);
    }

    /// <summary>
    /// The number of a session without a salt can be that of an open session with one. Then the client opens another session.
    /// </summary>
    private ClientReply Open(LogEntry entry)
    {
        var (id, limits) = SessionOpening.Of(entry);
        if (limits is not null) _limits = limits with { KeyLifetime = _limits.KeyLifetime };
        Expire(entry);
        var isTaken = _sessions.TryGet(id, out _);
        if (!isTaken) _sessions.Add(id, new Session(), _now);
        _sessions.TrimTo(_limits.MaxSessions);
        _keys.TrimTo(_limits.MaxSessions, _now, _limits);
        return isTaken ? new SessionExpired(RequestId: 0) : new SessionOpened(RequestId: 0, id);
    }

    private static Used<SessionId, Session> Use(SessionState state) => new(state.Id, new Session(state), state.UsedAt);

    private static RequestRefused NoLongerStored(SessionCommand origin) => new(
        RequestId: 0,
        $"The reply to command {origin.Sequence} of session {origin.Session} is no longer stored: its client acknowledged it.");

    /// <returns>Null for a void decision.</returns>
    private StoredReply? ApplyOnce(LogEntry entry)
    {
        var isSkipped = Skips(entry);
        var applied = new CommandApplied(RequestId: 0, entry.Index, entry.Term, isSkipped ? default : _apply(entry));
        return WasVoid() ? null : new StoredReply(applied, IsDropped: isSkipped, isSkipped);
    }

    private ClientReply Apply(LogEntry entry, SessionCommand origin)
    {
        if (!_sessions.TryUse(origin.Session, _now, out var session)) return new SessionExpired(RequestId: 0);
        var before = session.Bytes;
        session.Acknowledge(origin.Acknowledged);
        _sessionBytes -= before - session.Bytes;
        if (session.ReplyTo(origin.Sequence) is { } first) return first;
        if (origin.Sequence <= session.Acknowledged) return NoLongerStored(origin);
        if (session.Replies >= _limits.MaxReplies) return new Overloaded(RequestId: 0);

        if (ApplyOnce(entry) is not { } reply) return Again;
        session.Keep(origin.Sequence, reply);
        _sessionBytes += reply.Bytes;
        return reply.Reply;
    }

    private ClientReply Apply(LogEntry entry, KeyedCommand keyed)
    {
        var (key, command) = (keyed.Key, Digest.Of(entry.Command.Span));
        if (_keys.ReplyTo(keyed, command, _limits) is { } first) return first;
        if (!_keys.TrimTo(_limits.MaxSessions - 1, _now, _limits)) return new Overloaded(RequestId: 0);

        if (ApplyOnce(entry) is not { } reply) return Again;
        var isBrief = _limits.KeyLifetime is not null && key.OwnLifetime is not null;
        _keys.Add(new KeyState(key, _now, keyed.DigestOf(command), reply) { IsBrief = isBrief });
        return reply.Reply;
    }
}
