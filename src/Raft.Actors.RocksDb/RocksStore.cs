using System.Collections.Concurrent;
using System.Globalization;
using System.Runtime.InteropServices;
using Raft.Actors.Stores;

namespace Raft.Actors.RocksDb;

/// <summary>A state store that is one RocksDB database in a folder of its own.</summary>
internal sealed class RocksStore : IOrderedStore
{
    /// <summary>A read may have to look into each such file. RocksDB itself slows down only writes to its log.</summary>
    private const ulong MaxUnmergedFiles = 48;

    private static readonly TimeSpan MergeWait = TimeSpan.FromMilliseconds(50);

    private readonly RocksEngine _engine;
    private readonly string _path;
    private readonly DamageMark _mark;
    private readonly nint _db;
    private readonly MergeHold _hold;
    private readonly NativeUse _use = new();
    private readonly ConcurrentDictionary<View, bool> _views = [];
    private long _commits;
    private long _defragmentedAt = -1;

    /// <exception cref="IOException">The database can't be opened.</exception>
    public RocksStore(RocksEngine engine, string path, long id, bool isNew)
    {
        (_engine, _path, Id, _mark) = (engine, path, id, new DamageMark(path));
        try
        {
            _mark.RequireNone();
            IncomingFiles.DeleteIn(path);
            nint error = 0;
            var holdsMerges = !isNew && MergeHold.IsNeeded(RocksFolder.SizeOf(path), FreeBytes);
            _db = Native.Open(isNew ? engine.Creating : holdsMerges ? engine.Holding : engine.Options, path, ref error);
            RocksEngine.Check(error);
            _hold = new MergeHold(engine, _db, holdsMerges);
        }
        catch (IOException e) when (_mark.DamageBehind(e) is { } damage)
        {
            throw damage;
        }
    }

    public long Id { get; }

    /// <summary>Learns that the database is closed.</summary>
    public Action? Closed { private get; init; }

    public bool HasOldViews => _views.Keys.Any(view => view.Commits < Volatile.Read(ref _commits));

    public long Bytes => Use(0, static (store, _) => (long)store.Count("total-sst-files-size"));

    public long ScratchBytes => Math.Max(0, RocksFolder.SizeOf(_path) - Bytes);

    public bool IsFragmented => Use(0, static (store, _) => store.DueMerges().Any());

    private long FreeBytes => new DriveInfo(_path).AvailableFreeSpace;

    public byte[]? Get(byte[] key) => Use(key, static (store, key) => RocksReads.Get(store._db, store._engine.Reading, key));

    public StorePage Scan(StoreScan scan) => Use(scan, static (store, scan) => RocksReads.Scan(store._db, snapshot: 0, scan));

    public IStoreView OpenView() => Use(0, static (store, _) => new View(store));

    public void Commit(IEnumerable<StoreChange> changes) => Use(changes, static (store, changes) => store.Ingest(changes));

    public void Reclaim() => Use(0, static (store, _) =>
    {
        // A merge that began under a commit's view keeps the deleted rows, and its new files would be taken for clean ones.
        // One that fails counts as running while RocksDB repeats it, which on a full disk never ends.
        var errors = store.Count("background-errors");
        while (!store._use.IsClosed && store.Count("num-running-compactions") > 0 && store.Count("background-errors") == errors)
            store._use.Pause(MergeWait);
        return store.Merge(first: null, last: null);
    });

    public void Defragment() => Use(Volatile.Read(ref _commits), static (store, commits) =>
    {
        var due = store.DueMerges();
        Volatile.Write(ref store._defragmentedAt, commits);
        return due.All(run => store.Merge(run.First, run.Last));
    });

    public void MarkDamaged(string why) => _mark.Write(why);

    public void Dispose() => _use.Close(() => Native.DisableManualCompaction(_db), () =>
    {
        foreach (var view in _views.Keys) view.Free();
        Native.Close(_db);
        Closed?.Invoke();
    });

    /// <summary>A merge keeps the deletions that a view needs, so deletions get one attempt for each commit.</summary>
    private IEnumerable<(byte[] First, byte[] Last)> DueMerges()
    {
        var files = RowFiles.Of(_db);
        var hasNewCommits = Volatile.Read(ref _defragmentedAt) < Volatile.Read(ref _commits);
        return files.SmallRuns().Concat(hasNewCommits ? files.DenseDeletions() : []);
    }

    /// <summary>Rewrites the files with some keys. RocksDB's C call drops its status, so the files have to show it.</summary>
    private bool Merge(byte[]? first, byte[]? last)
    {
        bool IsMeant(RowFile file) => first is null
            || (file.FirstKey.AsSpan().SequenceCompareTo(first) >= 0 && file.LastKey.AsSpan().SequenceCompareTo(last) <= 0);
        var before = RowFiles.Of(_db).All.Where(IsMeant).Select(file => file.Name).ToHashSet();
        Native.CompactRangeOpt(_db, _engine.Compacting, first, (nuint)(first?.Length ?? 0), last, (nuint)(last?.Length ?? 0));
        NativeHeap.OnUsed();
        ObjectDisposedException.ThrowIf(_use.IsClosed, this);
        if (!RowFiles.Of(_db).All.Any(file => before.Contains(file.Name))) return true;
        nint error = 0;
        Native.WaitForCompact(_db, _engine.Waiting, ref error);
        RocksEngine.Check(error);
        throw new UnfinishedMergeException();
    }

    private bool Ingest(IEnumerable<StoreChange> changes)
    {
        _hold.Update(Bytes, FreeBytes);
        bool CanMerge() => !_use.IsClosed && !_hold.IsOn && Count("background-errors") == 0;
        while (Count("num-files-at-level0") > MaxUnmergedFiles && CanMerge()) _use.Pause(MergeWait);
        var isTight = Bytes > DiskBudget.MaxMergeBytes && FreeBytes < Bytes;
        using var files = new IncomingFiles(_engine, _path, isTight ? RowFiles.Of(_db).Steps() : []);
        foreach (var change in changes)
        {
            ObjectDisposedException.ThrowIf(_use.IsClosed, this);
            files.Add(change);
        }

        // Without an open view, RocksDB may give the rows sequence number 0. A later view would then have that number too, and
        // a compaction takes it for no view at all: it drops rows that the view still needs.
        using var view = new View(this);
        files.AddTo(_db);
        Interlocked.Increment(ref _commits);
        return true;
    }

    private ulong Count(string property)
    {
        var text = Native.PropertyValue(_db, $"rocksdb.{property}");
        var count = ulong.TryParse(Marshal.PtrToStringUTF8(text), CultureInfo.InvariantCulture, out var number) ? number : 0;
        Native.Free(text);
        return count;
    }

    private TResult Use<TRequest, TResult>(TRequest request, Func<RocksStore, TRequest, TResult> call)
    {
        using var use = _use.Begin();
        NativeHeap.OnUsed();
        try
        {
            return call(this, request);
        }
        catch (IOException e) when (_mark.DamageBehind(e) is { } damage)
        {
            MarkDamaged(damage.Message);
            throw damage;
        }
    }

    private sealed class View : IStoreView
    {
        private readonly RocksStore _store;
        private readonly NativeUse _use = new();
        private readonly nint _snapshot;
        private readonly nint _reading = Native.ReadOptionsCreate();

        public View(RocksStore store)
        {
            Commits = Volatile.Read(ref store._commits);
            (_store, _snapshot) = (store, Native.CreateSnapshot(store._db));
            Native.ReadOptionsSetSnapshot(_reading, _snapshot);
            store._views[this] = true;
        }

        /// <summary>The view has at least so many of the commits since the store was opened.</summary>
        public long Commits { get; }

        public byte[]? Get(byte[] key)
        {
            using var use = _use.Begin();
            return _store.Use((key, _reading), static (store, get) => RocksReads.Get(store._db, get._reading, get.key));
        }

        public StorePage Scan(StoreScan scan)
        {
            using var use = _use.Begin();
            return _store.Use((scan, _snapshot), static (store, read) => RocksReads.Scan(store._db, read._snapshot, read.scan));
        }

        /// <summary>A store that is closing frees its views itself.</summary>
        public void Dispose()
        {
            if (!_store._use.TryBegin(out var use)) return;
            using (use) Free();
        }

        public void Free() => _use.Close(static () => { }, () =>
        {
            Native.ReleaseSnapshot(_store._db, _snapshot);
            Native.ReadOptionsDestroy(_reading);
            _store._views.TryRemove(this, out _);
        });
    }
}
