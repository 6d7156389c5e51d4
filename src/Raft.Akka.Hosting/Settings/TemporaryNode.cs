namespace Raft.Hosting.Settings;

/// <summary>The folder of a node that lives as long as its host.</summary>
internal sealed class TemporaryNode : IDisposable
{
    public string Folder { get; } = Directory.CreateTempSubdirectory("raft-").FullName;

    public void Dispose()
    {
        try
        {
            Directory.Delete(Folder, recursive: true);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The node has not closed a file yet, or the folder is gone. A test must not fail for that.
        }
    }
}
