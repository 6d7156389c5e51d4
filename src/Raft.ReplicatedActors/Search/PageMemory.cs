using Raft.Actors.Clients;
using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Search;

/// <summary>What the states of a page hold of the process's budget while it is filled.</summary>
/// <param name="heap">That budget.</param>
internal sealed class PageMemory(HeapBudget heap) : IDisposable
{
    /// <summary>The limit of pending queries bounds the pages up to this size.</summary>
    private const long SmallBytes = 256 << 10;

    private long _bytes;
    private long _held;

    /// <summary>Whether the page has as much as the largest state. That does not depend on the load.</summary>
    public bool IsFull => _bytes >= ObjectSize.PerByte * heap.MaxValueBytes;

    /// <exception cref="OverloadedException">There is no room. Half-filled pages would wait for each other.</exception>
    public void Add(ReadOnlySpan<byte> state)
    {
        var needed = Math.Min((_bytes += ObjectSize.Of(state)) - SmallBytes, heap.MaxWeight) - _held;
        if (needed <= 0) return;
        if (!heap.TryAdd(HeapHolder.Pages, needed))
            throw new OverloadedException("This process has no memory for a further large page. Try again later.");
        _held += needed;
    }

    public void Dispose() => heap.Add(HeapHolder.Pages, -Interlocked.Exchange(ref _held, 0));
}
