using Raft.Actors.StateMachines.KeyValue.Access;
using Raft.Actors.Storage;

namespace Raft.Actors.AspNetCore.Access;

/// <summary>The file with a token that a server creates for itself. Only its owner can read it.</summary>
internal static class TokenFile
{
    /// <summary>Processes that share the file may start at once, and must all end with the same token.</summary>
    /// <exception cref="IOException">The file can't be created.</exception>
    /// <exception cref="UnauthorizedAccessException">The file can't be created.</exception>
    public static void CreateIfMissing(string file)
    {
        if (File.Exists(file)) return;
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        var next = $"{file}.{Guid.NewGuid():N}";
        try
        {
            using (var writer = new StreamWriter(PrivateFiles.Create(next))) writer.WriteLine(TokenSecret.New());
            FileSync.Move(next, file, overwrite: false);
        }
        catch (IOException) when (File.Exists(file))
        {
            // Another process was faster.
        }
        finally
        {
            BestEffort.OnDisk(() => File.Delete(next));
        }
    }
}
