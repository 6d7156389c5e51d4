using System.ComponentModel;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Raft.Faults.Cluster;

/// <summary>
/// An ext4 file system in a file, which can lose its power. What was not synced is then gone, as after a power failure of a
/// machine whose disk has no cache of its own.
/// </summary>
internal sealed class PowerDisk : IAsyncDisposable
{
    private const string Size = "1G";
    private const nuint Shutdown = 0x8004587D;

    /// <summary>Neither the data in memory nor the journal of the file system is written.</summary>
    private const uint NoLogFlush = 2;

    private readonly string _image;

    private PowerDisk(string folder)
    {
        _image = $"{folder}.ext4";
        Folder = folder;
    }

    /// <summary>Why there can't be one; null if there can.</summary>
    public static string? WhyNot => !File.Exists("/dev/loop-control") ? "no loop devices"
        : !File.ReadAllText("/proc/filesystems").Contains("ext4", StringComparison.Ordinal) ? "no ext4"
        : null;

    /// <summary>Where it is mounted.</summary>
    public string Folder { get; }

    /// <summary>Creates an empty disk and mounts it.</summary>
    /// <exception cref="InvalidOperationException">That is not possible.</exception>
    public static async Task<PowerDisk> MountAsync(string folder)
    {
        var disk = new PowerDisk(Directory.CreateDirectory(folder).FullName);
        await ChildProcess.ExpectAsync(["truncate", "--size", Size, disk._image]);
        await ChildProcess.ExpectAsync(["mkfs.ext4", "-q", disk._image]);
        await disk.MountAsync();
        return disk;
    }

    /// <summary>The power fails: from this moment on nothing reaches the disk, and every sync fails.</summary>
    /// <exception cref="Win32Exception">The file system can't be shut down.</exception>
    public void CutPower()
    {
        using var folder = new SafeFileHandle(Open(Folder, flags: 0), ownsHandle: true);
        var how = NoLogFlush;
        if (folder.IsInvalid || Control(folder, Shutdown, ref how) != 0) throw new Win32Exception(Marshal.GetLastPInvokeError());
    }

    /// <summary>The power is back: the disk has what was on it. No process may use it.</summary>
    public async Task RestoreAsync()
    {
        await ChildProcess.ExpectAsync(["umount", Folder]);
        await MountAsync();
    }

    /// <summary>Removes the disk. No process may use it.</summary>
    public async ValueTask DisposeAsync()
    {
        await ChildProcess.ExpectAsync(["umount", Folder]);
        File.Delete(_image);
    }

    private Task<string> MountAsync() => ChildProcess.ExpectAsync(["mount", "-o", "loop", _image, Folder]);

    [DllImport("libc", EntryPoint = "open", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Open([MarshalAs(UnmanagedType.LPUTF8Str)] string path, int flags);

    [DllImport("libc", EntryPoint = "ioctl", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Control(SafeFileHandle file, nuint request, ref uint argument);
}
