using Raft.Actors.Execution;
using Raft.Actors.Stores;

namespace Raft.Actors.Tests.StateMachines;

/// <summary>A folder, and its one store, which drops what it gets.</summary>
internal sealed class EmptyStore : IStoreFolder, IOrderedStore, IStoreView
{
    public const int LongTail = 10_000;

    public bool IsDurable => true;

    public string? WhyUnusable => null;

    public long BufferBytes => long.MaxValue;

    public long TailBytes => LongTail;

    public (long Total, long Free) Space { get; set; } = (StoreRoom.Plenty, StoreRoom.Plenty);

    public DiskBudget.Share Budget { get; } = new(new DiskBudget());

    public TimeSpan ScrubPause => TimeSpan.FromDays(1);

    public long Id => 1;

    public bool HasOldViews { get; set; }

    public long Bytes { get; set; }

    public long ScratchBytes => 0;

    public bool IsFragmented { get; set; }

    public int Reclaims { get; private set; }

    /// <summary>What reclaiming throws.</summary>
    public Exception? Failure { get; set; }

    public IReadOnlyList<long> ClosedIds => [];

    public IReadOnlyList<long> Unused { get; set; } = [];

    public IDisposable Join() => this;

    public IOrderedStore Create(long id) => this;

    public IOrderedStore? Open(long id) => null;

    public StoreFiles FilesOf(long id) => default;

    public void Pin(long id) => throw new NotSupportedException();

    public bool IsPinned(long id) => false;

    public bool Delete(long id) => throw new NotSupportedException();

    public void Run(Action work, Action<Exception?> then)
    {
        work();
        then(null);
    }

    public IStoreView OpenView() => this;

    public byte[]? Get(byte[] key) => null;

    public StorePage Scan(StoreScan scan) => new([], Rest: null);

    public void Commit(IEnumerable<StoreChange> changes)
    {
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
