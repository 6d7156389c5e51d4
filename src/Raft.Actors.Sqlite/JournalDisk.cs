using Akka.Event;
using Microsoft.Data.Sqlite;
using Raft.Actors.Sql;

namespace Raft.Actors.Sqlite;

/// <summary>The disk under a journal: decides after each failure what to do, and says whether the disk takes commands.</summary>
/// <param name="journal">The journal.</param>
/// <param name="reserve">The space to keep in reserve, in bytes.</param>
/// <param name="health">What others read about the disk.</param>
/// <param name="log">The log.</param>
internal sealed class JournalDisk(JournalFile journal, long reserve, JournalHealth health, ILoggingAdapter log)
{
    private const int ReadOnly = 8;
    private const int InputOutput = 10;

    private readonly string _folder = Path.GetDirectoryName(journal.Path)!;
    private readonly DiskRoom _room = new(Path.GetDirectoryName(journal.Path)!, reserve);

    /// <summary>Why the last change failed, as a clause; null if the disk took it.</summary>
    private string? _trouble;

    /// <summary>Whether the disk may fail or recover without any change of the journal.</summary>
    public bool IsWatched => _trouble is not null || _room.IsChanging;

    /// <summary>Whether a change failed because of the disk, so that it can succeed later. Nothing of it is stored.</summary>
    public bool IsCause(SqliteException failure) =>
        !FailedSync.IsCause(failure)
        && (failure.SqliteErrorCode is ReadOnly or InputOutput || SqliteErrors.IsDiskFull(failure, _folder));

    /// <summary>A change of the journal failed.</summary>
    /// <returns>Whether the journal has room now, from the reserve.</returns>
    public bool OnFailed(SqliteException failure)
    {
        if (FailedSync.IsCause(failure)) health.OnFailedSync(journal.Path, failure);
        if (!IsCause(failure)) return false;
        var isFull = SqliteErrors.IsDiskFull(failure, _folder);
        var hasRoom = isFull && _room.TryRelease();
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
        _room.Look(free);
        Report();
    }

    private string Full => $"the disk of {_folder} is full";

    private void Report()
    {
        health.IsOnReserve = _trouble is null && _room.IsShort;
        var why = _trouble ?? (_room.IsShort ? Full : null);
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
