using System.Diagnostics;
using Medallion.Threading;
using Raft.Coordination;

namespace Raft.DistributedLock;

/// <summary>
/// A lock of the store, which contenders get in the order of their arrival. It is not reentrant. Null and
/// <see cref="TimeoutException"/> mean that another holder has it; if the store does not answer in time, the methods throw the
/// exception of its client. Thread-safe.
/// </summary>
public sealed class RaftDistributedLock : IDistributedLock
{
    private readonly Coordinator _coordinator;
    private readonly LockOptions _options;

    internal RaftDistributedLock(string name, Coordinator coordinator, LockOptions? options) =>
        (Name, _coordinator, _options) = (name, coordinator, options ?? new LockOptions());

    /// <summary>
    /// The lock's name in the store. It is the one that was given, unless that is empty, <c>.</c> or <c>..</c>, longer than
    /// 1,002 bytes of UTF-8, or has a null character or a lone surrogate. Then it is its beginning and a hash.
    /// </summary>
    public string Name { get; }

    /// <inheritdoc cref="IDistributedLock.TryAcquire"/>
    public RaftDistributedLockHandle? TryAcquire(TimeSpan timeout = default, CancellationToken cancellationToken = default) =>
        ContendAsync(Checked(timeout), cancellationToken).GetAwaiter().GetResult();

    /// <inheritdoc cref="IDistributedLock.Acquire"/>
    public RaftDistributedLockHandle Acquire(TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        RequireAsync(Checked(timeout), cancellationToken).GetAwaiter().GetResult();

    /// <inheritdoc cref="IDistributedLock.TryAcquireAsync"/>
    public ValueTask<RaftDistributedLockHandle?> TryAcquireAsync(
        TimeSpan timeout = default, CancellationToken cancellationToken = default) =>
        new(ContendAsync(Checked(timeout), cancellationToken));

    /// <inheritdoc cref="IDistributedLock.AcquireAsync"/>
    public ValueTask<RaftDistributedLockHandle> AcquireAsync(
        TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        new(RequireAsync(Checked(timeout), cancellationToken));

    /// <inheritdoc/>
    IDistributedSynchronizationHandle? IDistributedLock.TryAcquire(TimeSpan timeout, CancellationToken cancellationToken) =>
        TryAcquire(timeout, cancellationToken);

    /// <inheritdoc/>
    IDistributedSynchronizationHandle IDistributedLock.Acquire(TimeSpan? timeout, CancellationToken cancellationToken) =>
        Acquire(timeout, cancellationToken);

    /// <inheritdoc/>
    ValueTask<IDistributedSynchronizationHandle?> IDistributedLock.TryAcquireAsync(
        TimeSpan timeout, CancellationToken cancellationToken) => AsInterfaceAsync(TryAcquireAsync(timeout, cancellationToken));

    /// <inheritdoc/>
    ValueTask<IDistributedSynchronizationHandle> IDistributedLock.AcquireAsync(
        TimeSpan? timeout, CancellationToken cancellationToken) => AsInterfaceAsync(AcquireAsync(timeout, cancellationToken)!)!;

    private static async ValueTask<IDistributedSynchronizationHandle?> AsInterfaceAsync(
        ValueTask<RaftDistributedLockHandle?> handle) => await handle.ConfigureAwait(false);

    /// <summary>The range is that of the other providers, which throw before they return a task.</summary>
    private static TimeSpan Checked(TimeSpan? timeout) =>
        timeout is not { } time || time == Timeout.InfiniteTimeSpan ? Timeout.InfiniteTimeSpan
        : time >= TimeSpan.Zero && time.TotalMilliseconds <= int.MaxValue ? time
        : throw new ArgumentOutOfRangeException(nameof(timeout), time, "A timeout is infinite, or from 0 to 24.8 days.");

    private async Task<RaftDistributedLockHandle> RequireAsync(TimeSpan timeout, CancellationToken cancellationToken) =>
        await ContendAsync(timeout, cancellationToken).ConfigureAwait(false)
        ?? throw new TimeoutException($"The lock '{Name}' was not acquired within {timeout}.");

    private async Task<RaftDistributedLockHandle?> ContendAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        var began = Stopwatch.GetTimestamp();
        TimeSpan LeftOf(TimeSpan time) => new(Math.Max(0, (time - Stopwatch.GetElapsedTime(began)).Ticks));
        var (left, options, isLast) = (timeout, _options, false);
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            try
            {
                var handle = await _coordinator.TryAcquireAsync(Name, left, options, cancellationToken).ConfigureAwait(false);
                return handle is null ? null : new RaftDistributedLockHandle(handle);
            }
            catch (LockLostException) when (!isLast)
            {
                // Callers of the interface don't know this exception, so the contender joins the queue again.
                if (timeout == Timeout.InfiniteTimeSpan) continue;

                // It does so even if the time is up, because only the store can say whether another holder has the lock.
                (left, options) = (LeftOf(timeout), _options with { AnswerTimeout = LeftOf(_options.AnswerTimeout) });
                isLast = left == TimeSpan.Zero;
            }
        }
    }
}
