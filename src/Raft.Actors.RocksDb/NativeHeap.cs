using System.Runtime.InteropServices;

namespace Raft.Actors.RocksDb;

/// <summary>
/// Returns freed native memory to the system. glibc has a heap for each few threads, and each keeps its largest size. The blocks
/// of the cache come from whichever thread reads them, so the process would grow to several times the cache.
/// </summary>
internal static unsafe class NativeHeap
{
    private const long PauseMilliseconds = 1000;

    /// <summary>glibc's M_MMAP_THRESHOLD, and the size from which a block goes back to the system when it is freed.</summary>
    private const int MapThreshold = -3, LargeBytes = 512 << 10;

    /// <summary>The address of glibc's <c>malloc_trim</c>; 0 with any other C library.</summary>
    private static readonly nint Trim = Find("malloc_trim");

    private static long _next;

    /// <summary>Otherwise, once a large value was freed, each heap keeps twice its size, which no trimming returns.</summary>
    public static void KeepNoLargeBlocks()
    {
        if (Trim != 0) _ = ((delegate* unmanaged<int, int, int>)Find("mallopt"))(MapThreshold, LargeBytes);
    }

    /// <summary>A store has been used. Any thread may call this, and it does not wait.</summary>
    public static void OnUsed()
    {
        var (due, now) = (Volatile.Read(ref _next), Environment.TickCount64);
        if (Trim == 0 || now < due || Interlocked.CompareExchange(ref _next, now + PauseMilliseconds, due) != due) return;
        ThreadPool.UnsafeQueueUserWorkItem(static _ => ((delegate* unmanaged<nuint, int>)Trim)(0), state: null);
    }

    private static nint Find(string name) =>
        NativeLibrary.TryGetExport(NativeLibrary.GetMainProgramHandle(), name, out var found) ? found : 0;
}
