using Akka.Actor;
using Akka.Persistence;
using Raft.Actors.Events;
using Raft.Actors.Nodes;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;

namespace Raft.Actors.Catalog;

/// <summary>
/// Deletes the journal of a dropped group, which also contains its snapshots. Like the node's own deletions, it deletes in
/// batches with pauses, so that the writes of the other groups in the database don't wait for long. A journal may keep its last
/// event to remember its number, so the last one that is deleted is an event without data. The journal of a replica that has
/// moved away may be used again, so it keeps the start of a new incarnation.
/// </summary>
/// <param name="persistenceId">The name of the journal. The group's node must have stopped.</param>
/// <param name="ended">Completes when nothing is left, or fails.</param>
/// <param name="newStart">The event that remains; null for none.</param>
internal sealed class JournalDeletion(string persistenceId, TaskCompletionSource ended, JournalBegun? newStart = null)
    : JournalOnlyActor, IWithTimers
{
    /// <summary>Events deleted at once. Some may have a part of a snapshot and thus be large.</summary>
    private const int BatchSize = ReplacedEvents.BatchSize / 4;

    private long _first;
    private long _deletedTo;
    private bool _isLastWritten;

    /// <inheritdoc/>
    public override string PersistenceId => persistenceId;

    /// <summary>Reads only the first event that is left.</summary>
    public override Recovery Recovery => new(SnapshotSelectionCriteria.None, long.MaxValue, replayMax: 1);

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    /// <inheritdoc/>
    protected override void OnRecover(object message)
    {
        if (message is not RecoveryCompleted) _first = _first == 0 ? LastSequenceNr : _first;
        else if (_first == 0) End();
        else Self.Tell(new Next());
    }

    /// <inheritdoc/>
    protected override void OnCommand(object message)
    {
        switch (message)
        {
            case DeleteMessagesSuccess when _isLastWritten: End(); break;
            case DeleteMessagesSuccess when _deletedTo == LastSequenceNr - 1: DeleteLast(); break;
            case DeleteMessagesSuccess: Timers.StartSingleTimer(new Next(), new Next(), ReplacedEvents.Pause); break;
            case DeleteMessagesFailure failure: Fail(failure.Cause); break;
            case Next: DeleteFrom(Math.Max(_first, _deletedTo + 1)); break;
            default: Unhandled(message); break;
        }
    }

    /// <summary>The caller learns of every end that is too early.</summary>
    protected override void PostStop()
    {
        Fail(cause: null);
        base.PostStop();
    }

    private void DeleteFrom(long sequenceNr)
    {
        _deletedTo = Math.Min(sequenceNr + BatchSize - 1, LastSequenceNr - 1);
        if (_deletedTo < sequenceNr) DeleteLast();
        else DeleteMessages(_deletedTo);
    }

    /// <summary>This write comes last, because a full disk has no room for it before.</summary>
    private void DeleteLast() => Persist<RaftEvent>(newStart ?? (RaftEvent)new LogTruncated(new LogIndex(1)), _ =>
    {
        _isLastWritten = true;
        DeleteMessages(newStart is null ? LastSequenceNr : LastSequenceNr - 1);
    });

    /// <inheritdoc/>
    protected override void OnPersistRejected(Exception cause, object @event, long sequenceNr) => Fail(cause);

    private void End()
    {
        ended.TrySetResult();
        Context.Stop(Self);
    }

    private void Fail(Exception? cause)
    {
        if (ended.TrySetException(new InvalidOperationException($"The journal {PersistenceId} could not be deleted.", cause)))
            Context.Stop(Self);
    }

    private sealed record Next;
}
