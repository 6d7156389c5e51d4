namespace Raft.Testing;

/// <summary>A folder that is deleted after the test.</summary>
public sealed class TempFolder : IDisposable
{
    private const string Memory = "/dev/shm";

    private readonly DirectoryInfo _folder;

    /// <param name="isInMemory">Whether the folder may be in memory, where a sync takes no time, if the machine has that.</param>
    public TempFolder(bool isInMemory = false) => _folder = isInMemory && Directory.Exists(Memory)
        ? Directory.CreateDirectory(System.IO.Path.Combine(Memory, $"raft-test-{Guid.NewGuid():N}"))
        : Directory.CreateTempSubdirectory("raft-test-");

    public string Path => _folder.FullName;

    public string File(string name) => System.IO.Path.Combine(Path, name);

    public void Dispose() => _folder.Delete(recursive: true);
}
