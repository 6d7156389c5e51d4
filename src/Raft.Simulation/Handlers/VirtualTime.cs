using Akka.Actor;

namespace Raft.Simulation.Handlers;

/// <summary>The clocks and timers of a simulated process, for handlers and their services.</summary>
/// <param name="runner">The runner of the process.</param>
/// <param name="scheduler">Has the clocks of the process that is running.</param>
internal sealed class VirtualTime(SimulatedRunner runner, IScheduler scheduler) : TimeProvider
{
    public override TimeZoneInfo LocalTimeZone => TimeZoneInfo.Utc;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override DateTimeOffset GetUtcNow() => scheduler.Now;

    public override long GetTimestamp() => scheduler.MonotonicClock.Ticks;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new VirtualTimer(runner, () => callback(state));
        timer.Change(dueTime, period);
        return timer;
    }

    private sealed class VirtualTimer(SimulatedRunner runner, Action ring) : ITimer
    {
        /// <summary>Ends the current wait, and identifies it; null if the timer is off.</summary>
        private Action? _endWait;
        private bool _isDisposed;

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            if (_isDisposed) return false;
            var former = _endWait;
            var wait = _endWait = dueTime == Timeout.InfiniteTimeSpan ? null : runner.Waits.Begin();
            if (runner.Waits.IsOwnThread) former?.Invoke();
            if (wait is null) return true;
            runner.Schedule(dueTime, () =>
            {
                if (!ReferenceEquals(wait, _endWait)) return;
                Change(period > TimeSpan.Zero ? period : Timeout.InfiniteTimeSpan, period);
                ring();
            });
            return true;
        }

        public void Dispose()
        {
            Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
            _isDisposed = true;
        }

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
