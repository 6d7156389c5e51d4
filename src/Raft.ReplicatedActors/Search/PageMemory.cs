using Raft.Actors.Clients;
using Raft.Actors.Protocol;

namespace Raft.ReplicatedActors.Search;

/// <summary>What the states of a page hold of the process's budget while it is filled.</summary>
/// <param name="heap">That budget.</param>
internal sealed class PageMemory(HeapBudget heap) : IDisposable
{
    /// <summary>The limit of pending queries bounds the pages up to this size.</summary>
    private const long SmallBytes = 256 << 10;

    private long _bytes;
    private long _held;

    /// <summary>Whether the page takes as much as the largest state may. That does not depend on the load.</summary>
    public bool IsFull => _bytes >= HeapBudget.ObjectPerByte * heap.MaxValueBytes;

    /// <param name="bytes">The size of a state.</param>
    /// <param name="allocated">What reading it has allocated.</param>
    /// <exception cref="OverloadedException">There is no room. Half-filled pages would wait for each other.</exception>
    public void Add(int bytes, long allocated)
    {
        _bytes += Math.Max(HeapBudget.ObjectPerByte * bytes, allocated);
        var needed = Math.Min(_bytes - SmallBytes, heap.MaxWeight) - _held;
        if (needed <= 0) return;
        if (!heap.TryAdd(HeapHolder.Pages, needed))
            throw new OverloadedException("This process has no memory for a further large page. Try again later.");
        _held += needed;
    }

    public void Dispose() => heap.Add(HeapHolder.Pages, -Interlocked.Exchange(ref _held, 0));
}
