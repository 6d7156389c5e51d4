using System.Globalization;
using Raft.Actors.Storage;
using Raft.Actors.Stores;

namespace Raft.Actors.RocksDb;

/// <summary>The stores of one replica, each in a folder that is named by its id. Nothing is created before the first.</summary>
/// <param name="place">Where they are.</param>
/// <param name="process">Returns what they share with the other stores of the process.</param>
internal sealed class RocksFolder(StorePlace place, Func<ProcessStores> process) : IStoreFolder
{
    /// <summary>Ends the name of a folder that is being deleted, so that half of a store is never taken for one.</summary>
    private const string Deleted = ".deleted";

    private readonly Lock _lock = new();
    private readonly HashSet<long> _open = [];
    private readonly HashSet<long> _pinned = [];
    private string? _path = place.Path;
    private bool _hasSwept;

    public bool IsDurable => place.IsDurable;

    public string? WhyUnusable => Process.WhyUnusable;

    public long BufferBytes => place.IsOff ? long.MaxValue : Process.BufferBytes;

    public long TailBytes => 16 << 20;

    public (long Total, long Free) Space
    {
        get
        {
            var existing = _path ?? Path.GetTempPath();
            while (!Directory.Exists(existing) && Path.GetDirectoryName(existing) is { } parent) existing = parent;
            var drive = new DriveInfo(existing);
            return (drive.TotalSize, drive.AvailableFreeSpace);
        }
    }

    public DiskBudget.Share Budget => place.Budget;

    public TimeSpan ScrubPause { get; init; } = TimeSpan.FromHours(1);

    public IReadOnlyList<long> ClosedIds
    {
        get
        {
            lock (_lock) return [.. Stores().Where(id => !_open.Contains(id))];
        }
    }

    public IReadOnlyList<long> Unused { get; set; } = [];

    private ProcessStores Process => field ??= process();

    /// <summary>Returns the size of the files in a folder, which may change meanwhile; 0 if it can't be read.</summary>
    public static long SizeOf(string folder) => BestEffort.OnDisk(
        () => new DirectoryInfo(folder).EnumerateFiles().Sum(file => file.Exists ? file.Length : 0), otherwise: 0L);

    public IDisposable Join() => Process.Join();

    public IOrderedStore Create(long id) => Guarded(() =>
    {
        _path ??= TemporaryFolders.Next();
        var path = PathOf(id);
        if (Directory.Exists(path)) Delete(path);
        _pinned.Remove(id);
        CreateDurably(path);
        return Open(id, isNew: true);
    })!;

    public IOrderedStore? Open(long id) =>
        Guarded(() => _path is not null && Directory.Exists(PathOf(id)) ? Open(id, isNew: false) : null);

    public StoreFiles FilesOf(long id) => _path is null ? new("", 0) : new(PathOf(id), SizeOf(PathOf(id)));

    public void Pin(long id)
    {
        // If this fails, the next look at the store tries again.
        BestEffort.OnDisk(() =>
        {
            lock (_lock) _pinned.Add(id);
            if (File.Exists(PinOf(id))) return;
            File.Create(PinOf(id)).Dispose();
            FileSync.Folder(PathOf(id));
        });
    }

    public bool IsPinned(long id)
    {
        lock (_lock) return _pinned.Contains(id) || File.Exists(PinOf(id));
    }

    public bool Delete(long id)
    {
        lock (_lock)
        {
            if (_open.Contains(id) || _path is null || !Directory.Exists(PathOf(id))) return false;
            return BestEffort.OnDisk(() => Delete(PathOf(id)));
        }
    }

    /// <summary>Each work has a thread of its own. The pool's few threads run the actors, and a commit blocks for long.</summary>
    public void Run(Action work, Action<Exception?> then) => Task.Factory
        .StartNew(work, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default)
        .ContinueWith(
            ended => then(ended.Exception?.InnerException), CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously,
            TaskScheduler.Default);

    /// <summary>A checkpoint will rely on the folder, so each name on its path must be on disk.</summary>
    private static void CreateDurably(string path)
    {
        if (Directory.Exists(path)) return;
        var parent = Path.GetDirectoryName(path)!;
        CreateDurably(parent);
        if (OperatingSystem.IsWindows()) Directory.CreateDirectory(path);
        else Directory.CreateDirectory(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        FileSync.Folder(parent);
    }

    private string PathOf(long id) => Path.Combine(_path!, id.ToString("x16", CultureInfo.InvariantCulture));

    private string PinOf(long id) => Path.Combine(PathOf(id), "pinned");

    /// <summary>Finds the stores, and finishes the deletions that an earlier process has begun.</summary>
    private List<long> Stores()
    {
        var ids = new List<long>();

        // Opening a store reports a folder that can't be read.
        BestEffort.OnDisk(() =>
        {
            foreach (var path in Directory.Exists(_path) ? Directory.GetDirectories(_path) : [])
            {
                if (path.EndsWith(Deleted, StringComparison.Ordinal) && !_hasSwept) Delete(path);
                var isNumber =
                    long.TryParse(Path.GetFileName(path), NumberStyles.HexNumber, CultureInfo.InvariantCulture, out var id);
                if (isNumber && path == PathOf(id)) ids.Add(id);
            }

            _hasSwept = true;
        });

        return ids;
    }

    private RocksStore Open(long id, bool isNew)
    {
        if (_open.Contains(id)) throw new IOException($"The state store {PathOf(id)} is still open.");
        var store = new RocksStore(Process.Engine, PathOf(id), id, isNew) { Closed = () => OnClosed(id) };
        _open.Add(id);
        return store;
    }

    private void OnClosed(long id)
    {
        lock (_lock) _open.Remove(id);
        if (place.Path is null) Delete(id);
    }

    /// <summary>What a failure leaves is found again by the next process.</summary>
    private void Delete(string path)
    {
        var renamed = path.EndsWith(Deleted, StringComparison.Ordinal) ? path : $"{path}.{Guid.NewGuid():n}{Deleted}";
        if (renamed != path) Directory.Move(path, renamed);
        Run(() => Directory.Delete(renamed, recursive: true), _ => { });
    }

    private IOrderedStore? Guarded(Func<IOrderedStore?> open)
    {
        try
        {
            lock (_lock) return open();
        }
        catch (UnauthorizedAccessException e)
        {
            throw new IOException(e.Message, e);
        }
    }
}
