namespace Raft.Actors.Lease.Holding;

/// <summary>The end of a process: it frees its locks while the store still has the nodes of the others that stop.</summary>
/// <param name="locks">Its locks.</param>
/// <param name="prefix">What the names of the locks begin with.</param>
/// <param name="time">The clock and the timers.</param>
internal sealed class ProcessStop(ProcessLocks locks, string prefix, TimeProvider time)
{
    private readonly StopBarrier _stopping = new($"{prefix}$stopping", locks.Lease, time);

    public void Begin() => _stopping.Enter();

    /// <summary>Stops the holders, frees their locks, and waits until the others have done so. It does not throw.</summary>
    /// <param name="maxWait">How long to wait for them at most; zero if the store does not need this process.</param>
    /// <returns>False if the store or a holder was too slow; then the locks expire.</returns>
    public async Task<bool> EndAsync(TimeSpan maxWait)
    {
        var vacating = locks.VacateAsync();
        await vacating.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        // The others need a majority once more, to see that all have left.
        if (await _stopping.LeaveAsync(maxWait).ConfigureAwait(false) && maxWait > TimeSpan.Zero)
            await time.PauseAsync(StopBarrier.Moment, CancellationToken.None).ConfigureAwait(false);
        return vacating.IsCompletedSuccessfully;
    }
}
