using Akka.Actor;
using Akka.Event;
using AkkaLevel = Akka.Event.LogLevel;
using LogLevel = Microsoft.Extensions.Logging.LogLevel;

namespace Raft.Programs.Logging;

/// <summary>
/// Akka's logger of the programs: hands each event to the <see cref="ProgramLog"/>, under the class that logged it and with the
/// values of its template. Akka.Hosting's logger has one category for all, by which Raft can't be told from Akka's inner parts.
/// </summary>
internal sealed class AkkaLogger : ReceiveActor
{
    /// <summary>The warnings of Akka.Cluster that come with processes that start, stop or pause.</summary>
    private static readonly (string Part, string Instead)[] ClusterWarnings =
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

    private readonly Strangers _strangers = new();

    public AkkaLogger()
    {
        Receive<InitializeLogger>(_ => Sender.Tell(new LoggerInitialized()));
        Receive<LogEvent>(OnEvent);
    }

    private void OnEvent(LogEvent log)
    {
        if ((_strangers.Describe(log) ?? DescribeClusterWarning(log)) is { } sentence)
        {
            if (sentence.Length > 0) ProgramLog.Warn(sentence);
        }
        else if (!IsPeerGone(log))
        {
            Pass(log);
        }
    }

    private static void Pass(LogEvent log)
    {
        var logger = ProgramLog.Factory.CreateLogger(CategoryOf(log));
        var level = LevelOf(log);
        if (logger.IsEnabled(level))
            logger.Log(level, default, AkkaLogState.Of(log), log.Cause, static (state, _) => state.ToString());
    }

    /// <summary>The class, but for what the transport says under the name of another class of Akka.</summary>
    private static string CategoryOf(LogEvent log)
    {
        var name = log.LogClass.FullName ?? "";
        return name.StartsWith("Akka.", StringComparison.Ordinal)
            && log.LogSource.Contains("remoting", StringComparison.OrdinalIgnoreCase) ? ProgramLog.Transport : name;
    }

    /// <summary>Returns what to log for an event.</summary>
    /// <returns>Null if it is none of the <see cref="ClusterWarnings"/>; empty to log nothing.</returns>
    private static string? DescribeClusterWarning(LogEvent log) =>
        log is Warning && log.LogClass.Namespace?.StartsWith("Akka.", StringComparison.Ordinal) == true
        && log.Message?.ToString() is { } text
            ? ClusterWarnings.FirstOrDefault(known => text.Contains(known.Part, StringComparison.Ordinal)).Instead
            : null;

    /// <summary>That a peer ended or does not answer is no error here.</summary>
    private static bool IsPeerGone(LogEvent log) =>
        log.Cause?.GetType().FullName == "Akka.Remote.EndpointDisassociatedException"
        || (log.LogClass.Name == "ProtocolStateActor"
            && log.Message?.ToString()?.StartsWith("No response from remote", StringComparison.Ordinal) == true);

    private static LogLevel LevelOf(LogEvent log) => log.LogLevel() switch
    {
        AkkaLevel.DebugLevel => LogLevel.Debug,
        AkkaLevel.InfoLevel => LogLevel.Information,
        AkkaLevel.WarningLevel => LogLevel.Warning,
        _ => LogLevel.Error,
    };
}
