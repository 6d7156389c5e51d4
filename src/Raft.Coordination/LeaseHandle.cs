namespace Raft.Coordination;

/// <summary>
/// A lease that is kept alive until the handle is disposed. The handle counts from before it sent the last renewal that was
/// acknowledged, on a monotonic clock, and so gives the lease up before the store lets it expire. A lost lease stays lost.
/// Thread-safe.
/// </summary>
#pragma warning disable CA1001 // Lost must stay usable after the disposal, and Abandon disposes of the timer.
public sealed class LeaseHandle : IAsyncDisposable
#pragma warning restore CA1001
{
    /// <summary>The share of the time to live for which the handle trusts a renewal. The rest is for a late timer.</summary>
    private const double Trusted = 0.9;

    private const int RenewalsPerTimeToLive = 3;

    private readonly Lock _lock = new();
    private readonly StoreRequests _requests;
    private readonly CancellationTokenSource _lost = new();
    private readonly ITimer _deadline;
    private readonly TimeSpan _period;
    private readonly TimeSpan _interval;
    private long _renewedAt;
    private Task? _disposal;

    /// <param name="requests">The store.</param>
    /// <param name="id">The lease.</param>
    /// <param name="timeToLive">Its time to live.</param>
    /// <param name="interval">The longest time between two renewals.</param>
    /// <param name="sentAt">The timestamp before it was requested.</param>
    internal LeaseHandle(StoreRequests requests, long id, TimeSpan timeToLive, TimeSpan interval, long sentAt)
    {
        (_requests, Id, TimeToLive, _renewedAt) = (requests, id, timeToLive, sentAt);
        _period = timeToLive < StoreRequests.LongestTimer ? timeToLive : StoreRequests.LongestTimer;
        _interval = interval < _period / RenewalsPerTimeToLive ? interval : _period / RenewalsPerTimeToLive;

        // With the source's own timer, a callback of the holder that throws would end the process.
        _deadline = requests.Time.CreateTimer(_ => Abandon(), state: null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _deadline.Change(Left(), Timeout.InfiniteTimeSpan);
        _ = KeepAliveAsync(sentAt);
    }

    /// <summary>The lease's id, by which keys are attached to it.</summary>
    public long Id { get; }

    /// <summary>Its time to live.</summary>
    public TimeSpan TimeToLive { get; }

    /// <summary>For how long the lease can't expire, even without another renewal; zero once it is lost.</summary>
    public TimeSpan Remaining
    {
        get
        {
            lock (_lock) return _lost.IsCancellationRequested || _disposal is not null ? TimeSpan.Zero : Left();
        }
    }

    /// <summary>
    /// Whether the lease is neither lost nor given up. It reads the clock, so it is right even after a pause of the process that
    /// has delayed <see cref="Lost"/>.
    /// </summary>
    public bool IsAlive => Remaining > TimeSpan.Zero;

    /// <summary>Cancelled when the lease is lost, or the handle is disposed.</summary>
    public CancellationToken Lost => _lost.Token;

    /// <summary>Gives the lease up and revokes it. If the store can't be reached, it does not throw: the lease expires.</summary>
    public async ValueTask DisposeAsync()
    {
        var done = new TaskCompletionSource();
        Task disposal;
        lock (_lock) disposal = _disposal ??= done.Task;
        if (disposal == done.Task)
        {
            Abandon();
            await TryAsync(() => _requests.Store.RevokeLeaseAsync(Id, CancellationToken.None)).ConfigureAwait(false);
            done.SetResult();
        }

        await disposal.ConfigureAwait(false);
    }

    /// <summary>Gives the lease up without revoking it, so that its keys stay until it expires.</summary>
    public void Abandon()
    {
        _deadline.Dispose();
        try
        {
            _lost.Cancel();
        }
        catch (AggregateException)
        {
            // A callback of the holder has failed. All others have run, and the lease must still be given up.
        }
    }

    /// <summary>Returns whether a request has succeeded. Whatever the failure is, the deadline covers it.</summary>
    private static async Task<bool> TryAsync(Func<Task> request)
    {
        try
        {
            await request().ConfigureAwait(false);
            return true;
        }
        catch (Exception)
        {
            return false;
        }
    }

    private TimeSpan Left() =>
        (_period * Trusted) - _requests.Time.GetElapsedTime(_renewedAt) is { Ticks: > 0 } left ? left : TimeSpan.Zero;

    private async Task KeepAliveAsync(long sentAt)
    {
        for (var isRenewed = true; ;)
        {
            var pause = isRenewed ? _interval - _requests.Time.GetElapsedTime(sentAt) : StoreRequests.RetryPause;
            await _requests.PauseAsync(pause, Lost).ConfigureAwait(false);
            if (!IsAlive) break;
            sentAt = _requests.Time.GetTimestamp();
            isRenewed = await TryAsync(() => RenewAsync(sentAt)).ConfigureAwait(false);
        }

        Abandon();
    }

    private async Task RenewAsync(long sentAt)
    {
        if (await _requests.Store.KeepAliveAsync(Id, Lost).ConfigureAwait(false) is null) Abandon();
        else Extend(sentAt);
    }

    /// <summary>An answer after the deadline is too late: the holder may have seen the lease as lost.</summary>
    private void Extend(long sentAt)
    {
        lock (_lock)
        {
            if (!IsAlive) return;
            _renewedAt = sentAt;
            _deadline.Change(Left(), Timeout.InfiniteTimeSpan);
        }
    }
}
