namespace Raft.Actors.Protocol;

/// <summary>
/// The large answers on their way to one caller or one connection (docs/design/memory.md). A state machine makes them faster than
/// either takes them, and each is a copy. Thread-safe.
/// </summary>
/// <param name="heap">The budget of the process.</param>
internal sealed class AnswerMemory(HeapBudget heap) : IDisposable
{
    /// <summary>Smaller answers are limited well enough by their number.</summary>
    public const int MinBytes = 4 << 10;

    private long _held;
    private volatile bool _isDisposed;

    public bool IsEmpty => Volatile.Read(ref _held) == 0;

    /// <inheritdoc cref="HeapBudget.HasRoom" path="/param"/>
    /// <returns>False if the answer must be dropped: there is no room, or nobody waits for it.</returns>
    public bool TryAdd(int bytes, bool isAwaited = false)
    {
        if (bytes < MinBytes) return true;
        if (!heap.TryAdd(HeapHolder.Pages, bytes, isAwaited)) return false;
        Interlocked.Add(ref _held, bytes);
        if (!_isDisposed) return true;
        Clear();
        return false;
    }

    /// <summary>A message of this size has left, which may have had an answer.</summary>
    public void OnSent(int bytes)
    {
        if (bytes < MinBytes || IsEmpty) return;
        var held = Interlocked.Exchange(ref _held, 0);
        heap.Add(HeapHolder.Pages, -Math.Min(held, bytes));
        Interlocked.Add(ref _held, Math.Max(0, held - bytes));
        if (_isDisposed) Clear();
    }

    public void Clear()
    {
        if (Interlocked.Exchange(ref _held, 0) is > 0 and var held) heap.Add(HeapHolder.Pages, -held);
    }

    public void Dispose()
    {
        _isDisposed = true;
        Clear();
    }
}

/// <summary>A reference to a client in another process.</summary>
internal interface IRemoteClient
{
    /// <summary>The answers that wait for its connection; null if none is open.</summary>
    AnswerMemory? Answers { get; }
}
