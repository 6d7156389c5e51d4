using Raft.Actors.Protocol;
using Raft.Actors.Sessions;
using Raft.Actors.StateMachines;
using Raft.Actors.Tables;

namespace Raft.Actors.GroupStates;

/// <summary>
/// The idempotency keys of a group, and when they are forgotten (docs/design/sessions.md). Until the log gives them a lifetime,
/// they share the limits of sessions, as in release 0.5. Pure.
/// </summary>
internal sealed class KeyTable(StateTables tables)
{
    /// <summary>An entry removes at most so many expired keys of each table, so that no batch of commands takes long.</summary>
    public const int RemovedByEntry = 16;

    /// <summary>A no-op removes more. The leader appends those while expired keys are left.</summary>
    public const int RemovedByNoOp = 1024;

    private readonly KeyRows _lasting = new(tables, areBrief: false);
    private readonly KeyRows _brief = new(tables, areBrief: true);

    public long Count => _lasting.Count + _brief.Count;

    /// <summary>The size of the results, apart from those of brief keys.</summary>
    public long ResultBytes => _lasting.ResultBytes;

    public KeyUse UseAt(TimeSpan now, SessionLimits limits)
    {
        if (limits.KeyLifetime is not { } lifetime) return new(Count, Lifetime: null, Bytes: 0, ExpireIn: null);
        var (lasting, brief) = (_lasting.FirstTime + lifetime, _brief.FirstTime);
        return new(Count, lifetime, _lasting.Bytes + _brief.Bytes, (lasting is null || brief < lasting ? brief : lasting) - now);
    }

    /// <summary>Returns the reply to a command whose key is in use; null if the key is new.</summary>
    /// <param name="origin">The key, and its caller if the command is not in the log.</param>
    /// <param name="command">Stands for the bytes of the command.</param>
    /// <param name="limits">The current limits.</param>
    public ClientReply? ReplyTo(KeyedCommand origin, Digest command, SessionLimits limits)
    {
        if ((_lasting.Find(origin.Key) ?? _brief.Find(origin.Key)) is not { } first) return null;

        // A node of release 0.5 passes on no caller, and its requests are repeated at upgraded nodes when it stops.
        var isSame = first.Command == origin.DigestOf(command) || (limits.KeyLifetime is null && first.Command == command);
        return isSame ? first.Reply.Reply : new RequestRefused(
            RequestId: 0,
            $"The idempotency key '{origin.Key}' was used for another command, for this one in another form, or by another "
            + "caller; use a new key only for a new request.")
        { Code = RefusalCodes.KeyIsUsed };
    }

    /// <summary>Whether a new key is likely to find room at a log time, after so many others.</summary>
    public bool HasRoom(int others, TimeSpan time, SessionLimits limits) =>
        limits.KeyLifetime is not null || Count + others < limits.MaxSessions || _lasting.FirstTime <= time - limits.Retention;

    /// <summary>
    /// Without a lifetime, displaces the oldest keys until at most so many are left. The client of a key that is younger than
    /// the retention may still send its command again, which would then be applied twice.
    /// </summary>
    /// <returns>False if more are left.</returns>
    public bool TrimTo(int max, TimeSpan now, SessionLimits limits)
    {
        if (limits.KeyLifetime is not null) return true;
        _lasting.RemoveUntil(now - limits.Retention, most: Count - max);
        return Count <= max;
    }

    /// <summary>Whether a key that was used by one log time may not have expired at another.</summary>
    public bool KeepsFrom(TimeSpan time, TimeSpan now, SessionLimits limits) =>
        (_lasting.FirstTime <= time && now - time < limits.KeyTimeout)
        || (_brief.Count > 0 && now - time < IdempotencyKey.MaxOwnLifetime);

    public void Add(KeyState key) => (key.IsBrief ? _brief : _lasting).Add(key);

    /// <summary>Removes expired keys before an entry is applied.</summary>
    public void Expire(EntryKind kind, TimeSpan now, SessionLimits limits)
    {
        var most = limits.KeyLifetime is null ? long.MaxValue : kind == EntryKind.NoOp ? RemovedByNoOp : RemovedByEntry;
        _lasting.RemoveUntil(now - limits.KeyTimeout, most);
        _brief.RemoveUntil(now, most);
    }

    /// <inheritdoc cref="KeyRows.DropResults"/>
    public void DropResults(long maxBytes) => _lasting.DropResults(maxBytes);

    /// <summary>Captures the keys that are not brief.</summary>
    public IStateCapture Capture() => _lasting.Capture();

    public IStateCapture CaptureBrief() => _brief.Capture();

    /// <inheritdoc cref="KeyRows.Clear"/>
    public void Clear()
    {
        _lasting.Clear();
        _brief.Clear();
    }

    /// <inheritdoc cref="KeyRows.Summarize"/>
    public void Summarize(Totals totals)
    {
        _lasting.Summarize(totals);
        _brief.Summarize(totals);
    }

    /// <inheritdoc cref="KeyRows.Resume"/>
    public void Resume(Totals totals)
    {
        _lasting.Resume(totals);
        _brief.Resume(totals);
    }
}
