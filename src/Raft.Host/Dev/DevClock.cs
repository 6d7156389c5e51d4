namespace Raft.Host.Dev;

/// <summary>The time of all nodes of <c>raft dev</c>, which can run slowly and stand still. Thread-safe.</summary>
/// <param name="real">The real time.</param>
internal sealed class DevClock(TimeProvider real) : TimeProvider
{
    private readonly Lock _changes = new();
    private readonly HashSet<Alarm> _alarms = [];
    private long _changedAt = real.GetTimestamp();
    private ClockReading _changed = new(real.GetElapsedTime(0), Slowdown: 1, StopsAt: null);

    /// <inheritdoc/>
    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    /// <summary>Returns the time, and how it goes on.</summary>
    public ClockReading Read()
    {
        lock (_changes)
        {
            var now = _changed.Now + (real.GetElapsedTime(_changedAt) / _changed.Slowdown);
            return _changed with { Now = now > _changed.StopsAt ? _changed.StopsAt.Value : now };
        }
    }

    /// <summary>Changes the speed, also for timers that already run.</summary>
    /// <param name="slowdown">How many real seconds a second takes.</param>
    /// <param name="stopAfter">The time, on this clock, after which it stands still; null if it goes on.</param>
    public void Run(int slowdown, TimeSpan? stopAfter = null)
    {
        lock (_changes)
        {
            var now = Read().Now;
            (_changed, _changedAt) = (new ClockReading(now, slowdown, now + stopAfter), real.GetTimestamp());
            foreach (var alarm in _alarms) alarm.Set(_changed);
        }
    }

    /// <inheritdoc/>
    public override long GetTimestamp() => Read().Now.Ticks;

    /// <summary>Creates a timer that rings once. It may ring early when the speed changes, so its owner reads the time.</summary>
    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var alarm = new Alarm(this, real.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan));
        alarm.Change(dueTime, period);
        lock (_changes) _alarms.Add(alarm);
        return alarm;
    }

    private sealed class Alarm(DevClock clock, ITimer timer) : ITimer
    {
        private TimeSpan? _due;

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            ArgumentOutOfRangeException.ThrowIfNotEqual(period, Timeout.InfiniteTimeSpan);
            lock (clock._changes)
            {
                var time = clock.Read();
                _due = dueTime == Timeout.InfiniteTimeSpan ? null : time.Now + dueTime;
                return Set(time);
            }
        }

        public bool Set(ClockReading time) => timer.Change(
            _due is not { } due || due > time.StopsAt
                ? Timeout.InfiniteTimeSpan
                : TimeSpan.FromMilliseconds(
                    Math.Clamp(Math.Ceiling((due - time.Now).TotalMilliseconds * time.Slowdown), 0, int.MaxValue)),
            Timeout.InfiniteTimeSpan);

        public void Dispose()
        {
            lock (clock._changes) clock._alarms.Remove(this);
            timer.Dispose();
        }

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}

/// <summary>What a <see cref="DevClock"/> shows.</summary>
/// <param name="Now">The time.</param>
/// <param name="Slowdown">How many real seconds a second takes.</param>
/// <param name="StopsAt">The time at which the clock stands still; null if it goes on.</param>
internal readonly record struct ClockReading(TimeSpan Now, int Slowdown, TimeSpan? StopsAt);
