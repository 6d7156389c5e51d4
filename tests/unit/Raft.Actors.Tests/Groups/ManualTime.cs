namespace Raft.Actors.Tests.Groups;

/// <summary>A clock whose timers ring on the thread that advances it.</summary>
internal sealed class ManualTime : TimeProvider
{
    private readonly List<ManualTimer> _timers = [];

    public TimeSpan Now { get; set; }

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override long GetTimestamp() => Now.Ticks;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        _timers.Add(new ManualTimer(this, () => callback(state)));
        _timers[^1].Change(dueTime, period);
        return _timers[^1];
    }

    public void Advance(TimeSpan time)
    {
        Now += time;
        foreach (var timer in _timers.ToArray()) timer.RingIfDue();
    }

    private sealed class ManualTimer(ManualTime time, Action ring) : ITimer
    {
        private TimeSpan? _due;

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            _due = dueTime == Timeout.InfiniteTimeSpan ? null : time.Now + dueTime;
            return true;
        }

        public void RingIfDue()
        {
            if (!(_due <= time.Now)) return;
            _due = null;
            ring();
        }

        public void Dispose() => _due = null;

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
