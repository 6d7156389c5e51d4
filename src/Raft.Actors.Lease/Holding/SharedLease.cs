using Raft.Coordination;

namespace Raft.Actors.Lease.Holding;

/// <summary>
/// One lease of the store, with which a process holds all its locks. It counts as lost a margin before it can expire, and is
/// never revoked: its holders need that margin to stop. Thread-safe.
/// </summary>
internal sealed class SharedLease
{
    private readonly LeaseHandle _handle;
    private readonly TimeSpan _margin;
    private readonly TaskCompletionSource<string> _lost = new();
    private readonly TaskCompletionSource _graceEnded = new();

    public SharedLease(LeaseHandle handle, TimeSpan margin, TimeProvider time)
    {
        (_handle, _margin) = (handle, margin);
        MarginPassed = WatchAsync(time);
    }

    public long Id => _handle.Id;

    /// <summary>Completes at the loss, with its reason as a sentence.</summary>
    public Task<string> Lost => _lost.Task;

    /// <summary>Completes when the holders have had their time to stop.</summary>
    public Task MarginPassed { get; }

    /// <summary>Cancelled at the loss.</summary>
    public CancellationToken Ended => _handle.Lost;

    /// <summary>
    /// Completes when holders that still run must be stopped. Each gets a task of its own, because only the first that awaits a
    /// task continues without the thread pool.
    /// </summary>
    public Task WhenGraceEndedAsync() => Task.WhenAny(_graceEnded.Task, MarginPassed);

    /// <summary>Returns whether the lease is alive. It reads the clock, so it is right after a pause of the process.</summary>
    public bool Check()
    {
        if (Left <= TimeSpan.Zero) Lose("The store has not renewed it in time, or has ended it.");
        return !Lost.IsCompleted;
    }

    public void Lose(string reason)
    {
        if (_lost.TrySetResult(reason)) _handle.Abandon();
    }

    private TimeSpan Left => _handle.Remaining - _margin;

    private async Task WatchAsync(TimeProvider time)
    {
        while (Check())
        {
            if (Left is { Ticks: > 0 } left) await time.PauseAsync(left, Ended).ConfigureAwait(false);
        }

        await time.PauseAsync(_margin / 2, CancellationToken.None).ConfigureAwait(false);
        _graceEnded.SetResult();
        await time.PauseAsync(_margin / 2, CancellationToken.None).ConfigureAwait(false);
    }
}
