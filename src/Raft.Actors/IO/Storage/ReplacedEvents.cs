namespace Raft.Actors.Storage;

/// <summary>
/// The journal's events that a snapshot on disk replaces, and when they are deleted: a batch at a time, with a pause before
/// each. A database has one writer at a time, so a write may have to wait for a batch; the pause lets the writes that wait go
/// first and leaves most of the disk's time to them. Pure.
/// </summary>
internal sealed class ReplacedEvents
{
    /// <summary>Events deleted at once: about as many as take as long as a write.</summary>
    public const int BatchSize = 256;

    /// <summary>
    /// Events with a part of a snapshot that are deleted at once. Each fills a quarter of a megabyte, and a database deletes page
    /// by page.
    /// </summary>
    public const int MaxParts = 8;

    /// <summary>
    /// The time between two deletions. It is many times the duration of a batch, and short enough to delete the events of a
    /// large snapshot in minutes. More events than a batch are deleted only if more were written meanwhile, so the journal of a
    /// busy node does not grow.
    /// </summary>
    public static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    private long _deletedTo;
    private long _replacedTo;
    private bool _isPaused;

    /// <summary>The events with a part of a snapshot that are not deleted yet.</summary>
    private readonly List<long> _parts = [];

    /// <summary>Events written since the last deletion, while events remain to be deleted.</summary>
    private int _written;

    /// <summary>Whether a deletion is under way.</summary>
    public bool IsDeleting { get; private set; }

    /// <summary>Whether a deletion goes before the next write, because the pause has ended.</summary>
    public bool IsDue { get; private set; }

    private bool IsAny => _deletedTo < _replacedTo;

    /// <summary>Recovery found that the events up to this one are deleted.</summary>
    public void BeginBehind(long sequenceNr) => _deletedTo = sequenceNr;

    /// <summary>A snapshot on disk replaces the events up to this one.</summary>
    public void ReplaceTo(long sequenceNr) => _replacedTo = sequenceNr;

    /// <summary>Begins a pause if there is something to delete after it.</summary>
    /// <returns>Whether one begins; the caller must end it.</returns>
    public bool TryPause() => IsAny && !IsDeleting && !IsDue && !_isPaused && (_isPaused = true);

    /// <summary>The newest event that the next deletion includes.</summary>
    public long Next
    {
        get
        {
            var to = Math.Min(_deletedTo + Math.Max(BatchSize, _written), _replacedTo);
            return _parts.Count > MaxParts ? Math.Min(to, _parts[MaxParts] - 1) : to;
        }
    }

    /// <summary>The pause is over.</summary>
    public void OnPauseEnded() => (_isPaused, IsDue) = (false, IsAny);

    /// <summary>Events are being written.</summary>
    public void OnWrite(int events)
    {
        if (IsAny) _written += events;
    }

    /// <summary>The journal has an event with a part of a snapshot.</summary>
    public void OnPart(long sequenceNr) => _parts.Add(sequenceNr);

    /// <summary>
    /// Starts a deletion of as many events as take no longer than a write. Nothing depends on it; remaining events are deleted
    /// after further pauses, also after a restart.
    /// </summary>
    /// <returns>Sequence number of the newest event to delete.</returns>
    public long BeginDeletion()
    {
        (IsDeleting, IsDue) = (true, false);
        var to = Next;
        _written = 0;
        return to;
    }

    /// <summary>The events up to this one are deleted.</summary>
    public void OnDeleted(long sequenceNr)
    {
        (IsDeleting, _deletedTo) = (false, sequenceNr);
        _parts.RemoveAll(part => part <= sequenceNr);
    }

    /// <summary>The journal failed to delete the events. It tries again when the next snapshot is on disk.</summary>
    public void OnFailed() => (IsDeleting, _replacedTo) = (false, _deletedTo);
}
