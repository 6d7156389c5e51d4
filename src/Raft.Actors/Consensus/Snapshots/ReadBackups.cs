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

    private readonly Dictionary<LogIndex, (StoredSnapshot Snapshot, TimeSpan Until)> _read = [];

    /// <summary>The oldest snapshot that is being read; null if there is none.</summary>
    public StoredSnapshot? Oldest(TimeSpan now)
    {
        if (_read.Count == 0) return null;
        foreach (var (index, read) in _read)
        {
            if (read.Until < now) _read.Remove(index);
        }

        return _read.Count == 0 ? null : _read.MinBy(read => read.Key).Value.Snapshot;
    }

    /// <summary>Returns the snapshot of which a backup needs the next bytes, and keeps it.</summary>
    /// <param name="index">The last entry that it replaces; 0 for the newest snapshot.</param>
    /// <param name="newest">The newest snapshot; null if there is none.</param>
    /// <param name="now">The current time.</param>
    /// <returns>Null if the node does not have it any more.</returns>
    public StoredSnapshot? Find(LogIndex index, StoredSnapshot? newest, TimeSpan now)
    {
        var found = newest is not null && (index == LogIndex.Zero || index == newest.Last.Index) ? newest
            : _read.TryGetValue(index, out var read) ? read.Snapshot
            : null;
        if (found is not null) _read[found.Last.Index] = (found, now + IdleTimeout);
        return found;
    }
}
