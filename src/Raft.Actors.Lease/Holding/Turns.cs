namespace Raft.Actors.Lease.Holding;

/// <summary>
/// Runs a limited number of operations at a time, in the order of their arrival, which SemaphoreSlim does not promise.
/// Thread-safe.
/// </summary>
/// <param name="limit">How many run at a time.</param>
internal sealed class Turns(int limit)
{
    private readonly LinkedList<TaskCompletionSource> _waiting = [];
    private int _running;

    /// <summary>The number of operations that run or wait.</summary>
    public int Count
    {
        get
        {
            lock (_waiting) return _running + _waiting.Count;
        }
    }

    /// <param name="operation">The operation.</param>
    /// <param name="cancellationToken">Stops waiting for the turn.</param>
    public async Task<T> RunAsync<T>(Func<Task<T>> operation, CancellationToken cancellationToken)
    {
        if (Enter() is { } turn)
        {
            using var leaving = cancellationToken.Register(() => Leave(turn, cancellationToken));
            await turn.Value.Task.ConfigureAwait(false);
        }

        try
        {
            return await operation().ConfigureAwait(false);
        }
        finally
        {
            PassOn()?.SetResult();
        }
    }

    /// <returns>Null if it is the caller's turn at once.</returns>
    private LinkedListNode<TaskCompletionSource>? Enter()
    {
        lock (_waiting)
        {
            if (_running == limit) return _waiting.AddLast(new TaskCompletionSource());
            _running++;
            return null;
        }
    }

    private void Leave(LinkedListNode<TaskCompletionSource> turn, CancellationToken cancellationToken)
    {
        lock (_waiting)
        {
            if (turn.List is null) return;
            _waiting.Remove(turn);
        }

        turn.Value.SetCanceled(cancellationToken);
    }

    private TaskCompletionSource? PassOn()
    {
        lock (_waiting)
        {
            var next = _waiting.First;
            if (next is null) _running--;
            else _waiting.Remove(next);
            return next?.Value;
        }
    }
}
