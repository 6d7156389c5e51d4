namespace Raft.Actors.Storage;

/// <summary>
/// Keeps other users out of journals and backups, which have all values in the clear. On Windows, files inherit the rights of
/// their folder.
/// </summary>
internal static class PrivateFiles
{
    private const UnixFileMode OfOthers = UnixFileMode.OtherRead | UnixFileMode.OtherWrite | UnixFileMode.OtherExecute;

    /// <summary>Creates a file that only its owner can read, and opens it without a buffer.</summary>
    /// <exception cref="IOException">It exists, or can't be created.</exception>
    /// <exception cref="UnauthorizedAccessException">It can't be created.</exception>
    public static FileStream Create(string path)
    {
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write, BufferSize = 0 };
        if (!OperatingSystem.IsWindows()) options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        return new FileStream(path, options);
    }

    /// <summary>
    /// Creates the file of a SQLite database if it is missing; SQLite gives the files beside it the same mode. Existing files
    /// keep the rights of their group, on which a shared volume may rely.
    /// </summary>
    /// <exception cref="IOException">The file can't be created.</exception>
    /// <exception cref="UnauthorizedAccessException">The file can't be created.</exception>
    public static void PrepareDatabase(string path)
    {
        if (!Path.Exists(path)) Create(path).Dispose();
        foreach (var file in new[] { path, path + "-wal", path + "-shm" }) ShutOutOthers(file);
    }

    private static void ShutOutOthers(string file)
    {
        if (OperatingSystem.IsWindows() || !File.Exists(file)) return;
        try
        {
            if (File.GetUnixFileMode(file) is var mode && (mode & OfOthers) != 0) File.SetUnixFileMode(file, mode & ~OfOthers);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The file belongs to another user, or its file system has no modes. The node must start all the same.
        }
    }
}
