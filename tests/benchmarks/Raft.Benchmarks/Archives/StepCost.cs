using System.Diagnostics;
using System.Globalization;

namespace Raft.Benchmarks.Archives;

/// <summary>What some work of a process took.</summary>
/// <param name="Time">Its length.</param>
/// <param name="Resident">The peak of the resident memory since the start of the process, in MiB.</param>
/// <param name="Own">The highest sample of the resident memory without files, in MiB.</param>
internal sealed record StepCost(TimeSpan Time, long Resident, long Own)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    /// <summary>Watches a process until its work is done. The process may end with that.</summary>
    public static async Task<StepCost> OfAsync(int process, Task work)
    {
        var (clock, resident, own) = (Stopwatch.StartNew(), 0L, 0L);
        do
        {
            (resident, own) = (Math.Max(resident, Read(process, "VmHWM:")), Math.Max(own, Read(process, "RssAnon:")));
            await work.WaitAsync(Pause).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        while (!work.IsCompleted);

        await work;
        return new StepCost(clock.Elapsed, resident, own);
    }

    private static long Read(int process, string name)
    {
        try
        {
            return File.ReadLines($"/proc/{process}/status").Where(line => line.StartsWith(name, StringComparison.Ordinal))
                .Sum(line => long.Parse(line.AsSpan()[name.Length..^"kB".Length], CultureInfo.InvariantCulture)) >> 10;
        }
        catch (IOException)
        {
            // It has ended.
            return 0;
        }
    }
}
