namespace Raft.Simulation.Testing;

/// <summary>The clocks and timers of a test's client, for its filters and their services.</summary>
/// <param name="run">The run.</param>
internal sealed class TestTime(TestRun run) : TimeProvider
{
    public override TimeZoneInfo LocalTimeZone => TimeZoneInfo.Utc;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override DateTimeOffset GetUtcNow() => run.UtcNow;

    public override long GetTimestamp() => run.Now.Ticks;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new TestTimer(run, () => callback(state));
        timer.Change(dueTime, period);
        return timer;
    }

    private sealed class TestTimer(TestRun run, Action ring) : ITimer
    {
        private int _changes;
        private bool _isDisposed;

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            _changes++;
            if (!_isDisposed && dueTime != Timeout.InfiniteTimeSpan) _ = RingAsync(_changes, dueTime, period);
            return !_isDisposed;
        }

        public void Dispose() => _isDisposed = true;

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }

        private async Task RingAsync(int changes, TimeSpan dueTime, TimeSpan period)
        {
            await run.PauseAsync(dueTime).ConfigureAwait(false);
            if (_isDisposed || changes != _changes) return;
            if (period > TimeSpan.Zero) Change(period, period);
            ring();
        }
    }
}
