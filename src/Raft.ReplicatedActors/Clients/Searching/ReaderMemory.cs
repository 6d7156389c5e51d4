using Raft.Actors.Protocol;

namespace Raft.ReplicatedActors.Clients.Searching;

/// <summary>What one search holds of the process's budget for the large pages of all its groups. Thread-safe.</summary>
/// <param name="heap">That budget.</param>
internal sealed class ReaderMemory(HeapBudget heap) : IDisposable
{
    /// <summary>The parts of a page, the page, and the object of a state.</summary>
    private const long BytesPerByte = 6;

    private readonly Lock _lock = new();

    /// <summary>The size of the largest page that each group has sent.</summary>
    private readonly Dictionary<int, long> _largest = [];
    private long _held;
    private bool _isDisposed;

    /// <summary>The leader holds the page meanwhile, so this counts as work that others wait for.</summary>
    public bool TryHold(int group, long length)
    {
        lock (_lock)
        {
            _largest[group] = Math.Max(length, _largest.GetValueOrDefault(group));
            var needed = _isDisposed ? 0 : Math.Min(BytesPerByte * _largest.Values.Sum(), heap.MaxWeight) - _held;
            var hasRoom = heap.TryAdd(HeapHolder.Pages, needed, isAwaited: true);
            if (hasRoom) _held += needed;
            else Release();
            return hasRoom;
        }
    }

    /// <summary>A search that waits holds nothing: a leader in this process may need that room to answer it.</summary>
    public void Release()
    {
        lock (_lock)
        {
            heap.Add(HeapHolder.Pages, -_held);
            _held = 0;
        }
    }

    public void Dispose()
    {
        lock (_lock) _isDisposed = true;
        Release();
    }
}
