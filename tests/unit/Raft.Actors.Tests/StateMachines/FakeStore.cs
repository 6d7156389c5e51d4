using Raft.Actors.Execution;
using Raft.Actors.Stores;

namespace Raft.Actors.Tests.StateMachines;

/// <summary>A folder, and its one store, whose rows are in memory. A view sees later commits, too.</summary>
internal sealed class FakeStore : IStoreFolder, IOrderedStore, IStoreView
{
    public const int LongTail = 10_000;

    private static readonly Comparer<byte[]> ByBytes = Comparer<byte[]>.Create((a, b) => a.AsSpan().SequenceCompareTo(b));

    private readonly SortedDictionary<byte[], byte[]> _rows = new(ByBytes);

    public bool IsDurable => true;

    public string? WhyUnusable => null;

    public long BufferBytes { get; init; } = long.MaxValue;

    public long TailBytes => LongTail;

    public (long Total, long Free) Space { get; set; } = (StoreRoom.Plenty, StoreRoom.Plenty);

    public DiskBudget.Share Budget { get; } = new(new DiskBudget());

    public TimeSpan ScrubPause => TimeSpan.FromDays(1);

    public long Id { get; private set; } = 1;

    public bool HasOldViews { get; set; }

    public long Bytes { get; set; }

    public long ScratchBytes => 0;

    public bool IsFragmented { get; set; }

    public int Reclaims { get; private set; }

    /// <summary>What reclaiming throws.</summary>
    public Exception? Failure { get; set; }

    /// <summary>How the work that it runs ends; null if it succeeds.</summary>
    public Exception? WorkFailure { get; set; }

    public IReadOnlyList<long> ClosedIds => [];

    public IReadOnlyList<long> Unused { get; set; } = [];

    public IDisposable Join() => this;

    public IOrderedStore Create(long id)
    {
        Id = id;
        return this;
    }

    public IOrderedStore? Open(long id) => null;

    public StoreFiles FilesOf(long id) => default;

    public void Pin(long id) => throw new NotSupportedException();

    public bool IsPinned(long id) => false;

    public bool Delete(long id) => throw new NotSupportedException();

    public void Run(Action work, Action<Exception?> then)
    {
        if (WorkFailure is null) work();
        then(WorkFailure);
    }

    public IStoreView OpenView() => this;

    public byte[]? Get(byte[] key) => _rows.GetValueOrDefault(key);

    public StorePage Scan(StoreScan scan)
    {
        var range = _rows
            .Where(row => ByBytes.Compare(row.Key, scan.From) >= 0 && ByBytes.Compare(row.Key, scan.Before) < 0)
            .Select(row => new StoreRow(row.Key, row.Value));
        return scan.PageOf(scan.IsDescending ? range.Reverse() : range);
    }

    public void Commit(IEnumerable<StoreChange> changes)
    {
        foreach (var (key, value) in changes.ToList())
        {
            if (value is null) _rows.Remove(key);
            else _rows[key] = value;
        }
    }

    public void Reclaim()
    {
        Reclaims++;
        if (Failure is not null) throw Failure;
    }

    public void Defragment() => IsFragmented = false;

    public void MarkDamaged(string why) => throw new NotSupportedException();

    public void Dispose()
    {
    }
}
