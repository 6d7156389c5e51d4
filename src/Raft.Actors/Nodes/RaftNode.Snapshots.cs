using Akka.Event;
using Raft.Actors.Events;
using Raft.Actors.Membership;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Actors.Storage;

namespace Raft.Actors.Nodes;

/// <summary>
/// Each node takes snapshots of its own state and drops the entries that they replace (Raft §7, dissertation §5.1). The state
/// machine writes a snapshot while the node continues. The snapshot's parts are appended to the journal between the log's writes,
/// then the entries that the snapshot keeps, and one event with all other persistent state completes it. The events before the
/// first part are deleted only when that event is on disk.
/// </summary>
internal sealed partial class RaftNode
{
    /// <summary>The state machine wrote a part of a snapshot.</summary>
    private void OnSnapshotPart(SnapshotPart part)
    {
        LogPoint? moved = DueRecovery is { } recovery ? NewHistory.StartOf(_log.Last, _term, recovery.Cluster) : null;
        if (part.IsFirst && _snapshots.OnCaptured(moved?.Index ?? part.Index))
            _snapshots.Save(moved ?? _log.PointAt(part.Index), part.Capture);
        if (_snapshots.Saving is { } saving && saving.Capture == part.Capture)
        {
            saving.Add(part.Bytes, part.IsLast);
            AskForParts(saving);
        }
        else
        {
            _machine.ContinueSnapshot(part.Capture, isWanted: false);
        }
    }

    /// <summary>The state machine writes as many bytes ahead as one write of the log may have.</summary>
    private void AskForParts(SnapshotSaving saving)
    {
        if (saving.TryAsk((long)MaxAppendsPerWrite * _settings.MaxAppendBytes))
            _machine.ContinueSnapshot(saving.Capture, isWanted: true);
    }

    /// <summary>
    /// Every second write of the log includes a part of the snapshot, and as many bytes of it as both have of the log, so that
    /// neither delays the other for long and the log does not grow faster than the snapshot.
    /// </summary>
    void IJournalOwner.AppendSnapshotParts(long bytes)
    {
        if (_snapshots.Saving is not { HasPart: true } saving || saving.Share(bytes) is not { } share) return;
        if (!saving.HasBegun) Begin(saving);
        var before = saving.Passed;
        do _journal.Append(saving.NextPart(_settings.SnapshotChunkBytes, _settings.MaxAppendEntries));
        while (saving.HasPart && saving.Passed - before < share);
        AskForParts(saving);
        if (saving.IsDrained) _journal.WhenDurable(() => OnPartsSaved(saving));
    }

    /// <summary>
    /// The events before the first part will be deleted, so the entries that they contain are written again, as far as they are
    /// kept. Later entries stay in their own events, which keeps the snapshot's events small however long it takes (hazard 30).
    /// </summary>
    private void Begin(SnapshotSaving saving)
    {
        if (DueRecovery is not null)
        {
            saving.Begin(LastSequenceNr, saving.Last, kept: []);
            return;
        }

        var start = LogIndex.Max(_log.Start.Index, FirstKept(saving.Last.Index));
        saving.Begin(LastSequenceNr, _log.PointAt(start), _log.Range(start.Next(), _log.LastIndex));
    }

    /// <summary>
    /// The first entry to keep. Entries that followers may lack are kept, and entries after a snapshot that is being sent to a
    /// follower, which needs them next. The reserve of a full disk has no room for the former.
    /// </summary>
    private LogIndex FirstKept(LogIndex last)
    {
        var entries = _settings.IsOnReserve() ? 0 : _settings.SnapshotKeepEntries;
        var before = _log.BeforeTail(last, entries, _settings.SnapshotKeepBytes);
        return _current.OutgoingSnapshot() is { } outgoing ? LogIndex.Min(before, outgoing.Last.Index) : before;
    }

    /// <summary>
    /// Removes entries from memory that are on disk and applied (<c>raft.log-cache-bytes</c>). A snapshot that begins, and one
    /// that is being sent, need those after it.
    /// </summary>
    private void ForgetEntries()
    {
        if (_snapshots.IsTaking) return;
        var last = LogIndex.Min(_machine.LastApplied, _journal.DurableIndex);
        if (_current.OutgoingSnapshot() is { } outgoing && outgoing.Last.Index >= _log.InMemoryAfter.Index)
            last = LogIndex.Min(last, outgoing.Last.Index);
        _log.Forget(_settings.LogCacheBytes, last);
    }

    /// <summary>All parts are on disk: the snapshot replaces entries from here on.</summary>
    private void OnPartsSaved(SnapshotSaving saving)
    {
        if (_snapshots.Saving != saving) return;
        if (DueRecovery is { } recovery)
        {
            BeginNewLog(recovery, saving);
            return;
        }

        _log.Compact(saving.Start);
        _members.History.Compact(saving.Start.Index);
        Complete(Signed(_snapshots.OnPartsSaved(saving.Last)), saving.ReplacedTo, saving.Kept, saving.Began);
    }

    /// <summary>Writes the event without which the parts of a snapshot have no meaning.</summary>
    private void Complete(StoredSnapshot snapshot, long replacedTo, int? kept, TimeSpan? began)
    {
        _journal.Append(new SnapshotSaved(
            Formed(),
            _members.Self.Journal == 0 ? null : _members.Self,
            _term,
            _votedFor,
            snapshot.Last,
            snapshot.Length,
            _log.Start,
            Entries: [])
        {
            Kept = kept,
            Signature = snapshot.Signature,
            Head = _witness?.Newest,
            Hash = snapshot.Parts.Hash,
            Incarnations = _members.History.Start.Incarnations,
            AwaitsReadmission = _members.AwaitsReadmissionInJournal,
        });
        _journal.WhenDurable(() => OnSnapshotSaved(snapshot, replacedTo, began));
    }

    private void OnSnapshotSaved(StoredSnapshot snapshot, long replacedTo, TimeSpan? began)
    {
        _snapshots.OnSaved(snapshot, began);
        _replacedTo = replacedTo;
        DeleteReplaced();
        Log.Debug("{0} has a snapshot of entry {1} with {2} bytes", Id, snapshot.Last.Index, snapshot.Length);
        _snapshots.AnswerRequesters();
    }

    /// <summary>
    /// Deletes the events that the newest snapshot replaces, except an older snapshot that is still being read for a follower,
    /// the state machine or a backup.
    /// </summary>
    private void DeleteReplaced()
    {
        _snapshots.IsPostponed = _current.OutgoingSnapshot()?.Last.Index < _log.InMemoryAfter.Index;
        var to = _replacedTo;
        if (_current.OutgoingSnapshot() is { } outgoing) to = Math.Min(to, outgoing.Parts.Before);
        to = Math.Min(to, _machine.NeedsEventsAfter);
        if (_snapshots.Backups.Oldest(Now) is { } copied) to = Math.Min(to, copied.Parts.Before);
        _journal.DeleteTo(to);
    }
}
