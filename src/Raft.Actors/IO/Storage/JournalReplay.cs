using Raft.Actors.Events;
using Raft.Actors.Protocol;

namespace Raft.Actors.Storage;

/// <summary>
/// The progress of recovery, and the snapshots found. A complete snapshot replaces every event before it; if events were deleted,
/// there must be one. Pure.
/// </summary>
/// <param name="isSigned">Whether the log is signed.</param>
internal sealed class JournalReplay(bool isSigned = false)
{
    /// <summary>The parts since the last one at offset 0.</summary>
    private SnapshotParts _parts = new(LogIndex.Zero);

    /// <summary>The log that their snapshot keeps, and the events of the log since the first part.</summary>
    private readonly List<LogEntry> _kept = [];
    private readonly List<RaftEvent> _since = [];

    /// <summary>Sequence number of the newest replayed event.</summary>
    public long LastSequenceNr { get; private set; }

    /// <summary>Events up to this one are deleted; 0 if the journal has its first event.</summary>
    public long DeletedTo { get; private set; }

    /// <summary>The event before the first part of the newest snapshot.</summary>
    public long ReplacedTo { get; private set; }

    /// <summary>
    /// Whether the journal's first events are deleted and recovery has not reached the snapshot that replaces them. That snapshot
    /// also replaces the events in between.
    /// </summary>
    public bool IsBehindDeleted { get; private set; }

    /// <summary>The log that a snapshot keeps, as it was when its first part was written.</summary>
    public IReadOnlyList<LogEntry> Kept => _kept;

    /// <summary>The events that changed the log since then.</summary>
    public IReadOnlyList<RaftEvent> LogEventsSince => _since;

    /// <summary>The newest complete snapshot; null if there is none.</summary>
    public StoredSnapshot? Snapshot { get; private set; }

    /// <summary>Encoded size of the entries that were appended after that snapshot, in bytes.</summary>
    public long EntryBytes { get; private set; }

    /// <summary>Sets the journal's first event.</summary>
    /// <param name="sequenceNr">Its number.</param>
    /// <param name="isNewStart">Whether it begins a new incarnation, which needs no earlier event.</param>
    public void BeginAt(long sequenceNr, bool isNewStart = false)
    {
        LastSequenceNr = DeletedTo = sequenceNr - 1;
        IsBehindDeleted = DeletedTo > 0 && !isNewStart;
    }

    /// <summary>An event was replayed, or skipped because a snapshot replaces it.</summary>
    public void OnReplayed(RaftEvent e, long sequenceNr)
    {
        LastSequenceNr = sequenceNr;
        if (e is EntriesAppended appended) EntryBytes += appended.Entries.Sum(entry => (long)entry.EncodedBytes);
        if (_parts.Length > 0 && e is EntriesAppended or LogTruncated) _since.Add(e);
    }

    /// <summary>
    /// Whether an event is skipped, because the first events are deleted and the snapshot that replaces it follows.
    /// </summary>
    /// <param name="e">The event.</param>
    /// <param name="term">The term according to the events before it.</param>
    public bool IsReplaced(RaftEvent e, Term term) => IsBehindDeleted && e switch
    {
        DamagedEvent or SnapshotPartSaved or SnapshotEntriesSaved => false,
        SnapshotSaved saved => !IsWhole(saved, term),
        _ => true,
    };

    /// <summary>Adds a part of a snapshot.</summary>
    /// <param name="part">The part.</param>
    /// <param name="sequenceNr">The part's sequence number.</param>
    /// <exception cref="InvalidOperationException">The parts before it are missing.</exception>
    public void Add(SnapshotPartSaved part, long sequenceNr)
    {
        if (part.Offset == 0)
        {
            ForgetParts();
            _parts = new SnapshotParts(part.Index, isSigned);
        }

        // After deleted events, the last parts of an abandoned snapshot may remain.
        if (!_parts.Add(part, sequenceNr) && !IsBehindDeleted)
            throw new InvalidOperationException("it is part of a snapshot whose earlier parts are missing");
    }

    /// <summary>Adds a part of the log that a snapshot keeps.</summary>
    /// <exception cref="InvalidOperationException">The snapshot's parts are missing.</exception>
    public void Add(SnapshotEntriesSaved part)
    {
        if (part.Index == _parts.Index) _kept.AddRange(part.Entries);
        else if (!IsBehindDeleted) throw new InvalidOperationException("it is part of a snapshot whose first parts are missing");
    }

    /// <summary>Whether all parts of a snapshot are present and it is newer than everything before it.</summary>
    /// <param name="saved">The event that completes the snapshot.</param>
    /// <param name="term">The term according to the events before it.</param>
    public bool IsWhole(SnapshotSaved saved, Term term) =>
        saved.Last.Index == _parts.Index
        && saved.Bytes == _parts.Length
        && (saved.Hash ?? _parts.Hash) == _parts.Hash
        && (saved.Kept ?? _kept.Count) == _kept.Count
        && saved.Start.Index <= saved.Last.Index
        && saved.Term >= term
        && (Snapshot?.IsReplacedBy(saved.Last.Index, saved.Store) ?? saved.Last.Index > LogIndex.Zero);

    /// <summary>A snapshot is complete: it replaces all events before its first part.</summary>
    public void Complete(SnapshotSaved saved)
    {
        Snapshot = new StoredSnapshot(saved.Last, _parts) { Signature = saved.Signature, Store = saved.Store };
        EntryBytes = 0;
        ReplacedTo = _parts.Before;
        IsBehindDeleted = false;
        ForgetParts();
    }

    /// <summary>All events are replayed: forgets what only recovery needs.</summary>
    public void Release() => ForgetParts();

    private void ForgetParts()
    {
        _parts = new SnapshotParts(LogIndex.Zero);
        _kept.Clear();
        _since.Clear();
    }
}
