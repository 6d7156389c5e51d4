using System.Diagnostics;
using Xunit;

namespace Raft.Testing;

/// <summary>A disk of some megabytes in memory, which tests can fill.</summary>
public sealed class SmallDisk : IDisposable
{
    /// <param name="megabytes">The size of the disk.</param>
    public SmallDisk(int megabytes) => Run("mount", "-t", "tmpfs", "-o", $"size={megabytes}m", "raft-test", Path);

    /// <summary>Why there can't be one; null if there can.</summary>
    public static string? WhyNot => OperatingSystem.IsLinux() && Environment.IsPrivilegedProcess && CanMount()
        ? null
        : "Only root can mount a small disk.";

    /// <summary>The folder on the disk.</summary>
    public TempFolder Folder { get; } = new();

    public string Path => Folder.Path;

    public void Resize(int megabytes) => Run("mount", "-o", $"remount,size={megabytes}m", Path);

    /// <summary>Takes all space that is left, or all but some bytes.</summary>
    public void Fill(long leaving = 0)
    {
        using var filler = new FileStream(Filler, FileMode.Append, FileAccess.Write, FileShare.None, bufferSize: 0);
        var page = new byte[4096];
        try
        {
            while (true) filler.Write(page);
        }
        catch (IOException)
        {
            if (leaving > 0) filler.SetLength(filler.Length - leaving);
        }
    }

    /// <summary>Gives the space back.</summary>
    public void Free() => File.Delete(Filler);

    public void Dispose()
    {
        Run("umount", "--lazy", Path);
        Folder.Dispose();
    }

    private string Filler => Folder.File("filler");

    private static bool CanMount()
    {
        try
        {
            using var disk = new SmallDisk(megabytes: 1);
            return true;
        }
        catch (InvalidOperationException)
        {
            return false;
        }
    }

    /// <summary>Runs a program to its end.</summary>
    /// <exception cref="InvalidOperationException">It failed.</exception>
    public static void Run(string program, params string[] args)
    {
        using var process = Process.Start(new ProcessStartInfo(program, args) { RedirectStandardError = true })!;
        var error = process.StandardError.ReadToEnd();
        process.WaitForExit();
        if (process.ExitCode != 0) throw new InvalidOperationException($"{program} failed: {error}");
    }
}

/// <summary>A test that needs a <see cref="SmallDisk"/>; without root it is reported as skipped.</summary>
public sealed class SmallDiskFactAttribute : FactAttribute
{
    public SmallDiskFactAttribute() => Skip = SmallDisk.WhyNot;
}
