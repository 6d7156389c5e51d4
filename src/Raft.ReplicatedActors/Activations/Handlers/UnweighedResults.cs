namespace Raft.ReplicatedActors.Activations.Handlers;

/// <summary>
/// The large results of commands that have returned, and that the turn has not yet weighed. Nobody knew their size when they were
/// admitted, so handlers must not get far ahead of the turn. Thread-safe.
/// </summary>
/// <param name="maxBytes">How far they may.</param>
internal sealed class UnweighedResults(long maxBytes)
{
    private readonly Lock _lock = new();
    private List<Action> _deferred = [];
    private long _bytes;
    private bool _isStopped;

    public bool AreTooMany => Volatile.Read(ref _bytes) > maxBytes;

    public void Add(long bytes)
    {
        if (bytes != 0 && Interlocked.Add(ref _bytes, bytes) <= maxBytes && bytes < 0) Release();
    }

    /// <summary>Keeps work until there are fewer. A thread that waited instead would be replaced by further ones.</summary>
    /// <returns>False if it can run now.</returns>
    public bool TryDefer(Action resume)
    {
        lock (_lock)
        {
            if (_isStopped || !AreTooMany) return false;
            _deferred.Add(resume);
            return true;
        }
    }

    /// <summary>The turn weighs nothing more.</summary>
    public void Stop()
    {
        lock (_lock) _isStopped = true;
        Release();
    }

    private void Release()
    {
        List<Action> due;
        lock (_lock)
        {
            if (_deferred.Count == 0) return;
            (due, _deferred) = (_deferred, []);
        }

        foreach (var resume in due) resume();
    }
}
