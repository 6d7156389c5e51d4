namespace Raft.Actors.RocksDb;

/// <summary>
/// Decides when garbage takes the room of the engine's merges and of cached files in a small container. A limit of the heap that
/// always left that room would fail a service whose own objects need it.
/// </summary>
/// <param name="bytes">The memory of the process, without cached files, beyond which its garbage is collected.</param>
internal sealed class MemoryBudget(long bytes)
{
    /// <summary>The process runs at least so many times longer than a collection has stopped it.</summary>
    private const int RunsPerPause = 9;

    private long _kept;
    private TimeSpan _notBefore;

    /// <summary>Returns whether to collect. A process whose live objects fill the budget may grow by an eighth first.</summary>
    public bool IsExceeded(long usedBytes, TimeSpan now)
    {
        _kept = Math.Min(_kept, usedBytes);
        return usedBytes > Math.Max(bytes, _kept + (_kept / 8)) && now >= _notBefore;
    }

    /// <summary>Takes note of the memory that a collection has left in use, and of how long it took.</summary>
    public void Collected(long usedBytes, TimeSpan began, TimeSpan ended) =>
        (_kept, _notBefore) = (usedBytes, ended + ((ended - began) * RunsPerPause));
}
