using Raft.Actors.Storage;

namespace Raft.Hosting.Settings;

/// <summary>The folder of a node that lives as long as its host.</summary>
internal sealed class TemporaryNode : IDisposable
{
    public string Folder { get; } = Directory.CreateTempSubdirectory("raft-").FullName;

    public void Dispose()
    {
        // The node may not have closed a file yet, or the folder may be gone. A test must not fail for that.
        BestEffort.OnDisk(() => Directory.Delete(Folder, recursive: true));
    }
}
