namespace Raft.Coordination;

/// <summary>Paces and repeats the requests to a store.</summary>
internal sealed class StoreRequests(ICoordinationStore store, TimeProvider time)
{
    /// <summary>How long one request waits in the store.</summary>
    public static readonly TimeSpan LongPoll = TimeSpan.FromSeconds(20);

    /// <summary>The pause after a failure.</summary>
    public static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(100);

    /// <summary>A timer has a longest delay.</summary>
    public static readonly TimeSpan LongestTimer = TimeSpan.FromDays(30);

    /// <summary>How long a revocation is repeated for which nobody waits.</summary>
    private static readonly TimeSpan LongestWithdrawal = TimeSpan.FromHours(1);

    public ICoordinationStore Store => store;

    public TimeProvider Time => time;

    /// <summary>Repeats a request until it succeeds, fails for good, or is cancelled.</summary>
    public async Task<T> RetryAsync<T>(Func<Task<T>> request, CancellationToken cancellationToken)
    {
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            try
            {
                return await request().ConfigureAwait(false);
            }
            catch (Exception e) when (store.IsTransient(e))
            {
                await PauseAsync(RetryPause, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>
    /// Waits until the time is up or the token is cancelled, and throws in neither case. Unlike a delay it continues on the
    /// thread that ends it, as the simulation requires.
    /// </summary>
    public async Task PauseAsync(TimeSpan pause, CancellationToken cancellationToken)
    {
        if (pause <= TimeSpan.Zero) return;
        var over = new TaskCompletionSource();
        using var timer = time.CreateTimer(_ => over.TrySetResult(), state: null, pause, Timeout.InfiniteTimeSpan);
        using var cancelled = cancellationToken.Register(() => over.TrySetResult());
        await over.Task.ConfigureAwait(false);
    }

    /// <summary>
    /// Revokes the lease of a contender that has given up, and goes on trying after the wait. A lease does not expire during an
    /// outage, so afterwards it could hold the lock for its whole time to live.
    /// </summary>
    public async Task WithdrawAsync(long lease, TimeSpan wait)
    {
        var over = new TaskCompletionSource();
        _ = RevokeAsync(lease, over);
        if (wait <= TimeSpan.Zero) return;
        using var timer = time.CreateTimer(_ => over.TrySetResult(), state: null, wait, Timeout.InfiniteTimeSpan);
        await over.Task.ConfigureAwait(false);
    }

    private async Task RevokeAsync(long lease, TaskCompletionSource over)
    {
        for (var began = time.GetTimestamp(); time.GetElapsedTime(began) < LongestWithdrawal;)
        {
            try
            {
                await store.RevokeLeaseAsync(lease, CancellationToken.None).ConfigureAwait(false);
                break;
            }
            catch (Exception e)
            {
                // Nobody awaits this task. If the store refuses for good, the lease expires.
                if (!store.IsTransient(e)) break;
                await PauseAsync(RetryPause, CancellationToken.None).ConfigureAwait(false);
            }
        }

        over.TrySetResult();
    }
}
