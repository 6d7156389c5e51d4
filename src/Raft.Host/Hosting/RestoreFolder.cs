using Raft.Actors.Sql;
using Raft.Actors.Storage;
using Raft.Programs.Configuration;

namespace Raft.Host.Hosting;

/// <summary>
/// The data folder that a restore fills. It may be a mount point or a link, and its parent may be read-only, so it stays where it
/// is: the files are written in a folder inside it, and no node starts while that exists.
/// </summary>
internal sealed class RestoreFolder : IDisposable
{
    /// <summary>What an empty folder may have: from the file system, from a node that was refused, from a restore.</summary>
    private static readonly string[] Harmless = ["lost+found", FolderLock.LockFile, ServiceFolder.UnfinishedRestore];

    private readonly string _path;
    private readonly bool _isNew;
    private readonly FileStream _lock;
    private bool _hasMoved;

    /// <summary>Creates the folder if it is missing, and locks it.</summary>
    /// <exception cref="StartupException">The folder can't be written, or another process holds it.</exception>
    /// <exception cref="IOException">The remains of an earlier restore can't be deleted.</exception>
    public RestoreFolder(string path)
    {
        _path = Path.GetFullPath(path);
        _isNew = !Path.Exists(_path);
        _lock = ProgramJournals.Lock(_path)
            ?? throw new StartupException($"The data folder {_path} is locked by another process.");
        if (Directory.Exists(Unfinished)) Directory.Delete(Unfinished, recursive: true);
        Directory.CreateDirectory(Unfinished);
    }

    /// <summary>The data folder to write.</summary>
    public string Unfinished => Path.Combine(_path, ServiceFolder.UnfinishedRestore);

    /// <summary>Returns whether a folder is missing, or has nothing that a restore could destroy.</summary>
    public static bool IsEmpty(string path) =>
        !Directory.Exists(path) || Directory.EnumerateFileSystemEntries(path).All(e => Harmless.Contains(Path.GetFileName(e)));

    /// <summary>A backup is verified before it is written, so a pipe is saved to a file that ends with its stream.</summary>
    public async Task<FileStream> SeekableAsync(FileStream backup, CancellationToken cancellationToken)
    {
        if (backup.CanSeek) return backup;
        var path = Path.Combine(Unfinished, "backup");
        await using (var copy = PrivateFiles.Create(path)) await backup.CopyToAsync(copy, cancellationToken);
        return new FileStream(path, new FileStreamOptions { Options = FileOptions.DeleteOnClose });
    }

    /// <summary>Moves the files to their place.</summary>
    /// <exception cref="IOException">The disk failed.</exception>
    public void Finish()
    {
        _hasMoved = true;
        File.Delete(Path.Combine(Unfinished, FolderLock.LockFile));
        foreach (var entry in Directory.GetFileSystemEntries(Unfinished))
            Directory.Move(entry, Path.Combine(_path, Path.GetFileName(entry)));
        FileSync.Folder(_path);
        Directory.Delete(Unfinished);
        FileSync.Folder(_path);
    }

    /// <summary>Releases the folder. After a failure it is as it was before.</summary>
    public void Dispose()
    {
        if (!_hasMoved) Directory.Delete(Unfinished, recursive: true);
        _lock.Dispose();
        if (_hasMoved) return;
        File.Delete(_lock.Name);
        if (_isNew) Directory.Delete(_path);
    }
}
