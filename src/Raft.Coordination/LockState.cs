namespace Raft.Coordination;

/// <summary>Where a lease stands with a lock.</summary>
public enum LockStatus
{
    /// <summary>It is not in the queue: it has ended, has left, or never joined.</summary>
    Absent = 0,

    /// <summary>It waits behind the holder.</summary>
    Waiting = 1,

    /// <summary>It holds the lock.</summary>
    Held = 2,
}

/// <summary>A lock, as one lease sees it.</summary>
/// <param name="Status">Where the lease stands.</param>
/// <param name="FencingToken">The lease's token, which is valid once it holds the lock; 0 if it is absent.</param>
/// <param name="Holder">The holder; null if the lock is free, or if a lease that has ended tried to join the queue.</param>
public sealed record LockState(LockStatus Status, long FencingToken, LockContender? Holder);

/// <summary>A lease that holds a lock or waits for it.</summary>
/// <param name="Key">Its key in the store, which ends with the lease.</param>
/// <param name="Lease">The lease.</param>
/// <param name="FencingToken">The create revision of the key. Each holder of a lock has a higher one than those before.</param>
/// <param name="Value">Its value.</param>
/// <param name="Revision">The revision of the value.</param>
public sealed record LockContender(string Key, long Lease, long FencingToken, ReadOnlyMemory<byte> Value, long Revision);

/// <summary>How a <see cref="Coordinator"/> holds a lock.</summary>
public sealed record LockOptions
{
    /// <summary>
    /// The time to live of the lock's lease; 15 seconds by default. Others wait about this long for a holder that has died. A
    /// holder outlasts an outage of the store of just over half this time.
    /// </summary>
    public TimeSpan TimeToLive { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>What observers see while the lock is held, such as the holder's address.</summary>
    public ReadOnlyMemory<byte> Value { get; init; }

    /// <summary>
    /// How long the store may take to answer an acquisition whose timeout is shorter, such as zero. The default of 5 seconds
    /// outlasts a change of leader.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is negative, or more than 30 days.</exception>
    public TimeSpan AnswerTimeout
    {
        get;
        init => field = value >= TimeSpan.Zero && value <= StoreRequests.LongestTimer
            ? value
            : throw new ArgumentOutOfRangeException(nameof(AnswerTimeout));
    } = TimeSpan.FromSeconds(5);
}

/// <summary>A lock was not acquired, because its lease or its place in the queue was lost. Acquiring it again is safe.</summary>
/// <param name="message">What happened.</param>
public sealed class LockLostException(string message) : Exception(message);
