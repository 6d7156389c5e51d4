namespace Raft.Actors.RocksDb;

/// <summary>
/// Makes room for the engine in a small container. .NET lets garbage fill three quarters of a container before it has to collect,
/// and the last quarter may be too little for the engine, its cache and the runtime. The kernel would then kill the process.
/// </summary>
internal static class HeapLimit
{
    private const string Setting = "GCHeapHardLimit";

    /// <summary>What the runtime, compiled code and the engine's merges take beside the heap and the cache.</summary>
    private const long OtherBytes = 176 << 20;

    /// <summary>The parts of a container at which .NET ends the heap, and takes memory for short, by default.</summary>
    private const double HeapPart = 0.75, HighLoadPart = 0.9;

    /// <summary>Lowers the limit of the process's heap if that is needed, unless the heap has grown beyond it for good.</summary>
    public static void LeaveRoomFor(long cacheBytes)
    {
        var memory = GC.GetGCMemoryInfo();
        if (Lowered(memory.TotalAvailableMemoryBytes, memory.HighMemoryLoadThresholdBytes, cacheBytes) is not { } limit) return;
        if (TrySet(limit)) return;
        GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
        TrySet(limit);
    }

    /// <summary>Returns the new limit; null if there is room, no container, or a limit that the user has chosen.</summary>
    /// <param name="heapBytes">The limit of the heap.</param>
    /// <param name="highLoadBytes">The use of memory that .NET takes for high. Nothing else reveals a container's size.</param>
    /// <param name="cacheBytes">The size of the engine's cache.</param>
    public static long? Lowered(long heapBytes, long highLoadBytes, long cacheBytes)
    {
        if (Math.Abs((heapBytes / HeapPart) - (highLoadBytes / HighLoadPart)) > 1 << 20) return null;
        var container = (long)(heapBytes / HeapPart);
        return Math.Max(container / 2, container - cacheBytes - OtherBytes) is var limit && limit < heapBytes ? limit : null;
    }

    private static bool TrySet(long bytes)
    {
        AppContext.SetData(Setting, (ulong)bytes);
        try
        {
            GC.RefreshMemoryLimit();
            return true;
        }
        catch (InvalidOperationException)
        {
            // The heap is larger already.
            AppContext.SetData(Setting, data: null);
            return false;
        }
    }
}
