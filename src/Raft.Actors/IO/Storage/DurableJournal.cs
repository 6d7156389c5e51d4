using Raft.Actors.Events;
using Raft.Actors.Protocol;

namespace Raft.Actors.Storage;

/// <summary>
/// The only way to write to the journal. Memory changes at once; the journal follows, one write at a time, and the changes
/// made during a write become the next write (group commit).
/// <para>
/// Every message that promises something waits until all changes made before it are on disk: a vote, a request for votes in a
/// new term, an acknowledged append, and the leader's counting itself. A leader's AppendEntries (dissertation §10.2.1), and
/// answers that depend on nothing unwritten, don't wait.
/// </para>
/// </summary>
/// <param name="owner">The persistent actor; it makes all calls on its thread.</param>
/// <param name="limits">Limits and timeouts.</param>
internal sealed class DurableJournal(IJournalOwner owner, JournalLimits limits)
{
    /// <summary>
    /// The limit of one write, in multiples of <c>raft.max-append-bytes</c>. Without it, a slow disk would look stalled under
    /// load.
    /// </summary>
    public const int MaxAppendsPerWrite = 4;

    private readonly JournalBuffer _unwritten = new(limits.MaxAppendEntries, limits.MaxAppendBytes);
    private readonly Queue<(long Change, Action Action)> _waiting = new();
    private readonly ReplacedEvents _replaced = new();
    private readonly JournalReader _reader = new(owner.ReplayMessages);
    private readonly EntryPositions _entries = new();

    /// <summary>Numbers of the changes made, written and durable. Always durable ≤ written ≤ made.</summary>
    private long _changesMade;
    private long _changesWritten;
    private long _changesDurable;

    /// <summary>The newest change of the term, on which every RPC depends, and the newest truncation.</summary>
    private long _termChange;
    private long _truncationChange;

    /// <summary>The log's last index now, and when the write under way began.</summary>
    private LogIndex _lastIndex = LogIndex.Zero;
    private LogIndex _writtenIndex = LogIndex.Zero;

    /// <summary>When the newest write began.</summary>
    private TimeSpan _writtenAt;

    /// <summary>The number of the last call to the journal, and whether a timer watches it.</summary>
    private long _calls;
    private bool _isWatched;

    /// <summary>The newest entry that is on disk with all entries before it.</summary>
    public LogIndex DurableIndex { get; private set; } = LogIndex.Zero;

    /// <summary>Sequence number of the newest event known to be on disk.</summary>
    public long DurableSequenceNr { get; private set; }

    /// <inheritdoc cref="IJournalOwner.LastSequenceNr"/>
    public long LastSequenceNr => owner.LastSequenceNr;

    /// <summary>The number of changes that are not on disk yet.</summary>
    public long Unwritten => _changesMade - _changesDurable;

    /// <summary>Whether a write is under way.</summary>
    public bool IsWriting => _changesDurable < _changesWritten;

    /// <summary>Whether a deletion is under way.</summary>
    public bool IsDeleting => _replaced.IsDeleting;

    /// <summary>
    /// Whether a write has taken so long that the other nodes would consider the node dead without its heartbeats. A deletion
    /// does not count: it may be slow on a disk that is not, and another leader's disk would have to delete as much.
    /// </summary>
    public bool IsStalled => IsWriting && owner.Now - _writtenAt >= limits.StallTimeout && !limits.IsDebugged();

    /// <summary>
    /// Whether so many bytes wait for a deletion to end that the node accepts no more (<c>raft.max-pending-bytes</c>). Until then
    /// entries are sent to the followers, which may commit them meanwhile.
    /// </summary>
    private bool IsHeldUp => IsDeleting && _unwritten.Bytes >= limits.MaxPendingBytes;

    /// <summary>All events are replayed.</summary>
    /// <param name="lastIndex">The log's last index.</param>
    /// <param name="deletedTo">Events up to this one are deleted.</param>
    public void OnRecovered(LogIndex lastIndex, long deletedTo)
    {
        DurableIndex = _writtenIndex = _lastIndex = lastIndex;
        DurableSequenceNr = owner.LastSequenceNr;
        _replaced.BeginBehind(deletedTo);
    }

    /// <summary>Adds a change that was made in memory to the next write.</summary>
    public void Append(RaftEvent change)
    {
        _unwritten.Add(change);
        _changesMade++;
        switch (change)
        {
            case EntriesAppended { Entries: [.., var last] }: _lastIndex = last.Index; break;
            case TermStarted or ClusterFormed or ReadmissionSought: _termChange = _changesMade; break;
            case LogTruncated truncated:
                _lastIndex = truncated.From.Previous();
                ForgetAfter(_lastIndex);
                _truncationChange = _changesMade;
                break;
            case SnapshotSaved { Kept: null } installed: _lastIndex = installed.Start.Index; break;
            default: break;
        }
    }

    /// <summary>The log was replaced after this index, so later entries on disk are no longer part of it.</summary>
    public void ForgetAfter(LogIndex index) => DurableIndex = LogIndex.Min(DurableIndex, index);

    /// <summary>Runs an action that depends on all changes made so far, once they are durable; at once if they are.</summary>
    public void WhenDurable(Action action)
    {
        if (_changesDurable == _changesMade) action();
        else _waiting.Enqueue((_changesMade, action));
    }

    /// <summary>Runs an action that depends only on the current term, once it is durable; at once if it is.</summary>
    public void WhenTermDurable(Action action)
    {
        if (_termChange <= _changesDurable) action();
        else WhenDurable(action);
    }

    /// <summary>A snapshot on disk replaces the events up to this one. They are deleted between writes, in batches.</summary>
    public void DeleteTo(long sequenceNr)
    {
        _replaced.ReplaceTo(sequenceNr);
        PauseDeletions();
    }

    /// <summary>The pause between two deletions is over. The next one begins with the next <see cref="Flush"/>.</summary>
    public void OnDeletionDue() => _replaced.OnPauseEnded();

    /// <summary>
    /// Starts the next write or deletion if none is under way. The node calls it after every message and every write, so that
    /// work for the disk never waits for a later event.
    /// </summary>
    public void Flush()
    {
        if (IsWriting || IsHeldUp) return;
        owner.AppendBatch();
        if (IsDeleting) return;
        if (_replaced.IsDue && !(_reader.Oldest <= _replaced.Next))
        {
            DeleteReplaced();
            return;
        }

        owner.AppendSnapshotParts(_unwritten.Bytes);
        if (!_unwritten.IsEmpty) Write();
    }

    /// <summary>The journal has deleted the events up to this one.</summary>
    public void OnDeleted(long sequenceNr)
    {
        _replaced.OnDeleted(sequenceNr);
        PauseDeletions();
        Flush();
    }

    /// <summary>The journal failed to delete events. It tries again when the next snapshot is on disk.</summary>
    public void OnDeleteFailed()
    {
        _replaced.OnFailed();
        Flush();
    }

    /// <summary>Reads events back that are on disk (<see cref="JournalReader.Read"/>).</summary>
    public void Read(long from, long to, Action<IReadOnlyList<RaftEvent>> then)
    {
        _reader.Read(from, to, then);
        OnCalled();
    }

    /// <summary>Reads entries back that are no longer in memory.</summary>
    /// <param name="from">The first one. It is on disk.</param>
    /// <param name="termAt">The term of each entry of the log.</param>
    /// <param name="then">Receives some entries from that one on; none if the log has it no more.</param>
    public void ReadEntries(LogIndex from, Func<LogIndex, Term?> termAt, Action<IReadOnlyList<LogEntry>> then) =>
        ReadEntries(_entries.Find(from) ?? DurableSequenceNr + 1, from, termAt, then);

    /// <summary>An event was replayed at the start.</summary>
    public void OnRecovering(RaftEvent e, long sequenceNr)
    {
        Remember(e, sequenceNr);
        _entries.OnDurable(sequenceNr);
    }

    /// <inheritdoc cref="JournalReader.OnReplayed"/>
    public void OnReplayed(RaftEvent e, long sequenceNr) => _reader.OnReplayed(e, sequenceNr);

    /// <inheritdoc cref="JournalReader.OnEnd"/>
    public void OnReplayEnded() => _reader.OnEnd();

    /// <summary>Detects a journal that never answers, which would block the node forever (<c>raft.journal-timeout</c>).</summary>
    /// <exception cref="TimeoutException">The journal has not answered since the timer was started.</exception>
    public void OnDeadline(JournalDeadline deadline)
    {
        _isWatched = false;
        if (!IsWriting && !IsDeleting && !_reader.IsReading) return;
        if (_calls == deadline.Call && !owner.IsReadOnly && !limits.IsDebugged())
            throw new TimeoutException(
                $"The journal has not answered for {limits.CallTimeout.TotalSeconds} s (raft.journal-timeout).");
        Watch();
    }

    private void Write()
    {
        _changesWritten = _changesMade;
        _writtenIndex = _lastIndex;
        _writtenAt = owner.Now;
        var events = _unwritten.Drain(owner.CommitIndex);
        var left = events.Count;
        _replaced.OnWrite(left);
        for (var i = 0; i < left; i++) Remember(events[i], owner.LastSequenceNr + i + 1);
        owner.OnWriteBegins(events);
        owner.PersistAllAsync(events, _ =>
        {
            if (--left == 0) OnWritten();
        });
        OnCalled();
    }

    /// <summary>Remembers where an event is.</summary>
    private void Remember(RaftEvent e, long sequenceNr)
    {
        _entries.Add(e, sequenceNr);
        if (e is SnapshotPartSaved or SnapshotEntriesSaved) _replaced.OnPart(sequenceNr);
    }

    private void OnWritten()
    {
        var isFirst = _changesDurable == 0;
        _changesDurable = _changesWritten;
        DurableSequenceNr = owner.LastSequenceNr;
        _entries.OnDurable(DurableSequenceNr);
        owner.OnWriteEnds(isFirst);

        // A later truncation may have removed what was just written. Then its own write sets the index.
        if (_truncationChange <= _changesDurable) DurableIndex = _writtenIndex;
        while (_waiting.TryPeek(out var waiting) && waiting.Change <= _changesDurable)
        {
            _waiting.Dequeue();
            waiting.Action();
        }

        Flush();
    }

    private void ReadEntries(
        long position, LogIndex from, Func<LogIndex, Term?> termAt, Action<IReadOnlyList<LogEntry>> then)
    {
        if (position > DurableSequenceNr) throw new DamagedJournalException(position, $"no event contains entry {from}");
        var to = Math.Min(position + EntryPositions.MaxEvents - 1, DurableSequenceNr);
        Read(position, to, events =>
        {
            // Index and term identify an entry. Events may also contain entries that were removed from the log.
            var found = new List<LogEntry>();
            foreach (var entry in events.SelectMany(EntryPositions.EntriesOf))
            {
                if (entry.Index == from + found.Count && termAt(entry.Index) == entry.Term) found.Add(entry);
            }

            if (found.Count > 0 || termAt(from) is null) then(found);
            else ReadEntries(to + 1, from, termAt, then);
        });
    }

    private void PauseDeletions()
    {
        if (_replaced.TryPause()) owner.PauseDeletions(ReplacedEvents.Pause);
    }

    private void DeleteReplaced()
    {
        var to = _replaced.BeginDeletion();
        _entries.OnDeleted(to);
        owner.DeleteMessages(to);
        OnCalled();
    }

    private void OnCalled()
    {
        _calls++;
        if (!_isWatched) Watch();
    }

    private void Watch()
    {
        _isWatched = true;
        owner.StartTimer(new JournalDeadline(_calls), limits.CallTimeout);
    }
}
