namespace Raft.Actors.RocksDb;

/// <summary>
/// Decides when garbage takes the engine's room in a small container. .NET lets garbage fill three quarters of a container before
/// it has to collect, and the last quarter may be too little for the engine, its cache and the runtime. The kernel would then
/// kill the process. Lowering the heap's limit would prevent that too, but fail a service whose own objects need the room.
/// </summary>
/// <param name="bytes">The memory of the process, without cached files, beyond which its garbage is collected.</param>
internal sealed class MemoryBudget(long bytes)
{
    /// <summary>What the runtime, compiled code and the engine's merges take beside the heap and the cache.</summary>
    private const long OtherBytes = 176 << 20;

    /// <summary>The parts of a container at which .NET ends the heap, and takes memory for short, by default.</summary>
    private const double HeapPart = 0.75, HighLoadPart = 0.9;

    /// <summary>The process runs at least so many times longer than a collection has stopped it.</summary>
    private const int RunsPerPause = 9;

    private long _kept;
    private TimeSpan _notBefore;

    public long Bytes => bytes;

    /// <summary>Returns the budget; null if there is room, no container, or a heap limit that the user has chosen.</summary>
    /// <param name="heapBytes">The limit of the heap.</param>
    /// <param name="highLoadBytes">The use of memory that .NET takes for high. Nothing else reveals a container's size.</param>
    /// <param name="cacheBytes">The size of the engine's cache.</param>
    public static MemoryBudget? Of(long heapBytes, long highLoadBytes, long cacheBytes)
    {
        var container = heapBytes / HeapPart;
        var isDefault = Math.Abs(container - (highLoadBytes / HighLoadPart)) <= 1 << 20;
        return isDefault && heapBytes + cacheBytes + OtherBytes > container ? new(heapBytes) : null;
    }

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
