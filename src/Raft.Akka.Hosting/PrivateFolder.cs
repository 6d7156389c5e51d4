using Raft.Actors.Storage;

namespace Raft.Hosting;

/// <summary>
/// Keeps a node's data and keys out of git; the package's targets keep them out of a published program. <c>Raft:Data</c> itself
/// may be a folder of the application's, so it is left alone.
/// </summary>
internal static class PrivateFolder
{
    private static readonly string[] Keys = [".lock", "ca.pem", "ca-key.pem", "node-*.pem", "client-*.pem"];

    /// <param name="folder">A folder that has only files of ours; null or a missing one is ignored.</param>
    public static void Mark(string? folder) => Ignore(folder, ["*"]);

    /// <param name="folder">A folder with certificates, in which the application may have others.</param>
    public static void MarkKeys(string? folder) => Ignore(folder, Keys);

    private static void Ignore(string? folder, string[] patterns)
    {
        // A folder that is full or read-only is not in a working copy.
        BestEffort.OnDisk(() =>
        {
            if (!Directory.Exists(folder)) return;
            var file = Path.Combine(folder, ".gitignore");
            if (!File.Exists(file)) File.WriteAllLines(file, [".gitignore", .. patterns]);
            else if (patterns.Except(File.ReadAllLines(file)).ToArray() is [_, ..] missing)
                File.AppendAllLines(file, ["", .. missing]);
        });
    }
}
