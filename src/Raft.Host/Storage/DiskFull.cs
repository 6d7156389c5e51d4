using Microsoft.Data.Sqlite;
using Raft.Programs.Configuration;

namespace Raft.Host.Storage;

/// <summary>Distinguishes a full disk from other file errors.</summary>
internal static class DiskFull
{
    private const int SqliteFull = 13;

    /// <summary>
    /// The free space below which SQLite can't open a database, and reports that or an I/O error without the reason.
    /// </summary>
    private const long LeastRoom = 128 * 1024;

    /// <summary>HResults of a full disk and of an exhausted quota on Linux, macOS and Windows.</summary>
    private static readonly int[] NoRoom = [28, 122, 69, unchecked((int)0x80070070)];

    /// <summary>Returns whether a failure was caused by a full disk.</summary>
    /// <param name="failure">The failure.</param>
    /// <param name="folder">The folder on the disk.</param>
    public static bool IsCause(Exception failure, string folder) => failure switch
    {
        SqliteException { SqliteErrorCode: SqliteFull } => true,
        SqliteException => RoomAt(folder) < LeastRoom,
        IOException e => NoRoom.Contains(e.HResult),
        _ => false,
    };

    /// <summary>Returns the failure of a start. The node starts by itself once there is room.</summary>
    public static NotYetException Refuse(string folder, Exception cause) => new(
        $"The disk of {folder} is full, and the node can't start without free space. Free up space outside the folder, or "
        + "enlarge the disk. Nothing was changed.",
        cause);

    /// <summary>Returns the free space of a folder's disk in bytes; the largest number if it is unknown.</summary>
    public static long RoomAt(string folder) => Ask(folder, disk => disk.AvailableFreeSpace);

    /// <summary>Returns the size of a folder's disk in bytes; the largest number if it is unknown.</summary>
    public static long SizeOf(string folder) => Ask(folder, disk => disk.TotalSize);

    private static long Ask(string folder, Func<DriveInfo, long> question)
    {
        try
        {
            return question(new DriveInfo(folder));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return long.MaxValue;
        }
    }
}
