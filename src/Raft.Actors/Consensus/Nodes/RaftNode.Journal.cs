using Akka.Actor;
using Akka.Event;
using Akka.Persistence;
using Raft.Actors.Events;
using Raft.Actors.Storage;

namespace Raft.Actors.Nodes;

/// <summary>The node's part in its <see cref="DurableJournal"/>.</summary>
internal sealed partial class RaftNode : IJournalOwner
{
    /// <inheritdoc/>
    TimeSpan IJournalOwner.Now => Now;

    /// <inheritdoc/>
    bool IJournalOwner.IsReadOnly => _settings.WhyReadOnly() is not null;

    /// <inheritdoc/>
    void IJournalOwner.StartTimer(JournalDeadline deadline, TimeSpan timeout) =>
        Timers.StartSingleTimer(nameof(JournalDeadline), deadline, timeout);

    /// <inheritdoc/>
    void IJournalOwner.PauseDeletions(TimeSpan pause) =>
        Timers.StartSingleTimer(DeletionDue.Instance, DeletionDue.Instance, pause);

    /// <inheritdoc/>
    void IJournalOwner.AppendBatch() => _state.Current.AppendBatch();

    /// <inheritdoc/>
    void IJournalOwner.AppendSnapshotParts(long bytes) => _handlers.Compaction.AppendSnapshotParts(bytes);

    /// <inheritdoc/>
    void IJournalOwner.ReplayMessages(long fromSequenceNr, long toSequenceNr) =>
        Journal.Tell(new ReplayMessages(fromSequenceNr, toSequenceNr, toSequenceNr - fromSequenceNr + 1, PersistenceId, Self));

    /// <inheritdoc/>
    void IJournalOwner.OnWriteBegins(IReadOnlyList<RaftEvent> events)
    {
        _context.Telemetry.WriteBegins(events);
        _handlers.Snapshots.OnWriteBegins(events, LastSequenceNr + 1);
    }

    /// <inheritdoc/>
    void IJournalOwner.OnWriteEnds(bool isFirst)
    {
        if (isFirst) Context.Parent.Tell(JournalAnswers.Instance);
        if (isFirst) _machine.Store.OnWritten();
        _context.Telemetry.WriteEnds();
    }

    private bool FromJournal(object message)
    {
        switch (message)
        {
            case JournalDeadline deadline: _journal.OnDeadline(deadline); return true;
            case ReplayedMessage replayed: OnReplayed(replayed.Persistent); return true;
            case RecoverySuccess: OnReplayEnded(); return true;
            case ReplayMessagesFailure failure: OnReplayFailed(failure.Cause); return true;
            case DeletionDue: _journal.OnDeletionDue(); return true;
            case DeleteMessagesSuccess deleted: _journal.OnDeleted(deleted.ToSequenceNr); return true;
            case DeleteMessagesFailure failure: OnDeleteFailed(failure.Cause); return true;
            default: return false;
        }
    }

    private void OnReplayed(IPersistentRepresentation stored) => OnRead(() =>
        _journal.OnReplayed(
            stored.Payload as RaftEvent
                ?? throw new DamagedJournalException(stored.SequenceNr, $"it is a {stored.Payload.GetType().Name}"),
            stored.SequenceNr));

    private void OnReplayEnded() => OnRead(_journal.OnReplayEnded);

    /// <summary>Handles what was read back. A node whose journal is damaged halts, whenever it notices that.</summary>
    private void OnRead(Action handle)
    {
        try
        {
            handle();
        }
        catch (DamagedJournalException e)
        {
            throw Damaged(e.SequenceNr, e.Message);
        }
    }

    private void OnReplayFailed(Exception cause)
    {
        Log.Error(cause, "{Node} could not read events back from its journal. It stops and recovers from its journal.", Id);
        Context.Stop(Self);
    }

    private void OnDeleteFailed(Exception cause)
    {
        Log.Warning(
            cause, "{0} could not delete the events that its snapshot replaces. It will try again after the next snapshot.", Id);
        _journal.OnDeleteFailed();
    }

    /// <inheritdoc/>
    protected override void OnPersistFailure(Exception cause, object @event, long sequenceNr)
    {
        Log.Error(cause, "{Node} could not write event {Event}. It stops and recovers from its journal.", Id, sequenceNr);
        Context.Parent.Tell(new JournalFailed(cause));
    }

    /// <summary>Akka.Persistence would only log a rejection and continue without the event.</summary>
    protected override void OnPersistRejected(Exception cause, object @event, long sequenceNr)
    {
        OnPersistFailure(cause, @event, sequenceNr);
        Context.Stop(Self);
    }
}
