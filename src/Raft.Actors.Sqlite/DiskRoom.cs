using Raft.Actors.Sql;

namespace Raft.Actors.Sqlite;

/// <summary>
/// Decides whether a journal has room for commands, or only for what the group itself needs. Free space is that of the disk, and
/// that of deleted events in the database file.
/// </summary>
/// <param name="folder">The data folder.</param>
/// <param name="reserve">The space to keep in reserve, in bytes. On a small disk it is a sixteenth of the disk.</param>
internal sealed class DiskRoom(string folder, long reserve)
{
    private readonly DiskReserve _reserve = new(folder, Math.Min(reserve, DiskFull.SizeOf(folder) / 16));

    /// <summary>Whether there is only room for what the group itself needs.</summary>
    public bool IsShort { get; private set; }

    /// <summary>Whether the disk may get short or get room without any failed write.</summary>
    public bool IsChanging => !_reserve.IsHeld;

    /// <summary>
    /// Looks at the disk. There is room again when the reserve fits twice, so that the node does not change its mind each second.
    /// </summary>
    /// <param name="free">The free bytes in the database file.</param>
    public void Look(long free)
    {
        var onDisk = DiskFull.RoomAt(folder);
        if (!_reserve.IsHeld && onDisk >= 2 * _reserve.Bytes) _reserve.TryTake();
        IsShort = !_reserve.IsHeld && onDisk + free < (IsShort ? 2 : 1) * _reserve.Bytes;
    }

    /// <summary>The disk is full: gives the reserve to the journal.</summary>
    /// <returns>False if it was given before.</returns>
    public bool TryRelease()
    {
        IsShort = true;
        return _reserve.Release();
    }
}
