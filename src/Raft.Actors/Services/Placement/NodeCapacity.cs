using Raft.Actors.Configuration;
using Raft.Actors.Inspection;
using Raft.Actors.Protocol;

namespace Raft.Actors.Placement;

/// <summary>Measures whether this process has room for more replicas, and what it uses. Thread-safe.</summary>
/// <param name="settings">The settings of its node of the system group.</param>
/// <param name="disk">Measures the journal's disk; null if nothing can.</param>
internal sealed class NodeCapacity(RaftSettings settings, IDiskProbe? disk)
{
    private const long AlwaysEnough = 10L << 30;

    /// <summary>Measuring the disk syncs it several times.</summary>
    private static readonly TimeSpan DiskInterval = TimeSpan.FromSeconds(15);

    private readonly Lock _measuring = new();
    private (TimeSpan At, TimeSpan Used, double Busy) _processors;
    private TimeSpan? _diskAt;
    private volatile DiskDiagnostics? _disk;

    /// <summary>Returns whether so little is free that a process gets no more replicas. Pure.</summary>
    public static bool IsShort(long free, long total, double minFree) =>
        total > 0 && free < Math.Min(minFree * total, AlwaysEnough);

    /// <summary>Returns why the process takes no more replicas, as a clause; null if it does.</summary>
    public string? WhyFull(TimeSpan now)
    {
        lock (_measuring)
        {
            if (disk is not null && !(now - _diskAt < DiskInterval)) (_diskAt, _) = (now, MeasureDiskAsync(disk));
        }

        // The runtime knows the limit of a container, and what was in use at the last collection.
        var memory = GC.GetGCMemoryInfo();
        var limit = memory.TotalAvailableMemoryBytes;
        return settings.WhyReadOnly()
            ?? (_disk is { } known && IsShort(known.FreeBytes, known.TotalBytes, settings.MinFreeSpace)
                ? "its disk is nearly full"
            : IsShort(limit - UsedOf(memory), limit, settings.MinFreeSpace) ? "its memory is nearly full"
            : null);
    }

    /// <summary>Returns how many processors the process has kept busy since the measurement before.</summary>
    public double BusyProcessors(TimeSpan now)
    {
        lock (_measuring)
        {
            if (now - _processors.At < settings.PlacementInterval) return _processors.Busy;
            var used = Environment.CpuUsage.TotalTime;
            var busy = _processors.At == TimeSpan.Zero ? 0 : (used - _processors.Used) / (now - _processors.At);
            return (_processors = (now, used, Math.Round(busy, 2))).Busy;
        }
    }

    /// <summary>
    /// With a limit on the heap, which a container sets, the machine's load says nothing about the heap's room. Nor does the
    /// heap's size: garbage may fill it until a full collection.
    /// </summary>
    private static long UsedOf(GCMemoryInfo memory) => memory.TotalAvailableMemoryBytes < memory.HighMemoryLoadThresholdBytes
        ? new[] { GCKind.FullBlocking, GCKind.Background }.Select(GC.GetGCMemoryInfo).MaxBy(full => full.Index).PromotedBytes
        : memory.MemoryLoadBytes;

    private async Task MeasureDiskAsync(IDiskProbe probe) =>
        _disk = await probe.MeasureAsync(CancellationToken.None).ConfigureAwait(false);
}
