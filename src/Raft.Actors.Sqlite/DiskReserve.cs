using Raft.Actors.Storage;

namespace Raft.Actors.Sqlite;

/// <summary>
/// A file that keeps space in the data folder. When the disk is full, it is deleted, and the node has room for votes, snapshots
/// and the deletion of what they replace.
/// </summary>
/// <param name="folder">The data folder.</param>
/// <param name="bytes">The size of the file.</param>
internal sealed class DiskReserve(string folder, long bytes)
{
    private readonly string _file = PathIn(folder);

    /// <summary>The size of the file in bytes, whether it exists or not.</summary>
    public long Bytes => bytes;

    /// <summary>Whether the space is kept.</summary>
    public bool IsHeld { get; private set; } =
        new FileInfo(PathIn(folder)) is { Exists: true, Length: var length } && length == bytes;

    /// <summary>Deletes the reserve of a folder.</summary>
    /// <returns>False if there was none.</returns>
    public static bool Release(string folder)
    {
        var file = PathIn(folder);
        if (!File.Exists(file)) return false;
        File.Delete(file);
        return true;
    }

    /// <summary>Takes the space.</summary>
    /// <returns>False if the disk has too little.</returns>
    public bool TryTake()
    {
        IsHeld = BestEffort.OnDisk(() =>
        {
            // .NET allocates the blocks; the length alone would make a file with a hole.
            using var file = File.OpenHandle(_file, FileMode.Create, FileAccess.Write, preallocationSize: bytes);
            RandomAccess.SetLength(file, bytes);
        });
        if (!IsHeld) Release();

        return IsHeld;
    }

    /// <summary>Gives the space back.</summary>
    /// <returns>False if there was none.</returns>
    public bool Release()
    {
        IsHeld = false;
        return BestEffort.OnDisk(() => Release(folder), otherwise: false);
    }

    private static string PathIn(string folder) => Path.Combine(folder, "disk-reserve");
}
