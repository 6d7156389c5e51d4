using System.ComponentModel;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Raft.Actors.Storage;

/// <summary>Makes files and directory entries durable, so that they survive a power failure.</summary>
internal static class FileSync
{
    private const int OpenReadOnly = 0;
    private const int DontNeed = 4;

    /// <summary>Errors of files and file systems that have nothing to sync: EINVAL and ENOTSUP.</summary>
    private static readonly int[] NothingToSync = [22, 95];

    /// <summary>Syncs the contents of a file to disk, whoever wrote them.</summary>
    /// <exception cref="IOException">The sync failed, or the file does not exist.</exception>
    public static void File(string path)
    {
        using var file = System.IO.File.OpenHandle(
            path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);
        Flush(file, path);
    }

    /// <summary>
    /// Makes the operating system read a file from the disk again. After a failed sync, Linux considers the pages written:
    /// readers see what is not on the disk, and the next sync succeeds.
    /// </summary>
    /// <exception cref="IOException">The sync failed, or the file does not exist.</exception>
    public static void ForgetMemory(string path)
    {
        if (!OperatingSystem.IsLinux()) return;
        using var file = System.IO.File.OpenHandle(
            path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);

        // Only pages that are considered written can be dropped.
        Flush(file, path);
        var error = Advise(file, offset: 0, length: 0, DontNeed);
        if (error != 0) throw new IOException($"Can't read {path} from the disk: {new Win32Exception(error).Message}");
    }

    /// <summary>Syncs the entries of a folder to disk: created, renamed and deleted files. NTFS does this by itself.</summary>
    /// <exception cref="IOException">The sync failed, or the folder does not exist.</exception>
    public static void Folder(string path)
    {
        if (OperatingSystem.IsWindows()) return;
        using var folder = new SafeFileHandle(Open(path, OpenReadOnly), ownsHandle: true);
        if (folder.IsInvalid)
            throw new IOException($"Can't open {path}: {new Win32Exception(Marshal.GetLastPInvokeError()).Message}");
        Flush(folder, path);
    }

    /// <summary>
    /// Replaces the contents of a file atomically and durably: a later reader sees the old or the new contents.
    /// </summary>
    /// <exception cref="IOException">The file can't be written.</exception>
    /// <exception cref="UnauthorizedAccessException">The file can't be written.</exception>
    public static void Replace(string path, string content)
    {
        var next = path + ".new";
        System.IO.File.WriteAllText(next, content);
        Move(next, path, overwrite: true);
    }

    /// <summary>Gives a file its final name once its contents are durable, and makes the name durable too.</summary>
    public static void Move(string written, string path, bool overwrite)
    {
        File(written);
        System.IO.File.Move(written, path, overwrite);
        Folder(Path.GetDirectoryName(Path.GetFullPath(path))!);
    }

    /// <summary>
    /// Syncs the contents of an open file to disk. <see cref="RandomAccess.FlushToDisk"/> ignores a failed sync on Linux: .NET
    /// 10.0.12 returns as if it had worked.
    /// </summary>
    /// <exception cref="IOException">The sync failed.</exception>
    public static void Flush(SafeFileHandle file, string path)
    {
        if (!OperatingSystem.IsLinux())
        {
            RandomAccess.FlushToDisk(file);
            return;
        }

        if (Sync(file) == 0 || Marshal.GetLastPInvokeError() is var error && NothingToSync.Contains(error)) return;
        throw new FailedSyncException($"Can't sync {path}: {new Win32Exception(error).Message}", error);
    }

    [DllImport("libc", EntryPoint = "fsync", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Sync(SafeFileHandle file);

    [DllImport("libc", EntryPoint = "posix_fadvise")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Advise(SafeFileHandle file, nint offset, nint length, int advice);

    [DllImport("libc", EntryPoint = "open", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Open([MarshalAs(UnmanagedType.LPUTF8Str)] string path, int flags);
}

/// <summary>The disk did not take what was to become durable.</summary>
/// <param name="message">What was not synced, and why.</param>
/// <param name="error">The error number of the operating system.</param>
internal sealed class FailedSyncException(string message, int error) : IOException(message, error);
