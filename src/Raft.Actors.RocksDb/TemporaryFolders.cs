using Raft.Actors.Storage;

namespace Raft.Actors.RocksDb;

/// <summary>
/// Folders for the stores of nodes whose journal has no folder. They are in one temporary folder, which the process holds, so
/// that the next process can tell those that killed ones have left.
/// </summary>
internal static class TemporaryFolders
{
    private const string Prefix = "raft-state-stores-";

    private static readonly Lazy<(string Path, FileStream Held)> Root = new(Create, LazyThreadSafetyMode.PublicationOnly);
    private static int _folders;

    /// <summary>Returns the path of a further folder.</summary>
    public static string Next() => Path.Combine(Root.Value.Path, $"{Interlocked.Increment(ref _folders)}");

    private static (string, FileStream) Create()
    {
        foreach (var left in Directory.GetDirectories(Path.GetTempPath(), $"{Prefix}*")) DeleteUnlessHeld(left);
        var path = Directory.CreateTempSubdirectory(Prefix).FullName;
        return (path, Hold(path, FileMode.CreateNew));
    }

    private static FileStream Hold(string folder, FileMode mode) =>
        new(Path.Combine(folder, "lock"), mode, FileAccess.Write, FileShare.None);

    private static void DeleteUnlessHeld(string folder)
    {
        // This fails if its process runs, or is another user's.
        BestEffort.OnDisk(() =>
        {
            Hold(folder, FileMode.Open).Dispose();
            Directory.Delete(folder, recursive: true);
        });
    }
}
