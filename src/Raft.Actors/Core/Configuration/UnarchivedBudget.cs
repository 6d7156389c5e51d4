namespace Raft.Actors.Configuration;

/// <summary>The memory that the replicas of a process share for committed entries that the archive lacks. Thread-safe.</summary>
internal sealed class UnarchivedBudget(long maxBytes = 64 << 20)
{
    private long _bytes;

    public bool IsExceeded => Volatile.Read(ref _bytes) > maxBytes;

    public void Add(long bytes) => Interlocked.Add(ref _bytes, bytes);
}
