using Akka.Actor;
using Raft.Actors.Protocol;
using Raft.Actors.Sessions;
using Raft.Actors.Telemetry;

namespace Raft.Actors.StateMachines;

/// <summary>Applies the next entries in order.</summary>
/// <param name="Entries">Committed entries.</param>
/// <param name="Waiting">The clients that wait for some of them, ordered by index.</param>
internal sealed record ApplyCommitted(IReadOnlyList<LogEntry> Entries, IReadOnlyList<WaitingClient> Waiting)
{
    /// <summary>When they were committed here; null if nothing measures.</summary>
    public TimeSpan? CommittedAt { get; init; }

    /// <summary>Whether the state is known to be wrong, so that watches must not get its changes.</summary>
    public bool HasDiverged { get; init; }

    /// <summary>Returns the part that follows an index; null if none does.</summary>
    public ApplyCommitted? After(LogIndex index) => Entries[^1].Index <= index ? null : this with
    {
        Entries = [.. Entries.SkipWhile(entry => entry.Index <= index)],
        Waiting = [.. Waiting.SkipWhile(client => client.Index <= index)],
    };
}

/// <summary>Answers queries from the state when the message arrives.</summary>
/// <param name="Client">The client.</param>
/// <param name="Queries">The queries.</param>
/// <param name="HasDiverged">Whether the state is known to be wrong, so that the client has to ask another node.</param>
internal sealed record AnswerQueries(IActorRef Client, IReadOnlyList<Query> Queries, bool HasDiverged = false)
{
    /// <summary>The term in which a majority confirmed this leader after the queries arrived; null if none did.</summary>
    public Term? ConfirmedIn { get; init; }

    /// <inheritdoc cref="IPendingQuery.IsLinearizable"/>
    public bool IsLinearizable { get; init; }

    /// <summary>The cluster of the node.</summary>
    public ClusterId Cluster { get; init; }
}

/// <summary>Queries were answered.</summary>
/// <param name="Count">How many.</param>
internal sealed record QueriesAnswered(int Count);

/// <summary>Makes the state that of a much later entry, as if a snapshot of it were restored there.</summary>
internal sealed record RenumberState(LogPoint Last);

/// <summary>Writes a snapshot of the state, in place of one that is being written.</summary>
internal sealed record WriteSnapshot
{
    public static readonly WriteSnapshot Instance = new();

    /// <summary>Whether the journal needs all of the state, so that a checkpoint won't do.</summary>
    public bool IsWhole { get; init; }
}

/// <summary>The next part of a snapshot. <see cref="ContinueSnapshot"/> answers it, unless it is the last one.</summary>
/// <param name="Capture">The number of the capture.</param>
/// <param name="Index">Last index applied when the state was captured.</param>
/// <param name="Bytes">The part.</param>
/// <param name="IsFirst">Whether it is the first part.</param>
/// <param name="IsLast">Whether it completes the snapshot.</param>
internal sealed record SnapshotPart(long Capture, LogIndex Index, ReadOnlyMemory<byte> Bytes, bool IsFirst, bool IsLast)
{
    /// <summary>In the only part of a checkpoint: the state store that has the state. Otherwise 0.</summary>
    public long Store { get; init; }
}

/// <summary>Writes the next part of a snapshot, or drops the snapshot.</summary>
/// <param name="Capture">The number of the capture; has no effect if it has ended.</param>
/// <param name="IsWanted">Whether the snapshot is still wanted.</param>
internal sealed record ContinueSnapshot(long Capture, bool IsWanted);

/// <summary>The state machine failed to write a snapshot.</summary>
/// <param name="Reason">The exception's message.</param>
internal sealed record SnapshotFailed(string Reason);

/// <summary>
/// Replaces the state by a snapshot, of which this is the next part. <see cref="PartRestored"/> answers it, or
/// <see cref="EntriesApplied"/> if it is the last one.
/// </summary>
/// <param name="Index">Last index that the snapshot replaces.</param>
/// <param name="Bytes">The part.</param>
/// <param name="IsFirst">Whether it is the first part.</param>
/// <param name="IsLast">Whether it completes the snapshot.</param>
internal sealed record RestorePart(LogIndex Index, ReadOnlyMemory<byte> Bytes, bool IsFirst, bool IsLast)
{
    /// <summary>What the state store needs to know of the snapshot.</summary>
    public RestoreTarget Target { get; init; }
}

/// <summary>A snapshot that is restored into a state store.</summary>
/// <param name="Last">The last entry that it replaces.</param>
/// <param name="Length">Its size in bytes.</param>
/// <param name="Store">The id of that store.</param>
internal readonly record struct RestoreTarget(LogPoint Last, long Length, long Store)
{
    /// <summary>The cluster whose snapshot it is.</summary>
    public ClusterId Cluster { get; init; }

    /// <summary>
    /// Whether it arrives from another node and is not in the journal. Then it must reach the store, and counts only once the
    /// journal names that. <see cref="StoreCommitted"/> answers its last part.
    /// </summary>
    public bool IsArriving { get; init; }
}

/// <summary>The state machine has read a part of a snapshot.</summary>
/// <param name="Store">The <see cref="RestoreTarget.Store"/> of that snapshot.</param>
internal sealed record PartRestored(long Store);

/// <summary>Asks for <see cref="EntriesApplied"/>.</summary>
internal sealed record ReportProgress
{
    public static readonly ReportProgress Instance = new();
}

/// <summary>
/// Asks how much commands would add to a state that is short of space. The node gets them again, with the client as their sender.
/// </summary>
internal sealed record WeighCommands(IActorRef Client, IReadOnlyList<Proposal> Proposals);

/// <summary>Commands of this size were weighed.</summary>
internal sealed record CommandsWeighed(long Bytes);

/// <summary>All entries up to an index are applied.</summary>
/// <param name="LastApplied">Last index applied.</param>
/// <param name="StateBytes">The size of the state; 0 if the state machine does not know it.</param>
/// <param name="HasTimers">Whether effects wait for a later log time.</param>
internal sealed record EntriesApplied(LogIndex LastApplied, long StateBytes = 0, bool HasTimers = false)
{
    /// <summary>The highest version with which an applied command was marked; 0 if none was.</summary>
    public int Version { get; init; }

    /// <inheritdoc cref="KeyUse"/>
    public KeyUse Keys { get; init; }

    /// <summary>Whether the state machine takes no entries until its store has caught up. Then it reports again.</summary>
    public bool IsFull { get; init; }
}

/// <summary>A client that waits for an entry.</summary>
/// <param name="Index">The entry's index.</param>
/// <param name="Client">The client.</param>
/// <param name="RequestId">The client's request.</param>
/// <param name="Bytes">Size of the command in bytes.</param>
internal readonly record struct WaitingClient(LogIndex Index, IActorRef Client, long RequestId, int Bytes)
{
    /// <summary>What is measured of the command.</summary>
    public AcceptedCommand Accepted { get; init; }

    /// <inheritdoc cref="Proposal.Memory"/>
    public AnswerMemory? Memory { get; init; }
}
