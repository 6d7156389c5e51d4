using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Raft.Actors.Storage;

namespace Raft.Actors.Archives;

/// <summary>Keeps each object in a file that only its owner can read. Several machines can share the folder.</summary>
[SuppressMessage("Design", "CA1001", Justification = "A semaphore without a wait handle has nothing to release.")]
internal sealed class FolderBackupStore(string root) : IBackupStore, ISortingStore
{
    /// <summary>The folder of files that are being written. No object can have this name.</summary>
    private const string Drafts = "~drafts";
    private const int WriteBytes = 1 << 20;

    /// <summary>Without these syncs, the last one of a large file would take so long that the store seems to hang.</summary>
    private const int SyncBytes = 32 * WriteBytes;

    /// <summary>A mount that hangs keeps every thread that touches it.</summary>
    private const int MaxThreads = 4;
    private const int ErrorExists = 17;

    private static readonly TimeSpan AbandonedAfter = TimeSpan.FromHours(1);

    private readonly SemaphoreSlim _threads = new(MaxThreads);
    private long _namesRead;

    public string Address { get; } = Path.TrimEndingDirectorySeparator(Path.GetFullPath(root));

    public long NamesRead => Volatile.Read(ref _namesRead);

    public async Task<bool> CreateAsync(string name, Stream content, long length, CancellationToken cancellationToken)
    {
        var path = PathOf(name);
        var draft = await RunAsync(CreateDraft, cancellationToken).ConfigureAwait(false);
        try
        {
            await RunAsync(() => DeleteAbandoned(draft.Name), cancellationToken).ConfigureAwait(false);
            var parts = UploadParts.ReadAsync(content, length, WriteBytes, cancellationToken);
            await foreach (var part in parts.ConfigureAwait(false))
                await RunAsync(() => Append(draft, part), cancellationToken).ConfigureAwait(false);
            return await RunAsync(() => Publish(draft, path), cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            await RunAsync(() => Discard(draft), CancellationToken.None).ConfigureAwait(false);
        }
    }

    public Task<Stream?> OpenAsync(string name, CancellationToken cancellationToken) =>
        RunAsync<Stream?>(() => Open(PathOf(name)), cancellationToken);

    public async IAsyncEnumerable<BackupObject> ListAsync(
        string folder, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        // The lengths are read page by page, because most callers need only the first objects.
        var names = await RunAsync(() => NamesIn(StoreNames.CheckedFolder(folder), cancellationToken), cancellationToken)
            .ConfigureAwait(false);
        foreach (var page in names.Chunk(256))
        {
            foreach (var found in await RunAsync(() => Measure(page), cancellationToken).ConfigureAwait(false))
                yield return found;
        }
    }

    public Task DeleteAsync(string name, CancellationToken cancellationToken) =>
        RunAsync(() => Delete(PathOf(name)), cancellationToken);

    private string PathOf(string name) => Path.Combine(Address, StoreNames.Checked(name));

    private async Task RunAsync(Action work, CancellationToken stop) =>
        await RunAsync(
            () =>
            {
                work();
                return true;
            },
            stop).ConfigureAwait(false);

    /// <summary>Leaves the caller's thread, so that the caller can give up on a mount that hangs.</summary>
    private async Task<T> RunAsync<T>(Func<T> work, CancellationToken stop)
    {
        await _threads.WaitAsync(stop).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        try
        {
            return work();
        }
        catch (UnauthorizedAccessException e)
        {
            throw new IOException(e.Message, e);
        }
        finally
        {
            _threads.Release();
        }
    }

    private FileStream CreateDraft()
    {
        CreateFolder(Path.Combine(Address, Drafts));
        return PrivateFiles.Create(Path.Combine(Address, Drafts, Path.GetRandomFileName()));
    }

    private static void CreateFolder(string path)
    {
        if (Directory.Exists(path) || Path.GetDirectoryName(path) is not { } parent) return;
        CreateFolder(parent);
        if (OperatingSystem.IsWindows()) Directory.CreateDirectory(path);
        else Directory.CreateDirectory(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        FileSync.Folder(parent);
    }

    /// <summary>The new draft tells the time, because a file server has a clock of its own.</summary>
    private static void DeleteAbandoned(string draft)
    {
        var limit = File.GetLastWriteTimeUtc(draft) - AbandonedAfter;
        foreach (var other in Directory.GetFiles(Path.GetDirectoryName(draft)!))
        {
            if (File.GetLastWriteTimeUtc(other) < limit) DeleteDraft(other);
        }
    }

    private static void Append(FileStream draft, ArraySegment<byte> part)
    {
        draft.Write(part);
        if (draft.Position % SyncBytes == 0) FileSync.Flush(draft.SafeFileHandle, draft.Name);
    }

    private static bool Publish(FileStream draft, string path)
    {
        FileSync.Flush(draft.SafeFileHandle, draft.Name);
        draft.Dispose();
        var folder = Path.GetDirectoryName(path)!;
        CreateFolder(folder);
        var created = OperatingSystem.IsWindows() ? TryMove(draft.Name, path) : TryLink(draft.Name, path);
        FileSync.Folder(folder);
        return created;
    }

    private static bool TryMove(string draft, string path)
    {
        try
        {
            File.Move(draft, path, overwrite: false);
            return true;
        }
        catch (IOException) when (File.Exists(path))
        {
            return false;
        }
    }

    /// <summary>On Unix, File.Move checks and then renames, so that two writers can both succeed.</summary>
    private static bool TryLink(string draft, string path)
    {
        if (Link(draft, path) == 0) return true;
        var error = Marshal.GetLastPInvokeError();
        if (error == ErrorExists) return false;
        throw new IOException($"Can't create {path} as a hard link: {new Win32Exception(error).Message}.");
    }

    private static void Discard(FileStream draft)
    {
        draft.Dispose();
        DeleteDraft(draft.Name);
    }

    private static void DeleteDraft(string path)
    {
        try
        {
            File.Delete(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // A later write tries again.
        }
    }

    private static FileStream? Open(string path)
    {
        try
        {
            return new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.Read | FileShare.Delete, bufferSize: 0);
        }
        catch (IOException e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }

    private string[] NamesIn(string folder, CancellationToken stop)
    {
        string NameOf(string file)
        {
            stop.ThrowIfCancellationRequested();
            Interlocked.Increment(ref _namesRead);
            return folder + Path.GetFileName(file);
        }

        try
        {
            var names = Directory.EnumerateFiles(Path.Combine(Address, folder)).Select(NameOf);
            return [.. names.Where(StoreNames.IsName).Order(StringComparer.Ordinal)];
        }
        catch (DirectoryNotFoundException)
        {
            return File.Exists(Address) ? throw new IOException($"{Address} is a file, not a folder.") : [];
        }
    }

    private List<BackupObject> Measure(string[] names)
    {
        List<BackupObject> objects = [];
        foreach (var name in names)
        {
            try
            {
                objects.Add(new BackupObject(name, new FileInfo(PathOf(name)).Length));
            }
            catch (FileNotFoundException)
            {
                // It has been deleted since.
            }
        }

        return objects;
    }

    private static void Delete(string path)
    {
        try
        {
            File.Delete(path);
            FileSync.Folder(Path.GetDirectoryName(path)!);
        }
        catch (DirectoryNotFoundException)
        {
            // Then the object does not exist either.
        }
    }

    [DllImport("libc", EntryPoint = "link", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Link(
        [MarshalAs(UnmanagedType.LPUTF8Str)] string existing, [MarshalAs(UnmanagedType.LPUTF8Str)] string path);
}
