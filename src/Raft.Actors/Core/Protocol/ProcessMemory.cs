namespace Raft.Actors.Protocol;

/// <summary>
/// The memory of a process. .NET lets its heap fill three quarters of a container, and in a small one the last quarter is too
/// little for the rest. The kernel would kill a process that took the heap's limit at its word.
/// </summary>
/// <param name="HeapBytes">The limit of the heap.</param>
/// <param name="HighLoadBytes">The use of memory that .NET takes for high. Nothing else reveals a container's size.</param>
internal readonly record struct ProcessMemory(long HeapBytes, long HighLoadBytes)
{
    /// <summary>What the runtime and compiled code take beside the heap and a state store's cache.</summary>
    private const long NativeBytes = 112 << 20;

    /// <summary>What the files of the code and a store's merges need besides, or the process crawls.</summary>
    private const long SpareBytes = 64 << 20;

    /// <summary>The parts of a container at which .NET ends the heap, and takes memory for short, by default.</summary>
    private const double HeapPart = 0.75, HighLoadPart = 0.9;

    /// <summary>A state store's cache has this part of the heap's limit by default.</summary>
    private const int HeapPerCache = 8;

    /// <summary>As the process began, before its limit was lowered.</summary>
    public static ProcessMemory OfProcess { get; } =
        new(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes, GC.GetGCMemoryInfo().HighMemoryLoadThresholdBytes);

    /// <summary>The heap that loads may count on.</summary>
    public long UsableHeapBytes => HeapBeside((HeapBytes / HeapPerCache) + NativeBytes + SpareBytes);

    /// <summary>Returns whether garbage that fills the heap would take room that the rest of the process needs.</summary>
    /// <param name="cacheBytes">The size of the state store's cache.</param>
    public bool IsTight(long cacheBytes) => HeapBeside(cacheBytes + NativeBytes + SpareBytes) < HeapBytes;

    /// <summary>Returns the largest heap that the kernel tolerates.</summary>
    /// <inheritdoc cref="IsTight" path="/param"/>
    public long SafeHeapBytes(long cacheBytes) => HeapBeside(cacheBytes + NativeBytes);

    /// <summary>A limit that the user has chosen stays. Even a tiny container must serve, so the heap keeps half of it.</summary>
    private long HeapBeside(long otherBytes)
    {
        var container = (long)(HeapBytes / HeapPart);
        var isDefault = Math.Abs(container - (HighLoadBytes / HighLoadPart)) <= 1 << 20;
        return isDefault ? Math.Clamp(container - otherBytes, container / 2, HeapBytes) : HeapBytes;
    }
}
