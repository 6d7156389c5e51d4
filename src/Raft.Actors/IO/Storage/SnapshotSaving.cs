using Raft.Actors.Events;
using Raft.Actors.Protocol;

namespace Raft.Actors.Storage;

/// <summary>
/// A snapshot of the node's own state that is being written to the journal: its bytes, then the log that it keeps. The state
/// machine is some parts ahead, so that a write never waits for it. Pure.
/// </summary>
/// <param name="last">The last entry that it replaces.</param>
/// <param name="capture">The number of the state machine's capture.</param>
/// <param name="began">When it began; null if nothing measures.</param>
internal sealed class SnapshotSaving(LogPoint last, long capture, TimeSpan? began)
{
    /// <summary>The bytes to write next, those that follow them, and how many these are together.</summary>
    private ReadOnlyMemory<byte> _next;
    private readonly Queue<ReadOnlyMemory<byte>> _following = new();
    private long _aheadBytes;

    private bool _areAllHere;
    private bool _isAsked = true;
    private IReadOnlyList<LogEntry> _kept = [];
    private int _keptWritten;

    /// <summary>The bytes of the log in the write before, if that went without a part.</summary>
    private long? _owed;

    /// <summary>The last entry that it replaces.</summary>
    public LogPoint Last { get; } = last;

    /// <summary>The number of the state machine's capture.</summary>
    public long Capture { get; } = capture;

    /// <inheritdoc cref="SnapshotSaved.Store"/>
    public long Store { get; init; }

    /// <summary>When it began; null if nothing measures.</summary>
    public TimeSpan? Began { get; } = began;

    /// <summary>The number of bytes of the state that were passed to the journal; all when it is drained.</summary>
    public long Length { get; private set; }

    /// <summary>The number of all bytes that were passed to the journal, including the log that it keeps.</summary>
    public long Passed { get; private set; }

    /// <summary>
    /// The last event before its first part. Once the snapshot is complete, the journal no longer needs the events up to it.
    /// </summary>
    public long ReplacedTo { get; private set; }

    /// <summary>The entry after which the log starts that it keeps.</summary>
    public LogPoint Start { get; private set; } = last;

    /// <summary>The number of entries that it writes again. What follows them is in the events since its first part.</summary>
    public int Kept => _kept.Count;

    /// <summary>Whether its first part was passed to the journal.</summary>
    public bool HasBegun { get; private set; }

    /// <summary>Whether a part can be written now.</summary>
    public bool HasPart => !_next.IsEmpty || (_areAllHere && !IsDrained);

    /// <summary>Whether all parts were passed to the journal.</summary>
    public bool IsDrained => _next.IsEmpty && _areAllHere && _keptWritten == _kept.Count;

    /// <summary>Adds the next part that the state machine wrote.</summary>
    public void Add(ReadOnlyMemory<byte> bytes, bool isLast)
    {
        if (_next.IsEmpty) _next = bytes;
        else if (!bytes.IsEmpty) _following.Enqueue(bytes);
        _aheadBytes += bytes.Length;
        (_areAllHere, _isAsked) = (isLast, false);
    }

    /// <summary>Whether the state machine should write the next part now. The caller must ask it to.</summary>
    /// <param name="maxAhead">The number of bytes that may wait for the journal.</param>
    public bool TryAsk(long maxAhead) => !_isAsked && !_areAllHere && _aheadBytes < maxAhead && (_isAsked = true);

    /// <summary>
    /// How much of it goes with the next write. Every second write of the log goes without: clients wait for a write with a part
    /// several times as long.
    /// </summary>
    /// <param name="logBytes">The bytes of the log in that write.</param>
    /// <returns>The number of bytes, at least one part; null for nothing.</returns>
    public long? Share(long logBytes)
    {
        var owed = _owed;
        _owed = owed is null && logBytes > 0 ? logBytes : null;
        return _owed is null ? logBytes + (owed ?? 0) : null;
    }

    /// <summary>Its first part follows.</summary>
    /// <param name="lastSequenceNr">Sequence number of the journal's newest event.</param>
    /// <param name="start">The entry after which the log starts that it keeps.</param>
    /// <param name="kept">That log as it is now.</param>
    public void Begin(long lastSequenceNr, LogPoint start, IReadOnlyList<LogEntry> kept) =>
        (HasBegun, ReplacedTo, Start, _kept) = (true, lastSequenceNr, start, kept);

    /// <summary>The next part to write.</summary>
    /// <param name="maxBytes">Maximum size of the part in bytes; a single entry may be larger.</param>
    /// <param name="maxEntries">Maximum number of entries in the part.</param>
    public RaftEvent NextPart(int maxBytes, int maxEntries) =>
        _next.IsEmpty ? NextEntries(maxBytes, maxEntries) : NextBytes(maxBytes);

    private SnapshotPartSaved NextBytes(int maxBytes)
    {
        var part = new SnapshotPartSaved(Last.Index, Length, _next[..Math.Min(maxBytes, _next.Length)]);
        _next = _next[part.Bytes.Length..];
        if (_next.IsEmpty && _following.TryDequeue(out var following)) _next = following;
        Length += part.Bytes.Length;
        Passed += part.Bytes.Length;
        _aheadBytes -= part.Bytes.Length;
        return part;
    }

    private SnapshotEntriesSaved NextEntries(int maxBytes, int maxEntries)
    {
        var entries = new List<LogEntry>();
        var bytes = 0L;
        while (_keptWritten < _kept.Count && entries.Count < maxEntries)
        {
            bytes += _kept[_keptWritten].EncodedBytes;
            if (entries.Count > 0 && bytes > maxBytes) break;
            Passed += _kept[_keptWritten].EncodedBytes;
            entries.Add(_kept[_keptWritten++]);
        }

        return new SnapshotEntriesSaved(Last.Index, entries);
    }
}
