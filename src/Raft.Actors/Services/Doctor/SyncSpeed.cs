using Raft.Actors.Configuration;
using Raft.Actors.Formatting;
using Raft.Actors.Protocol;

namespace Raft.Actors.Doctor;

/// <summary>Compares how long synced writes take with the node's timing.</summary>
internal static class SyncSpeed
{
    /// <summary>Returns what is wrong with the speed of a node's journal; null for nothing.</summary>
    /// <param name="subject">The subject of the finding.</param>
    /// <param name="node">The node.</param>
    /// <param name="disk">Its measurements.</param>
    /// <param name="remedy">What makes it faster, as the beginning of a sentence.</param>
    /// <param name="names">The names of the settings.</param>
    public static Finding? Check(Topic subject, NodeDiagnostics node, DiskDiagnostics disk, string remedy, SettingNames names)
    {
        if (disk.SyncMicroseconds.Count == 0) return null;
        if (node.Time("raft.heartbeat-interval") is not { } heartbeat
            || node.Time("raft.election-timeout-min") is not { } election)
            return null;
        var median = TimeSpan.FromMicroseconds(Median(disk.SyncMicroseconds));
        var slowest = TimeSpan.FromMicroseconds(disk.SyncMicroseconds.Max());
        if (median > election / 2)
            return subject.About(node.NodeId).Problem(
                $"A synced write on {node.NodeId} takes {Readable.Duration(median)}, more than half of the shortest election "
                + $"timeout ({Readable.Duration(election)}): votes arrive too late, and leaders step down.",
                $"{remedy}, or raise {names.ElectionTimeoutMin} and {names.ElectionTimeoutMax} on all nodes.");
        return slowest <= heartbeat ? null : subject.About(node.NodeId).Warning(
            $"One of {disk.SyncMicroseconds.Count} synced writes on {node.NodeId} took {Readable.Duration(slowest)}, longer than "
            + $"the heartbeat interval ({Readable.Duration(heartbeat)}).",
            "Every write waits for the disks of a majority. Check which other programs write to this disk.");
    }

    /// <summary>Returns a sentence with the times of all nodes.</summary>
    /// <param name="what">What was measured, such as <c>synced write</c>.</param>
    /// <param name="microseconds">The times.</param>
    public static string Describe(string what, IReadOnlyList<long> microseconds) =>
        $"A {what} takes {Show(Median(microseconds))}, at most {Show(microseconds.Max())}.";

    private static long Median(IReadOnlyList<long> times) => times.Order().ElementAt(times.Count / 2);

    private static string Show(long microseconds) => Readable.Duration(TimeSpan.FromMicroseconds(microseconds));
}
