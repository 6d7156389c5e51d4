namespace Raft.Actors.Sql;

/// <summary>Distinguishes a full disk from other file errors.</summary>
internal static class DiskFull
{
    /// <summary>HResults of a full disk and of an exhausted quota on Linux, macOS and Windows.</summary>
    private static readonly int[] NoRoom = [28, 122, 69, unchecked((int)0x80070070)];

    /// <summary>Returns whether a failure was caused by a full disk.</summary>
    public static bool IsCause(Exception failure) => failure is IOException && NoRoom.Contains(failure.HResult);

    /// <summary>Returns the failure of a start.</summary>
    public static UnusableJournalException Refuse(string folder, Exception cause) => new(
        $"The disk of {folder} is full, and the node can't start without free space. Free up space outside the folder, or "
        + "enlarge the disk. Nothing was changed.",
        cause)
    {
        IsDiskFull = true,
    };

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
