using System.Diagnostics;
using Xunit;

namespace Raft.Host.Tests.Storage;

/// <summary>A disk of some megabytes in memory, which tests can fill.</summary>
internal sealed class SmallDisk : IDisposable
{
    private readonly TempFolder _place = new();

    /// <param name="megabytes">The size of the disk.</param>
    public SmallDisk(int megabytes) => Run("mount", "-t", "tmpfs", "-o", $"size={megabytes}m", "raft-test", _place.Path);

    /// <summary>Why there can't be one; null if there can.</summary>
    public static string? WhyNot => OperatingSystem.IsLinux() && Environment.IsPrivilegedProcess && CanMount()
        ? null
        : "Only root can mount a small disk.";

    /// <summary>The folder on the disk.</summary>
    public string Path => _place.Path;

    /// <summary>Takes all space that is left.</summary>
    public void Fill()
    {
        using var filler = new FileStream(Filler, FileMode.Append, FileAccess.Write, FileShare.None, bufferSize: 0);
        var page = new byte[4096];
        try
        {
            while (true) filler.Write(page);
        }
        catch (IOException)
        {
            // The disk is full.
        }
    }

    /// <summary>Gives the space back.</summary>
    public void Free() => File.Delete(Filler);

    public void Dispose()
    {
        Run("umount", "--lazy", _place.Path);
        _place.Dispose();
    }

    private string Filler => _place.File("filler");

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
internal sealed class SmallDiskFactAttribute : FactAttribute
{
    public SmallDiskFactAttribute() => Skip = SmallDisk.WhyNot;
}
