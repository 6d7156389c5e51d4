namespace Raft.Actors.Protocol;

/// <summary>
/// The large answers and results on their way to one caller or one connection (docs/design/memory.md). A state machine makes them
/// faster than either takes them, and each is a copy. Thread-safe.
/// </summary>
/// <param name="heap">The budget of the process.</param>
internal sealed class AnswerMemory(HeapBudget heap) : IDisposable
{
    /// <summary>Smaller answers are limited well enough by their number.</summary>
    public const int MinBytes = 4 << 10;

    private long _held;
    private int _isDisposed;
    private TaskCompletionSource? _taken;

    public bool IsEmpty => Volatile.Read(ref _held) == 0;

    /// <summary>Whether anybody would read a further answer.</summary>
    public bool IsRead => Volatile.Read(ref _isDisposed) == 0;

    /// <inheritdoc cref="HeapBudget.HasRoom" path="/param"/>
    /// <returns>False if there is no room.</returns>
    public bool TryAdd(int bytes, bool isAwaited = false)
    {
        if (bytes < MinBytes) return true;
        if (!heap.HasRoom(HeapHolder.Pages, bytes, isAwaited)) return false;
        Add(bytes);
        return true;
    }

    /// <summary>Counts an answer although there is no room.</summary>
    public void Add(int bytes)
    {
        heap.Add(HeapHolder.Pages, bytes);
        Interlocked.Add(ref _held, bytes);
        if (!IsRead) Clear();
    }

    /// <summary>Returns a task that ends when no answer is held.</summary>
    public Task WhenTaken()
    {
        var fresh = new TaskCompletionSource();
        var taken = Interlocked.CompareExchange(ref _taken, fresh, null) ?? fresh;
        return IsEmpty ? Task.CompletedTask : taken.Task;
    }

    /// <summary>A message of this size has left, which may have had an answer.</summary>
    public void OnSent(int bytes)
    {
        if (bytes >= MinBytes) Release(bytes);
    }

    public void Clear() => Release(long.MaxValue);

    public void Dispose()
    {
        Interlocked.Exchange(ref _isDisposed, 1);
        Clear();
    }

    private void Release(long bytes)
    {
        long held;
        do held = Volatile.Read(ref _held);
        while (held > 0 && Interlocked.CompareExchange(ref _held, Math.Max(0, held - bytes), held) != held);
        if (held == 0) return;
        heap.Add(HeapHolder.Pages, -Math.Min(held, bytes));
        if (held <= bytes) Interlocked.Exchange(ref _taken, null)?.SetResult();
    }
}

/// <summary>A reference to a client in another process.</summary>
internal interface IRemoteClient
{
    /// <summary>The answers that wait for its connection; null if none is open.</summary>
    AnswerMemory? Answers { get; }
}
