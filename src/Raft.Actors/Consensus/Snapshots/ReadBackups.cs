using Raft.Actors.Protocol;
using Raft.Actors.Storage;

namespace Raft.Actors.Snapshots;

/// <summary>
/// The snapshots that backups are reading. One stays on disk until nobody has read it for a while, even if there is a newer one.
/// </summary>
internal sealed class ReadBackups
{
    /// <summary>The longest pause between two reads of one backup, so that one that was aborted fills no disk.</summary>
    public static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(30);

    private readonly Dictionary<LogIndex, (ISnapshotSource Snapshot, TimeSpan Until)> _read = [];

    /// <summary>The journal must keep its events after this one.</summary>
    public long NeedsEventsAfter(TimeSpan now)
    {
        Expire(now);
        return _read.Count == 0 ? long.MaxValue : _read.Values.Min(read => read.Snapshot.NeedsEventsAfter);
    }

    /// <summary>Releases the snapshots that nobody has read for long.</summary>
    /// <returns>Whether others are left.</returns>
    public bool Expire(TimeSpan now)
    {
        if (_read.Count == 0) return false;
        foreach (var (index, read) in _read)
        {
            if ((read.Until < now || read.Snapshot.IsGone) && _read.Remove(index)) read.Snapshot.Release();
        }

        return _read.Count > 0;
    }

    /// <summary>Returns the snapshot of which a backup needs the next bytes, and keeps it.</summary>
    /// <param name="index">The last entry that it replaces; 0 for the newest snapshot.</param>
    /// <param name="newest">Opens the newest snapshot; null if there is none.</param>
    /// <param name="now">The current time.</param>
    /// <returns>Null if the node does not have it any more.</returns>
    public ISnapshotSource? Find(LogIndex index, Func<ISnapshotSource?> newest, TimeSpan now)
    {
        var found = Kept(index);
        if (found is null && newest() is { } opened)
        {
            // The same state can have other bytes in the journal than in the store, and a backup must get those of one.
            found = index == LogIndex.Zero || index == opened.Last.Index ? Kept(opened.Last.Index) ?? opened : null;
            if (found != opened) opened.Release();
        }

        if (found is not null) _read[found.Last.Index] = (found, now + IdleTimeout);
        return found;
    }

    private ISnapshotSource? Kept(LogIndex index) =>
        _read.TryGetValue(index, out var read) && !read.Snapshot.IsGone ? read.Snapshot : null;
}
