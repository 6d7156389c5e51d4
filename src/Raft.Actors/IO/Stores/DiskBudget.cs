using System.Collections.Concurrent;

namespace Raft.Actors.Stores;

/// <summary>The default quota, which the states of all replicas in one data folder share. Thread-safe.</summary>
internal sealed class DiskBudget
{
    /// <summary>The engine rewrites a large store in steps, which need no more room than this.</summary>
    public const long MaxMergeBytes = 512 << 20;

    /// <summary>A state that is replaced or recovered is on the disk twice. The rest is for the log and deleted rows.</summary>
    private const int Shares = 3;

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
        public long QuotaOn(long diskBytes) =>
            Math.Max(MinQuota, (diskBytes / Shares) - Volatile.Read(ref budget._used) + Volatile.Read(ref _bytes));
    }
}
