namespace Raft.Actors.Lease.Holding;

/// <summary>The place that an owner has, or may have, in the queue of a lock. Thread-safe.</summary>
/// <param name="lease">The lease with which it ends.</param>
/// <param name="owner">The owner.</param>
internal sealed class Place(SharedLease lease, LockOwner owner)
{
    private readonly TaskCompletionSource _stopped = new();
    private TaskCompletionSource? _listener;
    private volatile Stage _stage;

    private enum Stage
    {
        Queued,
        Held,
        Released,
    }

    public SharedLease Lease => lease;

    public LockOwner Owner => owner;

    /// <summary>The fencing token; 0 until the store has named it.</summary>
    public long Token { get; set; }

    public bool IsHeld => _stage == Stage.Held && lease.Check();

    /// <summary>Completes when the place may be given up, because no work depends on it any more.</summary>
    public Task WhenVacatedAsync() =>
        _stage == Stage.Queued ? Task.CompletedTask : Task.WhenAny(_stopped.Task, lease.MarginPassed);

    public void Hold() => _stage = Stage.Held;

    /// <param name="stopped">Completes when the holder's work has stopped.</param>
    public async Task ReleaseAsync(Task stopped)
    {
        if (_stage != Stage.Held) return;
        _stage = Stage.Released;
        await stopped.ConfigureAwait(false);
        _stopped.SetResult();
    }

    /// <summary>Waits for the loss, in place of whoever did so before.</summary>
    /// <returns>The loss; null if the holder has stopped first, or another listener has come.</returns>
    public async Task<Loss?> WhenLostAsync()
    {
        var replaced = new TaskCompletionSource();
        Interlocked.Exchange(ref _listener, replaced)?.SetResult();
        return await Task.WhenAny(replaced.Task, _stopped.Task, lease.Lost).ConfigureAwait(false) == lease.Lost
            ? new Loss(await lease.Lost.ConfigureAwait(false), WasReleased: _stage == Stage.Released, lease.WhenGraceEndedAsync())
            : null;
    }
}

/// <summary>Somebody in this process who wants a lock. Two objects are two owners, even with one name.</summary>
/// <param name="name">What the store shows as the lock's value.</param>
/// <param name="end">Stops its work for good, and returns what completes then; null if its work is unknown.</param>
internal sealed class LockOwner(string name, Func<Task?>? end = null)
{
    private bool _isDismissed;

    public string Name => name;

    /// <summary>Whether its process is ending, so that it acquires nothing any more.</summary>
    public bool IsDismissed => Volatile.Read(ref _isDismissed);

    /// <returns>What completes when its work has stopped; null if that can't be known.</returns>
    public Task? Dismiss()
    {
        if (end is null) return null;
        Interlocked.Exchange(ref _isDismissed, true);
        return end();
    }
}

/// <summary>The loss of a lock whose holder has not stopped.</summary>
/// <param name="Reason">A sentence.</param>
/// <param name="WasReleased">Whether the holder has released the lock, and is stopping.</param>
/// <param name="GraceEnded">Completes when a holder that still runs must be stopped.</param>
internal sealed record Loss(string Reason, bool WasReleased, Task GraceEnded);
