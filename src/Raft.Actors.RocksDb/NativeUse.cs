namespace Raft.Actors.RocksDb;

/// <summary>Keeps a native object from being freed while a thread uses it, which would end the process.</summary>
internal sealed class NativeUse
{
    private readonly object _gate = new();
    private readonly Lock _closing = new();
    private int _users;
    private volatile bool _isClosed;

    public bool IsClosed => _isClosed;

    /// <summary>Begins a use, which ends when the result is disposed.</summary>
    /// <exception cref="ObjectDisposedException">The object is closed.</exception>
    public Scope Begin() => TryBegin(out var scope) ? scope : throw new ObjectDisposedException("state store");

    public bool TryBegin(out Scope scope)
    {
        scope = new Scope(this);
        Interlocked.Increment(ref _users);
        if (!_isClosed) return true;
        scope.Dispose();
        return false;
    }

    /// <summary>Refuses further uses, and frees the object when all have ended. A second call waits for the first.</summary>
    /// <param name="interrupt">Makes long uses end.</param>
    /// <param name="free">Frees the object.</param>
    public void Close(Action interrupt, Action free)
    {
        lock (_closing)
        {
            if (Interlocked.Exchange(ref _isClosed, true)) return;
            interrupt();
            lock (_gate)
            {
                Monitor.PulseAll(_gate);
                while (Volatile.Read(ref _users) > 0) Monitor.Wait(_gate);
            }

            free();
        }
    }

    /// <summary>Waits for a time, or until the object is closed.</summary>
    public void Pause(TimeSpan time)
    {
        lock (_gate)
        {
            if (!_isClosed) Monitor.Wait(_gate, time);
        }
    }

    public readonly struct Scope(NativeUse use) : IDisposable
    {
        public void Dispose()
        {
            if (Interlocked.Decrement(ref use._users) > 0 || !use._isClosed) return;
            lock (use._gate) Monitor.PulseAll(use._gate);
        }
    }
}
