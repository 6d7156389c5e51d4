using Raft.Actors.Effects;
using Raft.Actors.Protocol;

namespace Raft.Actors.Sessions;

/// <summary>
/// What a snapshot has besides the state of the user's state machine: the sessions and idempotency keys of the group, ordered by
/// their last use, in which order they are dropped, and its effects.
/// </summary>
/// <param name="Now">The current log time.</param>
/// <param name="Limits">The current limits.</param>
/// <param name="Sessions">The open sessions.</param>
/// <param name="Keys">The idempotency keys.</param>
internal sealed record SessionsState(
    TimeSpan Now, SessionLimits Limits, IReadOnlyList<SessionState> Sessions, IReadOnlyList<KeyState> Keys)
{
    /// <summary>The effects that are not known to be delivered.</summary>
    public IReadOnlyList<Effect> Effects { get; init; } = [];

    /// <summary>Whether the snapshot has more of them.</summary>
    public bool HasMore { get; init; }

    /// <summary>The hashes that replicas compare; null in later parts, and in a snapshot of an earlier release.</summary>
    public HashesState? Hashes { get; init; }

    /// <summary>Null in later parts, for a state machine on bytes, and in a snapshot of release 0.5 or earlier.</summary>
    public TypeRecord? Types { get; init; }
}

/// <summary>What a typed state machine needs to read a snapshot, and the commands after it, as they were written.</summary>
/// <param name="CheckedTerm">The newest term whose leader has appended only commands that it could read; 0 for none.</param>
/// <param name="CommandCodes">What the codes in the commands of that term stand for.</param>
/// <param name="StateCodes">The same for the snapshot.</param>
internal sealed record TypeRecord(Term CheckedTerm, ReadOnlyMemory<byte> CommandCodes, ReadOnlyMemory<byte> StateCodes);

/// <summary>The hashes of a replica.</summary>
/// <param name="Fingerprint">The hashes after the snapshot's last entry.</param>
/// <param name="Skipped">The last commands that were skipped.</param>
/// <param name="IsDisputed">Whether the replica refused commands and queries, because none could be trusted.</param>
internal sealed record HashesState(Fingerprint Fingerprint, IReadOnlyList<LogIndex> Skipped, bool IsDisputed);

/// <summary>An open session.</summary>
/// <param name="Id">The session.</param>
/// <param name="UsedAt">The log time of its last use.</param>
/// <param name="Acknowledged">Replies up to this sequence are dropped.</param>
/// <param name="Replies">The other replies, ordered by sequence.</param>
internal sealed record SessionState(
    SessionId Id, TimeSpan UsedAt, long Acknowledged, IReadOnlyList<KeyValuePair<long, StoredReply>> Replies);

/// <summary>An idempotency key.</summary>
/// <param name="Key">The key.</param>
/// <param name="UsedAt">The log time of its use.</param>
/// <param name="Command">The hash of the command that used it, and of its owner if it has one.</param>
/// <param name="Reply">The reply to that command.</param>
internal sealed record KeyState(IdempotencyKey Key, TimeSpan UsedAt, Digest Command, StoredReply Reply)
{
    /// <summary>Whether it lasts for its <see cref="IdempotencyKey.OwnLifetime"/>.</summary>
    public bool IsBrief { get; init; }
}
