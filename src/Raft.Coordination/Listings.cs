namespace Raft.Coordination;

/// <summary>A lease.</summary>
/// <param name="Id">Its id.</param>
/// <param name="TimeToLive">For how long it lasts after each renewal.</param>
/// <param name="Remaining">What is left of that, as the leader counts. A change of leader can raise it.</param>
/// <param name="KeyCount">The number of keys that are attached to it.</param>
public sealed record LeaseInfo(long Id, TimeSpan TimeToLive, TimeSpan Remaining, int KeyCount);

/// <summary>A lease and a page of its keys.</summary>
/// <param name="Lease">The lease.</param>
/// <param name="Keys">The keys, in order.</param>
/// <param name="More">Whether further keys follow.</param>
public sealed record LeaseDetails(LeaseInfo Lease, IReadOnlyList<string> Keys, bool More);

/// <summary>A lock that is held.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Holder">Its holder.</param>
/// <param name="Waiters">The number of contenders behind the holder.</param>
public sealed record LockInfo(string Name, LockContender Holder, int Waiters);

/// <summary>The queue of a lock.</summary>
/// <param name="Contenders">The holder, and then those who wait, in the order in which they get the lock.</param>
/// <param name="More">Whether further contenders wait behind these.</param>
/// <param name="Index">Last log index that the answer reflects.</param>
public sealed record LockContenders(IReadOnlyList<LockContender> Contenders, bool More, long Index);
