using Raft.Coordination;

namespace Raft.Actors.Lease.Holding;

/// <summary>
/// Lets processes that stop at the same time wait for each other. Those that are awaited stand in the queue of a lock, so a dead
/// one leaves with its lease. It only saves time: no method throws, and all give up when the store does not answer.
/// </summary>
/// <param name="name">The lock's name in the store.</param>
/// <param name="process">The process's lease and store.</param>
/// <param name="time">The clock and the timers.</param>
internal sealed class StopBarrier(string name, ProcessLease process, TimeProvider time)
{
    public static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(50);

    /// <summary>The time in which the others can be expected to have made a request.</summary>
    public static readonly TimeSpan Moment = 4 * Poll;

    private Task _entering = Task.CompletedTask;
    private volatile bool _isLeaving;

    /// <summary>Makes the others wait for this process.</summary>
    public void Enter() => _entering = StayAsync();

    /// <summary>Lets the others go on, and waits for them.</summary>
    /// <param name="maxWait">How long to wait at most until all have left.</param>
    /// <returns>Whether all have left.</returns>
    public async Task<bool> LeaveAsync(TimeSpan maxWait)
    {
        var began = time.GetTimestamp();
        _isLeaving = true;
        await _entering.ConfigureAwait(false);
        if (maxWait == TimeSpan.Zero && process.Current is null) return false;
        while (await TryAsync(ReadWithoutOwnAsync).ConfigureAwait(false) is { } state)
        {
            if (state.Holder is null) return true;
            if (time.GetElapsedTime(began) >= maxWait) break;
            await time.PauseAsync(Poll, CancellationToken.None).ConfigureAwait(false);
        }

        return false;
    }

    /// <summary>A process that has just started gets its lease, and then perhaps a singleton, while it stops.</summary>
    private async Task StayAsync()
    {
        SharedLease? entered = null;
        while (!_isLeaving && !process.HasEnded)
        {
            if (process.Current is { } lease && lease != entered
                && await TryAsync((store, token) => store.EnqueueAsync(name, lease.Id, "", token)).ConfigureAwait(false) != null)
                entered = lease;
            await time.PauseAsync(Poll, CancellationToken.None).ConfigureAwait(false);
        }
    }

    /// <summary>Each reading looks for the own place, because a request to enter can arrive after its timeout.</summary>
    private async Task<LockState> ReadWithoutOwnAsync(LockStore store, CancellationToken cancellationToken)
    {
        var lease = process.Current?.Id ?? 0;
        var state = await store.ReadAsync(name, lease, cancellationToken).ConfigureAwait(false);
        if (state.Status == LockStatus.Absent) return state;
        await store.LeaveAsync(name, lease, state.FencingToken, cancellationToken).ConfigureAwait(false);
        return await store.ReadAsync(name, lease, cancellationToken).ConfigureAwait(false);
    }

    private async Task<LockState?> TryAsync(Func<LockStore, CancellationToken, Task<LockState>> request)
    {
        using var timeout = new CancellationTokenSource(process.Times.OperationTimeout / 2, time);
        var asking = process.RetryAsync(store => request(store, timeout.Token), timeout.Token);
        await ((Task)asking).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return asking.IsCompletedSuccessfully ? await asking.ConfigureAwait(false) : null;
    }
}
