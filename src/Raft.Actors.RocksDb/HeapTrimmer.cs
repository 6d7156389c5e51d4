using System.Diagnostics;
using System.Globalization;
using System.Text;
using Raft.Actors.Protocol;

namespace Raft.Actors.RocksDb;

/// <summary>
/// Keeps the heap within a small container: it lowers the heap's limit to what fits, and collects garbage whenever the process
/// exceeds its <see cref="MemoryBudget"/>.
/// </summary>
internal static class HeapTrimmer
{
    /// <summary>The runtime reports its memory only as of the last collection, and knows nothing of the engine's.</summary>
    private const string Pages = "/proc/self/statm";

    private const string LimitSetting = "GCHeapHardLimit";

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    /// <summary>Begins, if the process is short of room. It goes on as long as the engine is loaded, which is for good.</summary>
    public static void LeaveRoomFor(long cacheBytes)
    {
        var memory = ProcessMemory.OfProcess;
        if (!memory.IsTight(cacheBytes)) return;
        if (memory.SafeHeapBytes(cacheBytes) is var safe && safe < memory.HeapBytes) Lower(safe);
        NativeHeap.KeepNoLargeBlocks();
        if (File.Exists(Pages)) _ = TrimAsync(new MemoryBudget(memory.HeapBytes));
    }

    /// <summary>One large allocation is faster than any look. Beyond the limit it fails a call, and not the process.</summary>
    private static void Lower(long limit)
    {
        AppContext.SetData(LimitSetting, (ulong)limit);
        try
        {
            GC.RefreshMemoryLimit();
        }
        catch (InvalidOperationException)
        {
            // The program's own objects need more already.
            AppContext.SetData(LimitSetting, data: null);
        }
    }

    private static async Task TrimAsync(MemoryBudget budget)
    {
        using var pages = File.OpenHandle(Pages);
        var (line, clock) = (new byte[160], Stopwatch.StartNew());
        while (true)
        {
            await Task.Delay(Interval).ConfigureAwait(false);
            var now = clock.Elapsed;
            if (!budget.IsExceeded(UsedBytes(), now)) continue;
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
            budget.Collected(UsedBytes(), now, clock.Elapsed);
        }

        // The second number counts resident pages, and the third those of them that belong to files.
        long UsedBytes()
        {
            try
            {
                var counts = Encoding.ASCII.GetString(line, 0, RandomAccess.Read(pages, line, 0)).Split(' ');
                return (Count(counts[1]) - Count(counts[2])) * Environment.SystemPageSize;
            }
            catch (IOException)
            {
                // The kernel needs memory for the answer, so this can fail just when the next look matters.
                return 0;
            }
        }
    }

    private static long Count(string digits) => long.Parse(digits, CultureInfo.InvariantCulture);
}
