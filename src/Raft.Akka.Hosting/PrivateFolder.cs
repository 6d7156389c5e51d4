namespace Raft.Hosting;

/// <summary>
/// Keeps the folders with a node's data and keys out of git. The package's targets know them by the first line of that file,
/// and keep them out of a published program.
/// <c>Raft:Data</c> itself may be a folder of the application's, so it is left alone.
/// </summary>
internal static class PrivateFolder
{
    /// <param name="folder">The folder; null or a missing one is ignored.</param>
    public static void Mark(string? folder)
    {
        try
        {
            if (Directory.Exists(folder) && Path.Combine(folder, ".gitignore") is var file && !File.Exists(file))
                File.WriteAllText(file, "# Raft keeps data or keys here.\n*\n");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // A folder that is full or read-only is not in a working copy.
        }
    }
}
