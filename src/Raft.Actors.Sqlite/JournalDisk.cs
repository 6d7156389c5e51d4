using Akka.Event;
using Microsoft.Data.Sqlite;
using Raft.Actors.Sql;

namespace Raft.Actors.Sqlite;

/// <summary>The disk under a journal: decides after each failure what to do, and says whether the disk takes commands.</summary>
/// <param name="journal">The journal.</param>
/// <param name="reserve">The space to keep in reserve, in bytes. On a small disk it is a sixteenth of the disk.</param>
/// <param name="health">What others read about the disk.</param>
/// <param name="log">The log.</param>
internal sealed class JournalDisk(JournalFile journal, long reserve, JournalHealth health, ILoggingAdapter log)
{
    private const int ReadOnly = 8;
    private const int InputOutput = 10;

    private readonly string _folder = journal.Folder;
    private readonly DiskReserve _reserve = new(journal.Folder, Math.Min(reserve, DiskFull.SizeOf(journal.Folder) / 16));

    /// <summary>Whether there is only room for what the groups themselves need, and none for commands.</summary>
    private bool _isShort;

    /// <summary>Why the last change failed, as a clause; null if the disk took it.</summary>
    private string? _trouble;

    /// <summary>Whether the disk may fail or recover without any change of the journal.</summary>
    public bool IsWatched => _trouble is not null || !_reserve.IsHeld;

    /// <summary>Whether a change failed because of the disk, so that it can succeed later. Nothing of it is stored.</summary>
    public bool IsCause(SqliteException failure) =>
        !SqliteErrors.IsFailedSync(failure)
        && (failure.SqliteErrorCode is ReadOnly or InputOutput || SqliteErrors.IsDiskFull(failure, _folder));

    /// <summary>A change of the journal failed.</summary>
    /// <returns>Whether the journal has room now, from the reserve.</returns>
    public bool OnFailed(SqliteException failure)
    {
        if (SqliteErrors.IsFailedSync(failure)) health.OnFailedSync(journal.Path, failure);
        if (!IsCause(failure)) return false;
        var isFull = SqliteErrors.IsDiskFull(failure, _folder);
        _isShort |= isFull;
        var hasRoom = isFull && _reserve.Release();
        if (!hasRoom) _trouble = isFull ? Full : $"the disk of {_folder} fails ({failure.Message.TrimEnd('.')})";
        Report();
        return hasRoom;
    }

    /// <summary>Looks at the disk.</summary>
    /// <param name="free">The free bytes in the database file.</param>
    /// <param name="isWorking">Whether no change waits for the disk.</param>
    public void Look(long free, bool isWorking)
    {
        if (isWorking) _trouble = null;
        var onDisk = DiskFull.RoomAt(_folder);
        // There is room again when the reserve fits twice, so that the node does not change its mind each second.
        if (!_reserve.IsHeld && onDisk >= 2 * _reserve.Bytes) _reserve.TryTake();
        _isShort = !_reserve.IsHeld && onDisk + free < (_isShort ? 2 : 1) * _reserve.Bytes;
        Report();
    }

    private string Full => $"the disk of {_folder} is full";

    private void Report()
    {
        health.IsOnReserve = _trouble is null && _isShort;
        var why = _trouble ?? (_isShort ? Full : null);
        if (why == health.WhyReadOnly) return;
        health.WhyReadOnly = why;
        if (why is null)
            log.Warning("The disk of {0} accepts writes again.", _folder);
        else if (why == Full)
            log.Error(
                "The disk of {0} is full. This node serves reads and accepts no more writes. Free up space outside the folder, "
                + "or enlarge the disk: the node then recovers automatically.",
                _folder);
        else
            log.Error(
                "This node serves reads and accepts no more writes, because {0}. It recovers automatically once the disk works. "
                + "Check the disk, and replace it if this happens again.",
                why);
    }
}
