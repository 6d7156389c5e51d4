using System.Runtime.InteropServices;

namespace Raft.Actors.RocksDb;

/// <summary>
/// Returns freed native memory to the system. glibc has a heap for each few threads, and each keeps its largest size. The blocks
/// of the cache come from whichever thread reads them, so the process would grow to several times the cache.
/// </summary>
internal static unsafe class NativeHeap
{
    private const long PauseMilliseconds = 1000;

    /// <summary>The address of glibc's <c>malloc_trim</c>; 0 with any other C library.</summary>
    private static readonly nint Trim =
        NativeLibrary.TryGetExport(NativeLibrary.GetMainProgramHandle(), "malloc_trim", out var found) ? found : 0;

    private static long _next;

    /// <summary>A store has been used. Any thread may call this, and it does not wait.</summary>
    public static void OnUsed()
    {
        var (due, now) = (Volatile.Read(ref _next), Environment.TickCount64);
        if (Trim == 0 || now < due || Interlocked.CompareExchange(ref _next, now + PauseMilliseconds, due) != due) return;
        ThreadPool.UnsafeQueueUserWorkItem(static _ => ((delegate* unmanaged<nuint, int>)Trim)(0), state: null);
    }
}
