using Raft.Coordination;

namespace Raft.Actors.Lease.Holding;

/// <summary>
/// Keeps one lease of a store for all locks of a process, from its start, and gets a new one after each loss. Thread-safe.
/// </summary>
/// <param name="store">The store, as soon as the process can use it.</param>
/// <param name="times">The times.</param>
/// <param name="time">The monotonic clock and the timers.</param>
/// <param name="warn">Logs a sentence.</param>
internal sealed class ProcessLease(Task<LockStore> store, LeaseTimes times, TimeProvider time, Action<string> warn)
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(100);

    private TaskCompletionSource _granted = new();
    private volatile SharedLease? _lease;
    private volatile string? _problem;

    public LeaseTimes Times => times;

    /// <summary>What is lost with the lease, for the log.</summary>
    public string Subject { get; init; } = "its leases";

    /// <summary>Whether the store has ever granted a lease.</summary>
    public bool HasBegun => _lease is not null;

    /// <summary>Whether it gets no further lease.</summary>
    public bool HasEnded { get; private set; }

    /// <summary>The lease; null while the process has none.</summary>
    public SharedLease? Current => _lease is { } lease && lease.Check() ? lease : null;

    /// <summary>Why the process has no lease, as a sentence; null if it has one.</summary>
    public string? Problem => Current is not null ? null : _problem ?? "The store has not answered yet.";

    /// <summary>Keeps a lease until it is cancelled. The last one is left to expire.</summary>
    /// <param name="audit">Called once in each interval while there is a lease.</param>
    /// <param name="cancellationToken">Ends it.</param>
    public async Task RunAsync(Func<SharedLease, Task> audit, CancellationToken cancellationToken)
    {
        while (await GrantAsync(cancellationToken).ConfigureAwait(false) is { } handle)
        {
            var lease = _lease = new SharedLease(handle, times.Margin, time);
            using var stop = cancellationToken.Register(() => lease.Lose("The ActorSystem has ended."));
            Interlocked.Exchange(ref _granted, new TaskCompletionSource()).SetResult();
            _ = AuditAsync(lease, audit);
            var reason = _problem = await lease.Lost.ConfigureAwait(false);
            if (!cancellationToken.IsCancellationRequested) warn($"This process has lost {Subject}. {reason}");
        }

        HasEnded = true;
    }

    /// <summary>Waits until the process has a lease.</summary>
    public async Task<SharedLease> GetLeaseAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var granted = Volatile.Read(ref _granted).Task;
            if (Current is { } lease) return lease;
            await granted.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    public CancellationTokenSource NewTimeout() => new(times.OperationTimeout, time);

    /// <summary>Repeats requests until they succeed, fail for good, or are cancelled.</summary>
    public async Task<T> RetryAsync<T>(Func<LockStore, Task<T>> requests, CancellationToken cancellationToken)
    {
        var locks = await store.WaitAsync(cancellationToken).ConfigureAwait(false);
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            try
            {
                return await requests(locks).ConfigureAwait(false);
            }
            catch (Exception e) when (locks.Leases.IsTransient(e))
            {
                await time.PauseAsync(RetryPause, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Makes one attempt at what the next audit would repeat, and does not throw.</summary>
    public async Task TryAsync(Func<LockStore, CancellationToken, Task> requests)
    {
        using var timeout = NewTimeout();
        async Task AttemptAsync() =>
            await requests(await store.WaitAsync(timeout.Token).ConfigureAwait(false), timeout.Token).ConfigureAwait(false);
        await AttemptAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <returns>Null if it is cancelled.</returns>
    private async Task<LeaseHandle?> GrantAsync(CancellationToken cancellationToken)
    {
        var (began, hasWarned) = (time.GetTimestamp(), false);
        while (!cancellationToken.IsCancellationRequested)
        {
            try
            {
                var locks = await store.WaitAsync(cancellationToken).ConfigureAwait(false);
                var coordinator = new Coordinator(locks.Leases, time) { RenewalInterval = times.Interval };
                return await coordinator.KeepLeaseAsync(times.TimeToLive, cancellationToken).ConfigureAwait(false);
            }
            catch (Exception e)
            {
                // Even a refusal can end: members are upgraded, and tokens are created.
                _problem = e.Message;
            }

            // At the start, and after a loss, an election is to be expected.
            var isLate = time.GetElapsedTime(began) >= times.TimeToLive / 2 && !cancellationToken.IsCancellationRequested;
            if (isLate && !hasWarned) warn($"This process can't acquire any lease, and keeps trying. {_problem}");
            hasWarned |= isLate;
            await time.PauseAsync(times.Interval / 4, cancellationToken).ConfigureAwait(false);
        }

        return null;
    }

    private async Task AuditAsync(SharedLease lease, Func<SharedLease, Task> audit)
    {
        while (lease.Check())
        {
            await audit(lease).ConfigureAwait(false);
            await time.PauseAsync(times.Interval, lease.Ended).ConfigureAwait(false);
        }
    }
}
