namespace Raft.Actors.Protocol;

/// <summary>The purpose of a log entry.</summary>
public enum EntryKind
{
    /// <summary>
    /// Appended by a new leader at the start of its term, so that it can commit older entries (Raft §8); and to record the log
    /// time of an idle group in which timers wait.
    /// </summary>
    NoOp = 0,

    /// <summary>A command for the state machine.</summary>
    Command = 1,

    /// <summary>
    /// Opens a client's session (dissertation §6.3), which is named by the entry's index. The entry contains the session limits
    /// that all nodes apply from here on. A leader appends this kind only until all nodes that answer have said that they
    /// know <see cref="OpenSaltedSession"/>.
    /// </summary>
    OpenSession = 2,

    /// <summary>
    /// Readmits a member that lost its journal. The entry contains the member's name and the number of its new journal. From here
    /// on acknowledgements with an older journal don't count; once the entry is committed, those with the new journal do.
    /// </summary>
    Readmission = 3,

    /// <summary>Changes the members (§6). The entry contains all members from here on, committed or not.</summary>
    Configuration = 4,

    /// <summary>
    /// Opens a client's session, which is named by the entry's index and a random number in the entry. So a client can't use
    /// another client's session by mistake, even if all nodes were rolled back to an earlier state.
    /// </summary>
    OpenSaltedSession = 5,

    /// <summary>Removes effects that the leader has delivered. The entry contains their ids.</summary>
    EffectsDelivered = 6,

    /// <summary>
    /// Precedes the first command that earlier releases would apply differently. They reject this kind, so a node of such a
    /// release stays behind instead of diverging.
    /// </summary>
    Upgrade = 7,

    /// <summary>The same for version 2 of a state machine, as releases with version 1 accept <see cref="Upgrade"/>.</summary>
    SecondUpgrade = 8,

    /// <summary>
    /// Sets how long idempotency keys last. From the first such entry on, their number has no limit. Releases before 0.6 reject
    /// this kind.
    /// </summary>
    KeyLifetime = 9,
}

/// <summary>One entry of the replicated log (Raft §5.3). Index and term together identify it in the whole cluster.</summary>
/// <param name="Index">The entry's log index.</param>
/// <param name="Term">Term of the leader that created the entry.</param>
/// <param name="Kind">The purpose of the entry.</param>
/// <param name="Command">The bytes for the state machine. A no-op has some only at the start of a typed one's term.</param>
public sealed record LogEntry(LogIndex Index, Term Term, EntryKind Kind, ReadOnlyMemory<byte> Command)
{
    /// <summary>The most bytes that an encoded entry has besides its command and its origin.</summary>
    internal const int EncodedOverhead = 40;

    /// <summary>
    /// Log time: how long leaders have led since the group was formed, in whole milliseconds. It never decreases along the log
    /// and does not depend on wall clocks, because expiry must be the same on all nodes (dissertation §6.3).
    /// </summary>
    public TimeSpan Time { get; init; }

    /// <summary>Identifies the command when it is sent again; null if each attempt is a new command.</summary>
    public CommandOrigin? Origin { get; init; }

    /// <summary>Its place in the hash chain; null in a log that is not signed.</summary>
    internal ChainLink? Link { get; init; }

    /// <summary>What identifies it without its content.</summary>
    internal LogPoint Point => new(Index, Term, Time, Link?.Hash ?? default);

    /// <summary>Upper bound of the encoded size in bytes, by which batches are limited.</summary>
    internal int EncodedBytes => Command.Length + EncodedOverhead + (Origin?.EncodedBytes ?? 0);

    /// <summary>Whether both entries have the same index, term, kind, time, origin and bytes.</summary>
    public bool Equals(LogEntry? other) =>
        other is not null && Index == other.Index && Term == other.Term && Kind == other.Kind && Time == other.Time
        && Origin == other.Origin && Command.Span.SequenceEqual(other.Command.Span);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Index, Term, Kind, Command.Length);
}
