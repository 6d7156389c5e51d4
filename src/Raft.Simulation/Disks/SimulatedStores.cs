using Raft.Actors.Stores;
using Raft.Simulation.Engine;

namespace Raft.Simulation.Disks;

/// <summary>
/// The state stores of a node, which survive its processes. They are on the disk of its journal, and share that disk's faults. A
/// commit takes effect some time after it has begun and before its end is reported, so a crash may drop it or keep it.
/// </summary>
/// <param name="loop">The event loop.</param>
/// <param name="trouble">The faults of the disk.</param>
/// <param name="random">Draws the size of the buffer, the durations and the faults.</param>
internal sealed class SimulatedStores(EventLoop loop, DiskTrouble trouble, SeededRandom random) : IStoreFolder
{
    private const long DiskBytes = 1 << 30;

    /// <summary>From a commit after each batch to none for lack of memory.</summary>
    private static readonly long[] Buffers = [1, 1, 400, 2000, 1 << 20];

    private static readonly Latency Work = new(TimeSpan.FromMicroseconds(20), TimeSpan.FromMilliseconds(3));

    private readonly SortedDictionary<long, StoreContents> _stores = [];
    private readonly Dictionary<long, StoreRow[]> _earlier = [];
    private readonly List<MemoryStore> _open = [];
    private readonly HashSet<long> _pinned = [];
    private int _crashes;

    /// <summary>The room that other files leave to the stores; null for plenty.</summary>
    private long? _capacity;

    public required bool IsDurable { get; init; }

    /// <summary>Learns that a commit has taken effect in a store.</summary>
    public Action<long, IStoreReader> Committed { private get; init; } = (_, _) => { };

    public string? WhyUnusable => null;

    public long BufferBytes { get; } = Buffers[random.Next(Buffers.Length)];

    public long TailBytes => 1000;

    /// <summary>Learns that a store is about to be deleted.</summary>
    public Action<long> Deleting { private get; init; } = _ => { };

    public (long Total, long Free) Space =>
        (DiskBytes, trouble.FullFaults > 0 ? 0 : _capacity is { } capacity ? Math.Max(0, capacity - Bytes) : DiskBytes);

    private long Bytes => _stores.Values.Sum(store => store.Bytes);

    public IReadOnlyList<long> ClosedIds => [.. _stores.Keys.Where(id => !IsOpen(id))];

    public IReadOnlyList<long> Unused { get; set; } = [];

    public DiskBudget.Share Budget { get; } = new(new DiskBudget());

    public TimeSpan ScrubPause => TimeSpan.FromSeconds(3);

    /// <summary>Reads a store without faults; null if it does not exist.</summary>
    public IStoreReader? Peek(long id) =>
        _stores.TryGetValue(id, out var contents) ? new MemoryStore(id, new StoreContents { Rows = contents.Rows }) : null;

    public IDisposable Join() => Stream.Null;

    public IOrderedStore Create(long id)
    {
        RequireClosed(id);
        _stores[id] = new StoreContents();
        _earlier.Remove(id);
        _pinned.Remove(id);
        return Open(id)!;
    }

    public IOrderedStore? Open(long id)
    {
        RequireClosed(id);
        if (!_stores.TryGetValue(id, out var contents)) return null;
        if (contents.Damage is { } why) throw new DamagedStoreException(why);
        _open.Add(new MemoryStore(id, contents) { Reading = Read, Committing = commit => Commit(id, contents, commit) });
        return _open[^1];
    }

    public StoreFiles FilesOf(long id) => new($"{id:x16}", _stores.TryGetValue(id, out var contents) ? 1 + contents.Bytes : 0);

    public void Pin(long id) => _pinned.Add(id);

    public bool IsPinned(long id) => _pinned.Contains(id);

    public bool Delete(long id)
    {
        _open.RemoveAll(store => store.IsClosed);
        if (IsOpen(id) || !_stores.ContainsKey(id)) return false;
        Deleting(id);
        return _stores.Remove(id);
    }

    public void Run(Action work, Action<Exception?> then) => Later(() =>
    {
        Exception? failure = null;
        try
        {
            work();
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException)
        {
            failure = e;
        }

        Later(() => then(failure));
    });

    /// <summary>The power fails.</summary>
    public void Crash()
    {
        _crashes++;
        foreach (var store in _open) store.Dispose();
        _open.Clear();
    }

    /// <summary>Deletes a store of a node that is down, replaces it by an older copy, or flips a bit in it.</summary>
    /// <returns>What was done.</returns>
    public string Harm(long id)
    {
        var (contents, draw) = (_stores[id], random.Next(3));
        if (draw == 0 && _earlier.TryGetValue(id, out var earlier))
        {
            contents.Rows = earlier;
            return "its state store is replaced by an older copy";
        }

        if (draw == 1 && contents.Rows.Where(row => row.Value.Length > 0).ToArray() is { Length: > 0 } rows)
        {
            contents.Flipped = rows[random.Next(rows.Length)].Value;
            return "a bit flips in its state store";
        }

        _stores.Remove(id);
        return "its state store is deleted";
    }

    /// <summary>Makes all reads of a store fail.</summary>
    /// <returns>An action that ends the fault.</returns>
    public Action MakeUnreadable(long id)
    {
        var contents = _stores[id];
        contents.IsUnreadable = true;
        return () => contents.IsUnreadable = false;
    }

    /// <summary>Fills the disk with deleted rows of a store, so that only the deletion of that store makes room.</summary>
    /// <returns>An action that ends the fault.</returns>
    public Action Fill(long id)
    {
        _stores[id].DeadBytes += DiskBytes;
        _capacity = Bytes;
        return () => _capacity = null;
    }

    private bool IsOpen(long id) => _open.Exists(store => store.Id == id && !store.IsClosed);

    private void RequireClosed(long id)
    {
        if (IsOpen(id)) throw new InvalidOperationException("The store is open.");
    }

    private void Read()
    {
        if (trouble.UnreadableFaults > 0) throw new DiskFaultException("The state store can't be read.");
    }

    private void Commit(long id, StoreContents contents, Action commit)
    {
        if (trouble.FullFaults > 0 || random.Chance(trouble.Failures)) throw new DiskFaultException("The commit failed.");
        if (contents.Rows.Length > 0 && (!_earlier.ContainsKey(id) || random.Chance(0.1))) _earlier[id] = contents.Rows;
        commit();
        Committed(id, Peek(id)!);
        if (random.Chance(trouble.FalseFailures)) throw new DiskFaultException("The commit failed after it had taken effect.");
    }

    private void Later(Action action)
    {
        var (crashes, stall) = (_crashes, trouble.StalledUntil > loop.Now ? trouble.StalledUntil - loop.Now : TimeSpan.Zero);

        // The journal's write is not always the faster one, or the store could never be ahead of it.
        loop.Schedule(Work.Draw(random) + (random.Chance(0.5) ? stall + trouble.Slowness : TimeSpan.Zero), () =>
        {
            if (crashes == _crashes) action();
        });
    }
}
