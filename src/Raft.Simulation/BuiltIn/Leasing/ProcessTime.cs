using Raft.Simulation.Clusters;
using Raft.Simulation.Engine;

namespace Raft.Simulation.Leasing;

/// <summary>The clock and timers of a process. A check can read this clock during the step of another process, too.</summary>
internal sealed class ProcessTime(HostProcess process, EventLoop loop) : TimeProvider
{
    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override long GetTimestamp() => process.Clock(loop.Now).Ticks;

    public override DateTimeOffset GetUtcNow() => throw new NotSupportedException("A lease must not depend on the wall clock.");

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new SingleTimer(process.Tasks, () => callback(state));
        timer.Change(dueTime, period);
        return timer;
    }

    private sealed class SingleTimer(ProcessTasks tasks, Action ring) : ITimer
    {
        private int _changes;

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            ArgumentOutOfRangeException.ThrowIfGreaterThan(period, TimeSpan.Zero);
            var change = ++_changes;
            if (dueTime == Timeout.InfiniteTimeSpan) return true;
            tasks.Post(dueTime, () =>
            {
                if (change == _changes) ring();
            });
            return true;
        }

        public void Dispose() => _changes++;

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
