using Xunit;

namespace Raft.Host.Tests.Storage;

/// <summary>
/// A file system whose disk stops storing what is new: its image is a file with holes on a <see cref="SmallDisk"/>, which gets
/// full.
/// </summary>
internal sealed class LosingDisk : IDisposable
{
    private const int Megabytes = 48;

    private readonly SmallDisk _store = new(Megabytes);
    private readonly TempFolder _place = new();

    public LosingDisk()
    {
        try
        {
            var image = Path.Combine(_store.Path, "image");
            using (var file = new FileStream(image, FileMode.CreateNew)) file.SetLength(2L * Megabytes << 20);
            SmallDisk.Run("mkfs.ext4", "-q", "-O", "^has_journal", image);

            // Without dioread_lock, some kernels fail the reads of lost blocks, and do not show what the disk has there.
            SmallDisk.Run("mount", "-o", "loop,dioread_lock", image, _place.Path);
        }
        catch
        {
            _place.Dispose();
            _store.Dispose();
            throw;
        }
    }

    /// <summary>Why there can't be one; null if there can.</summary>
    public static string? WhyNot => SmallDisk.WhyNot ?? (CanMount() ? null : "Loop devices can't be mounted here.");

    /// <summary>The path of a file on the disk.</summary>
    public string File => _place.File("file");

    /// <summary>From now on, only what has a place on the disk can be stored.</summary>
    public void BeginToLose() => _store.Fill();

    public void Dispose()
    {
        SmallDisk.Run("umount", _place.Path);
        _place.Dispose();
        _store.Dispose();
    }

    private static bool CanMount()
    {
        try
        {
            using var disk = new LosingDisk();
            return true;
        }
        catch (Exception e) when (e is InvalidOperationException or System.ComponentModel.Win32Exception)
        {
            return false;
        }
    }
}

/// <summary>A test that needs a <see cref="LosingDisk"/>; without loop devices it is reported as skipped.</summary>
internal sealed class LosingDiskFactAttribute : FactAttribute
{
    public LosingDiskFactAttribute() => Skip = LosingDisk.WhyNot;
}
