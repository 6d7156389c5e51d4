using System.Runtime.CompilerServices;

namespace Raft.Coordination;

/// <summary>
/// Leases that are kept alive, locks and elections, through a client of the store, whose exceptions the methods throw.
/// Contenders get a lock in the order of their arrival, without polling. Locks are not reentrant: each handle has its own lease.
/// Thread-safe.
/// </summary>
public sealed class Coordinator
{
    private readonly StoreRequests _requests;

    /// <param name="store">The store.</param>
    /// <param name="time">The monotonic clock and the timers; null for those of the system.</param>
#pragma warning disable RS0030 // A holder must learn of its loss although its ActorSystem has stopped.
    internal Coordinator(ICoordinationStore store, TimeProvider? time = null) =>
        _requests = new(store, time ?? TimeProvider.System);
#pragma warning restore RS0030

    /// <summary>The longest time between two renewals of a lease. It is never more than a third of the time to live.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is not positive.</exception>
    internal TimeSpan RenewalInterval
    {
        get;
        init => field = value > TimeSpan.Zero ? value : throw new ArgumentOutOfRangeException(nameof(RenewalInterval));
    } = TimeSpan.MaxValue;

    private ICoordinationStore Store => _requests.Store;

    /// <summary>Grants a lease, and keeps it alive until the handle is disposed.</summary>
    /// <param name="timeToLive">From 100 milliseconds to 3,650 days; well above the time that a change of leader takes.</param>
    /// <param name="cancellationToken">Stops waiting for the grant; it has no effect on the handle.</param>
    /// <returns>The handle. It is lost from the start if the store has twice needed most of the time to live to answer.</returns>
    public async Task<LeaseHandle> KeepLeaseAsync(TimeSpan timeToLive, CancellationToken cancellationToken = default)
    {
        var sentAt = _requests.Time.GetTimestamp();
        var id = await Store.GrantLeaseAsync(timeToLive, cancellationToken).ConfigureAwait(false);

        // The grant may have waited for an election, which has used up the time that the handle could trust.
        var now = _requests.Time.GetTimestamp();
        if (_requests.Time.GetElapsedTime(sentAt, now) > timeToLive / 2
            && await Store.KeepAliveAsync(id, cancellationToken).ConfigureAwait(false) is not null)
            sentAt = now;
        return new LeaseHandle(_requests, id, timeToLive, RenewalInterval, sentAt);
    }

    /// <summary>Waits for a lock, or campaigns in an election. A change of the store's leader does not cost its place.</summary>
    /// <param name="name">The lock.</param>
    /// <param name="options">The time to live and the value; null for the defaults.</param>
    /// <param name="cancellationToken">Stops waiting and leaves the queue; it has no effect on the handle.</param>
    /// <exception cref="LockLostException">The lease or the place in the queue was lost while waiting.</exception>
    public async Task<LockHandle> AcquireAsync(
        string name, LockOptions? options = null, CancellationToken cancellationToken = default) =>
        (await TryAcquireAsync(name, Timeout.InfiniteTimeSpan, options, cancellationToken).ConfigureAwait(false))!;

    /// <summary>Waits for a lock for a limited time.</summary>
    /// <param name="name">The lock.</param>
    /// <param name="timeout">
    /// How long to wait for other holders: zero for not at all, or <see cref="Timeout.InfiniteTimeSpan"/>. If the store has not
    /// answered a second later, and <see cref="LockOptions.AnswerTimeout"/> is over too, its exception for an outage is thrown.
    /// </param>
    /// <param name="options">The time to live and the value; null for the defaults.</param>
    /// <param name="cancellationToken">Stops waiting and leaves the queue; it has no effect on the handle.</param>
    /// <returns>Null if another contender still holds the lock when the time is up.</returns>
    /// <exception cref="LockLostException">The lease or the place in the queue was lost while waiting.</exception>
    public async Task<LockHandle?> TryAcquireAsync(
        string name, TimeSpan timeout, LockOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        if (timeout != Timeout.InfiniteTimeSpan) ArgumentOutOfRangeException.ThrowIfLessThan(timeout, TimeSpan.Zero);
        options ??= new LockOptions();
        using var attempt = new AttemptTime(_requests.Time, timeout, options.AnswerTimeout);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(attempt.Over, cancellationToken);
        LeaseHandle? lease = null;
        LockHandle? handle = null;
        try
        {
            lease = await KeepLeaseAsync(options.TimeToLive, either.Token).ConfigureAwait(false);
            var state = await ContendAsync(name, lease, options.Value, attempt, either.Token).ConfigureAwait(false);
            if (state is null or { Status: LockStatus.Absent } || !lease.IsAlive)
                throw new LockLostException(
                    $"Lease {lease.Id} or its place was lost while it waited for the lock '{name}': the store was unavailable, "
                    + "or somebody removed it.");
            return handle = state.Status == LockStatus.Held ? new LockHandle(_requests, name, lease, state.Holder!) : null;
        }
        catch (OperationCanceledException) when (either.IsCancellationRequested)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw Store.Unavailable($"The lock '{name}' was not acquired, because the store did not answer in time.");
        }
        finally
        {
            if (handle is null && lease is not null)
            {
                lease.Abandon();
                await _requests.WithdrawAsync(lease.Id, attempt.ForLeaving).ConfigureAwait(false);
            }
        }
    }

    /// <summary>
    /// Returns the holder of a lock, or null if it is free, and again after each change, until it is cancelled. It outlasts
    /// outages of the store, and may skip holders and values that don't last until it asks again.
    /// </summary>
    public async IAsyncEnumerable<LockContender?> ObserveAsync(
        string name, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        for (long? known = null; ;)
        {
            var (revision, wait) = (known ?? 0, known is null ? TimeSpan.Zero : StoreRequests.LongPoll);
            var holder = await _requests
                .RetryAsync(() => Store.WaitForHolderAsync(name, revision, wait, cancellationToken), cancellationToken)
                .ConfigureAwait(false);
            if ((holder?.Revision ?? 0) == known) continue;
            known = holder?.Revision ?? 0;
            yield return holder;
        }
    }

    /// <returns>Null if the lease is lost.</returns>
    private async Task<LockState?> ContendAsync(
        string name, LeaseHandle lease, ReadOnlyMemory<byte> value, AttemptTime attempt, CancellationToken cancellationToken)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(lease.Lost, cancellationToken);
        var token = either.Token;
        Task<LockState> WaitAsync() => Store.WaitForLockAsync(
            name, lease.Id, TimeSpan.FromTicks(Math.Clamp(attempt.ForHolders.Ticks, 0, StoreRequests.LongPoll.Ticks)), token);
        try
        {
            var state = await _requests.RetryAsync(() => Store.EnqueueAsync(name, lease.Id, value, token), token)
                .ConfigureAwait(false);
            while (state.Status == LockStatus.Waiting && attempt.ForHolders > TimeSpan.Zero)
                state = await _requests.RetryAsync(WaitAsync, token).ConfigureAwait(false);
            return state;
        }
        catch (OperationCanceledException) when (token.IsCancellationRequested)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return null;
        }
    }
}
