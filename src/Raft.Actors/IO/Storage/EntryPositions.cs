using Raft.Actors.Events;
using Raft.Actors.Protocol;

namespace Raft.Actors.Storage;

/// <summary>
/// Where the entries of the log are in the journal, for entries that are no longer in memory. It remembers one event in many: an
/// entry is in the event of the last mark before it, or soon after. Pure.
/// </summary>
internal sealed class EntryPositions
{
    /// <summary>Maximum number of events from one mark to the next, and that are read at once.</summary>
    public const int MaxEvents = 64;

    /// <summary>Encoded size of the entries after which the next event gets a mark, in bytes.</summary>
    private const int MaxBytes = 64 * 1024;

    /// <summary>The sequence number of the event that begins with an entry, by the entry's index.</summary>
    private readonly SortedList<LogIndex, long> _marks = [];

    /// <summary>
    /// The same for the entries that a snapshot keeps, until it is complete and on disk. Before that, the log is where it was.
    /// </summary>
    private readonly List<(LogIndex Index, long SequenceNr)> _kept = [];

    private long? _savedAt;

    /// <summary>
    /// The first entry that was removed from the log since the snapshot began. It keeps the log as it was at that moment.
    /// </summary>
    private LogIndex _removedFrom = LogIndex.Limit;

    private long _lastMark;
    private long _bytesSince;
    private bool _isMarkDue = true;

    /// <summary>The entries in an event.</summary>
    public static IReadOnlyList<LogEntry> EntriesOf(RaftEvent e) => e switch
    {
        EntriesAppended appended => appended.Entries,
        SnapshotEntriesSaved kept => kept.Entries,
        SnapshotSaved saved => saved.Entries,
        _ => [],
    };

    /// <summary>An event was replayed or passed to the journal.</summary>
    public void Add(RaftEvent e, long sequenceNr)
    {
        switch (e)
        {
            case EntriesAppended appended: Add(appended.Entries, sequenceNr); break;
            case SnapshotEntriesSaved or SnapshotSaved:
                if (EntriesOf(e) is [var first, ..] && first.Index < _removedFrom)
                    _kept.Add((first.Index, sequenceNr));
                if (e is SnapshotSaved) _savedAt = sequenceNr;
                _isMarkDue = true;
                break;
            case LogTruncated truncated:
                RemoveFrom(truncated.From);
                _isMarkDue = true;
                break;

            // Events before it will be deleted, and with them the marks that stand for what follows.
            case SnapshotPartSaved { Offset: 0 }:
                _isMarkDue = true;
                _kept.Clear();
                _removedFrom = LogIndex.Limit;
                break;
            default: break;
        }
    }

    /// <summary>The events up to this one are on disk.</summary>
    public void OnDurable(long sequenceNr)
    {
        if (!(_savedAt <= sequenceNr)) return;
        foreach (var (index, position) in _kept) _marks[index] = position;
        _kept.Clear();
        _savedAt = null;
    }

    /// <summary>The events up to this one are deleted.</summary>
    public void OnDeleted(long toSequenceNr)
    {
        for (var i = _marks.Count - 1; i >= 0; i--)
        {
            if (_marks.Values[i] <= toSequenceNr) _marks.RemoveAt(i);
        }
    }

    /// <summary>Returns the event from which on to look for an entry; null if the entry was never in the journal.</summary>
    public long? Find(LogIndex index)
    {
        int low = 0, high = _marks.Count;
        while (low < high)
        {
            var middle = low + ((high - low) / 2);
            if (_marks.Keys[middle] <= index) low = middle + 1;
            else high = middle;
        }

        return low == 0 ? null : _marks.Values[low - 1];
    }

    private void Add(IReadOnlyList<LogEntry> entries, long sequenceNr)
    {
        if (entries.Count == 0) return;
        if (_isMarkDue || _bytesSince >= MaxBytes || sequenceNr - _lastMark >= MaxEvents)
        {
            _marks[entries[0].Index] = sequenceNr;
            (_isMarkDue, _bytesSince, _lastMark) = (false, 0, sequenceNr);
        }

        foreach (var entry in entries) _bytesSince += entry.EncodedBytes;
    }

    private void RemoveFrom(LogIndex from)
    {
        while (_marks.Count > 0 && _marks.Keys[^1] >= from) _marks.RemoveAt(_marks.Count - 1);
        _kept.RemoveAll(kept => kept.Index >= from);
        _removedFrom = LogIndex.Min(_removedFrom, from);
    }
}
