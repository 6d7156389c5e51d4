using System.Text.RegularExpressions;
using Akka.Actor;
using Akka.Event;
using Akka.Hosting.Logging;
using Raft.Actors.Formatting;

namespace Raft.Actors.Reporting;

/// <summary>The logger of <c>AddLoggerFactory</c>, which by itself ignores the filters of Akka.NET.</summary>
internal partial class FilteredLogger : LoggerFactoryLogger
{
    private readonly NoiseFilter? _filter = NoiseFilter.Of(Context.System);

    protected override void Log(LogEvent log, ActorPath path)
    {
        if (_filter?.ShouldKeepMessage(log) == LogFilterDecision.Drop) return;
        base.Log(log.LogClass?.Assembly == typeof(FilteredLogger).Assembly ? new Sentence(log) : log, path);
    }

    [GeneratedRegex("/user/raft-(?<group>[^/]+)/")]
    private static partial Regex ActorOfGroup();

    /// <summary>A line of this library. Its text has the group in place of level, time, thread and actor path.</summary>
    private sealed class Sentence : LogEvent
    {
        private readonly LogLevel _level;

        public Sentence(LogEvent log) =>
            (_level, Cause, LogSource, LogClass, Message) = (log.LogLevel(), log.Cause, log.LogSource, log.LogClass, log.Message);

        public override LogLevel LogLevel() => _level;

        public override string ToString() =>
            (ActorOfGroup().Match(LogSource) is { Success: true } actor ? $"{actor.Groups["group"]}: " : "")
            + Readable.Printable($"{Message}".ReplaceLineEndings(" "));
    }
}
