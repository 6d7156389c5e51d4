using Raft.Actors.Sql;
using Raft.Actors.Sqlite;

namespace Raft.Host.Tests.Storage;

/// <summary>Opens journals without a timer, because a test's look does nothing while the timer's is under way.</summary>
internal static class ManualMonitor
{
    private static readonly JournalHost Host = new() { Time = new StoppedTime() };

    /// <inheritdoc cref="SqliteMonitor.Begin"/>
    public static SqliteMonitor Begin(JournalFile file, JournalMarks marks, bool wasThere, Action<string>? onDamage = null) =>
        SqliteMonitor.Begin(file, marks, wasThere, Host, onDamage);

    private sealed class StoppedTime : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(_ => { }, state, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }
}
