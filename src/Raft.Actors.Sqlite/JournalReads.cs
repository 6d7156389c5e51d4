namespace Raft.Actors.Sqlite;

/// <summary>
/// Ends the reads of a journal before it closes. They run on the thread pool, so they can outlive their ActorSystem, and one that
/// opened the file then would create a write-ahead log in a folder that the process has released. Thread-safe.
/// </summary>
internal sealed class JournalReads
{
    /// <summary>A read ends with its current event, unless the disk or a serializer hangs.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    private readonly object _lock = new();
    private int _running;
    private volatile bool _isClosed;

    /// <summary>Whether reads are refused.</summary>
    public bool IsClosed => _isClosed;

    /// <summary>Begins a read. Dispose the result after the read's connection.</summary>
    /// <exception cref="ObjectDisposedException">The journal is closed.</exception>
    public Read Begin()
    {
        lock (_lock)
        {
            RequireOpen();
            _running++;
            return new Read(this);
        }
    }

    /// <summary>Ends a long read early.</summary>
    /// <exception cref="ObjectDisposedException">The journal is closed.</exception>
    public void RequireOpen()
    {
        if (_isClosed) throw new ObjectDisposedException(objectName: null, "The journal is closed.");
    }

    /// <summary>Refuses further reads, and waits for those that have begun.</summary>
    public void Close()
    {
        lock (_lock)
        {
            if (_isClosed) return;
            _isClosed = true;
            if (_running > 0) Monitor.Wait(_lock, Patience);
        }
    }

    private void End()
    {
        lock (_lock)
        {
            if (--_running == 0) Monitor.PulseAll(_lock);
        }
    }

    /// <summary>A read that has begun.</summary>
    public readonly struct Read(JournalReads reads) : IDisposable
    {
        /// <inheritdoc/>
        public void Dispose() => reads.End();
    }
}
