using Raft.Actors.Storage;
using Raft.Actors.Stores;

namespace Raft.Actors.RocksDb;

/// <summary>
/// The file that keeps a damaged store from being opened again. A file that can't be read counts as damage only for as long as
/// that lasts: shared storage can fail for all replicas at once, and come back.
/// </summary>
/// <param name="folder">The folder of the store.</param>
internal sealed class DamageMark(string folder)
{
    private const string Unreadable = "a file can't be read: ";

    /// <summary>EIO. Other reasons not to open a file, such as a limit of open files, say nothing about the disk.</summary>
    private const int InputOutputError = 5;

    private readonly string _file = Path.Combine(folder, "damaged");

    /// <exception cref="DamagedStoreException">The store is marked, and the reason still holds.</exception>
    public void RequireNone()
    {
        if (!File.Exists(_file)) return;
        var why = File.ReadAllText(_file);
        if (!why.StartsWith(Unreadable, StringComparison.Ordinal) || NamesUnreadableFile(why))
            throw new DamagedStoreException(why);
        File.Delete(_file);
    }

    /// <summary>Returns the damage behind a failure; null if the files are sound, as after a full disk.</summary>
    public DamagedStoreException? DamageBehind(IOException failure) =>
        failure as DamagedStoreException ?? (NamesUnreadableFile(failure.Message) ? new(Unreadable + failure.Message) : null);

    public void Write(string why)
    {
        // If this fails, the next read of the damage tries again.
        BestEffort.OnDisk(() => File.WriteAllText(_file, why));
    }

    private static bool IsUnreadable(string file)
    {
        var isOpen = false;
        try
        {
            using var stream = new FileStream(file, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, 0);
            isOpen = true;
            stream.CopyTo(Stream.Null);
            return false;
        }
        catch (IOException e)
        {
            return isOpen || e.HResult == InputOutputError;
        }
    }

    /// <summary>RocksDB's texts differ by platform and call, but name the file. Reading it shows what is wrong.</summary>
    private bool NamesUnreadableFile(string error) =>
        Directory.GetFiles(folder)
            .Any(file => error.Contains(Path.GetFileName(file), StringComparison.Ordinal) && IsUnreadable(file));
}
