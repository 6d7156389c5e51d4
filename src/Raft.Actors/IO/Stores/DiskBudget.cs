using System.Collections.Concurrent;

namespace Raft.Actors.Stores;

/// <summary>The default quota, which the states of all replicas in one data folder share. Thread-safe.</summary>
internal sealed class DiskBudget
{
    /// <summary>A state that is being replaced is in the old store, in the journal and in the new store.</summary>
    private const int Copies = 3;

    /// <summary>Earlier releases allowed this much, and had room for it if the disk held it twice.</summary>
    private const long FormerQuota = 8L << 30;

    /// <summary>A large neighbour must not stop a small group, such as that of a service's leases.</summary>
    private const long MinQuota = 16 << 20;

    private readonly ConcurrentDictionary<string, Share> _shares = new(StringComparer.Ordinal);
    private long _used;

    /// <summary>A replica keeps its share while it restarts, because its files stay.</summary>
    public Share ShareOf(string replica) => _shares.GetOrAdd(replica, _ => new Share(this));

    /// <summary>The files of a replica are deleted.</summary>
    public void Remove(string replica)
    {
        if (_shares.TryRemove(replica, out var share)) share.Report(stateBytes: 0);
    }

    /// <summary>The part of one replica.</summary>
    public sealed class Share(DiskBudget budget)
    {
        private long _bytes;

        public void Report(long stateBytes) =>
            Interlocked.Add(ref budget._used, stateBytes - Interlocked.Exchange(ref _bytes, stateBytes));

        /// <summary>Returns the size that this state may have beside the others, on a disk of some bytes.</summary>
        public long QuotaOn(long diskBytes)
        {
            var all = Math.Max(diskBytes / Copies, Math.Min(diskBytes / 2, FormerQuota));
            return Math.Max(MinQuota, all - Volatile.Read(ref budget._used) + Volatile.Read(ref _bytes));
        }
    }
}
