namespace Raft.Coordination;

/// <summary>
/// A lock that this process holds, or an election that it has won, until the handle is disposed. The handle learns that its lease
/// is about to expire before anybody else can acquire the lock. If somebody revokes the lease or deletes the key, it learns that
/// only afterwards. Thread-safe.
/// </summary>
public sealed class LockHandle : IAsyncDisposable
{
    /// <summary>A lock that is held for less than this costs no request to observe it.</summary>
    private static readonly TimeSpan Unobserved = TimeSpan.FromMilliseconds(100);

    private readonly StoreRequests _requests;
    private readonly LeaseHandle _lease;

    internal LockHandle(StoreRequests requests, string name, LeaseHandle lease, LockContender own)
    {
        (_requests, _lease, Name, Key, FencingToken) = (requests, lease, name, own.Key, own.FencingToken);
        _ = ObserveAsync(own.Revision);
    }

    /// <summary>The lock's name.</summary>
    public string Name { get; }

    /// <summary>The holder's key. A transaction that compares its create revision with the token needs the lock.</summary>
    public string Key { get; }

    /// <summary>
    /// A number that is higher than that of every earlier holder. A suspended process notices a loss too late, so give it to
    /// every system that the holder writes to; that must reject a lower token than it has seen.
    /// </summary>
    public long FencingToken { get; }

    /// <summary>The lock's own lease. Keys that are attached to it end with the lock.</summary>
    public long Lease => _lease.Id;

    /// <summary>
    /// Whether the lock is neither lost nor released. It reads the clock, so it is right even after a pause of the process that
    /// has delayed <see cref="Lost"/>.
    /// </summary>
    public bool IsHeld => _lease.IsAlive;

    /// <summary>For how long the lock can't expire, even without another renewal; zero once it is lost.</summary>
    public TimeSpan Remaining => _lease.Remaining;

    /// <summary>Cancelled when the lock is lost, or the handle is disposed.</summary>
    public CancellationToken Lost => _lease.Lost;

    /// <summary>Changes the value that observers see, without giving up the lock.</summary>
    /// <returns>False if the lock is lost; then nothing has changed.</returns>
    public async Task<bool> ProclaimAsync(ReadOnlyMemory<byte> value, CancellationToken cancellationToken = default)
    {
        if (IsHeld && await _requests.Store.ProclaimAsync(Name, Lease, value, cancellationToken).ConfigureAwait(false))
            return true;
        _lease.Abandon();
        return false;
    }

    /// <summary>Releases the lock. If the store can't be reached, it does not throw: the lock expires.</summary>
    public ValueTask DisposeAsync() => _lease.DisposeAsync();

    /// <summary>Renewals succeed although the key is deleted, so they alone would never reveal that.</summary>
    private async Task ObserveAsync(long revision)
    {
        await _requests.PauseAsync(Unobserved, Lost).ConfigureAwait(false);
        while (!Lost.IsCancellationRequested)
        {
            try
            {
                var holder = await _requests.Store.WaitForHolderAsync(Name, revision, StoreRequests.LongPoll, Lost)
                    .ConfigureAwait(false);
                if (holder?.FencingToken == FencingToken) revision = holder.Revision;
                else _lease.Abandon();
            }
            catch (Exception)
            {
                // Nobody awaits this task. If the store stays out of reach, the lease runs out.
                await _requests.PauseAsync(StoreRequests.RetryPause, Lost).ConfigureAwait(false);
            }
        }
    }
}
