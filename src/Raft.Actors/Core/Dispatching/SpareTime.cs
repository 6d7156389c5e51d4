#pragma warning disable RS0030 // Only a real process uses these timers.

namespace Raft.Actors.Dispatching;

/// <summary>
/// The system's clock, with timers that ring through <see cref="SpareThreads"/>. Those of .NET ring only when the pool has a
/// thread for them. Thread-safe.
/// </summary>
internal sealed class SpareTime : TimeProvider
{
    private readonly SortedSet<Alarm> _set =
        new(Comparer<Alarm>.Create((one, other) => (one.DueAt, one.Number).CompareTo((other.DueAt, other.Number))));

    private long _alarms;
    private TimeSpan _wakesAt = TimeSpan.MaxValue;

    private SpareTime() => SpareThreads.Start("raft-timers", Ring);

    public static SpareTime Instance { get; } = new();

    private TimeSpan Now => GetElapsedTime(0);

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var alarm = new Alarm(this, callback.Invoke, state, Interlocked.Increment(ref _alarms));
        alarm.Change(dueTime, period);
        return alarm;
    }

    private void Ring()
    {
        lock (_set)
        {
            while (true)
            {
                var now = Now;
                if (_set.Min is { } due && due.DueAt <= now)
                {
                    Schedule(due, due.Period > TimeSpan.Zero ? due.Period : Timeout.InfiniteTimeSpan);
                    SpareThreads.Queue(due.Callback, due.State);
                    continue;
                }

                _wakesAt = _set.Min?.DueAt ?? TimeSpan.MaxValue;
                Monitor.Wait(_set, (int)Math.Min(int.MaxValue, Math.Ceiling((_wakesAt - now).TotalMilliseconds)));
            }
        }
    }

    /// <summary>Called under the lock.</summary>
    private void Schedule(Alarm alarm, TimeSpan delay)
    {
        _set.Remove(alarm);
        if (delay == Timeout.InfiniteTimeSpan) return;
        alarm.DueAt = Now + delay;
        _set.Add(alarm);
        if (alarm.DueAt < _wakesAt) Monitor.Pulse(_set);
    }

    private sealed class Alarm(SpareTime time, Action<object?> callback, object? state, long number) : ITimer
    {
        private bool _isDisposed;

        public Action<object?> Callback => callback;

        public object? State => state;

        public long Number => number;

        public TimeSpan DueAt { get; set; }

        public TimeSpan Period { get; private set; }

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            lock (time._set)
            {
                if (_isDisposed) return false;
                Period = period;
                time.Schedule(this, dueTime);
                return true;
            }
        }

        public void Dispose()
        {
            lock (time._set)
            {
                _isDisposed = true;
                time._set.Remove(this);
            }
        }

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
