namespace Raft.Coordination;

/// <summary>
/// The requests of leases and locks on which a <see cref="Coordinator"/> builds, over any transport. None of them leaves anything
/// running in the client: the caller owns the lease and keeps it alive. An election is a lock whose holder has a value.
/// Implementations are thread-safe.
/// </summary>
internal interface ICoordinationStore
{
    /// <summary>Grants a lease. It lasts for at least its time to live from when this method was called.</summary>
    /// <param name="timeToLive">From 100 milliseconds to 3,650 days.</param>
    /// <param name="cancellationToken">Stops waiting; a lease that is granted nevertheless expires.</param>
    /// <returns>The lease's id, which is positive.</returns>
    Task<long> GrantLeaseAsync(TimeSpan timeToLive, CancellationToken cancellationToken = default);

    /// <summary>Renews a lease. It then lasts for at least its time to live from when this method was called.</summary>
    /// <returns>Its time to live; null if the lease has ended.</returns>
    Task<TimeSpan?> KeepAliveAsync(long lease, CancellationToken cancellationToken = default);

    /// <summary>Ends a lease, deletes its keys in one revision, and so releases its locks.</summary>
    /// <returns>False if the lease had ended before.</returns>
    Task<bool> RevokeLeaseAsync(long lease, CancellationToken cancellationToken = default);

    /// <summary>
    /// Joins the queue of a lock, and returns at once. A lease that is in the queue already keeps its place and its value.
    /// </summary>
    /// <param name="name">The lock.</param>
    /// <param name="lease">The lease, with which the place ends.</param>
    /// <param name="value">What observers see while the lease holds the lock.</param>
    /// <param name="cancellationToken">Stops waiting; the lease may still join the queue.</param>
    /// <returns>The lease's state, which is <see cref="LockStatus.Absent"/> only if the lease has ended.</returns>
    Task<LockState> EnqueueAsync(
        string name, long lease, ReadOnlyMemory<byte> value, CancellationToken cancellationToken = default);

    /// <summary>Waits until a lease holds a lock or is not in its queue. The lease keeps its place if the time is up.</summary>
    /// <param name="name">The lock.</param>
    /// <param name="lease">The lease.</param>
    /// <param name="wait">How long to wait at most; the store may answer earlier, as it does after 30 seconds.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    Task<LockState> WaitForLockAsync(string name, long lease, TimeSpan wait, CancellationToken cancellationToken = default);

    /// <summary>Changes the value of a lock's holder.</summary>
    /// <returns>False if the lease does not hold the lock; then nothing has changed.</returns>
    Task<bool> ProclaimAsync(string name, long lease, ReadOnlyMemory<byte> value, CancellationToken cancellationToken = default);

    /// <summary>Waits until a lock has another holder, or its holder has another value.</summary>
    /// <param name="name">The lock.</param>
    /// <param name="revision">The <see cref="LockContender.Revision"/> of the holder that the caller knows; 0 for none.</param>
    /// <param name="wait">How long to wait at most; the store may answer earlier, as it does after 30 seconds.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>The holder, changed or not; null if the lock is free.</returns>
    Task<LockContender?> WaitForHolderAsync(
        string name, long revision, TimeSpan wait, CancellationToken cancellationToken = default);

    /// <summary>Returns whether a request that has failed may succeed later, for example with another leader.</summary>
    bool IsTransient(Exception failure);

    /// <summary>Creates the exception with which this store reports an outage, for a caller whose time is up.</summary>
    /// <param name="message">What was not answered, as a sentence.</param>
    Exception Unavailable(string message) => new IOException(message);
}
