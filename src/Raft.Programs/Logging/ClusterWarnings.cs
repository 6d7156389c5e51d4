using Akka.Event;

namespace Raft.Programs.Logging;

/// <summary>The warnings of Akka.Cluster that come with processes that start, stop or pause.</summary>
internal static class ClusterWarnings
{
    private static readonly (string Part, string Instead)[] Known =
    [
        // MembershipReporter and RestartLoop have sentences for these.
        ("Couldn't join seed nodes", ""),
        ("Marking node(s) as UNREACHABLE", ""),
        ("heartbeat interval is growing too large", ""),
        ("this member has been downed", ""),

        // A process can't leave while another one is silent. The others remove it when they find it gone.
        ("Coordinated shutdown phase [cluster-", ""),
        ("failed in phase [cluster-", ""),
        (
            "Scheduled sending of heartbeat was delayed",
            "This process stalled for a second or more. If this happens again, check its CPU time and memory."),
    ];

    /// <summary>Returns what to log for an event.</summary>
    /// <returns>Null if it is none of these warnings; empty to log nothing.</returns>
    public static string? Describe(LogEvent log) =>
        log is Warning && log.LogClass.Namespace?.StartsWith("Akka.", StringComparison.Ordinal) == true
        && log.Message?.ToString() is { } text
            ? Known.FirstOrDefault(known => text.Contains(known.Part, StringComparison.Ordinal)).Instead
            : null;
}
