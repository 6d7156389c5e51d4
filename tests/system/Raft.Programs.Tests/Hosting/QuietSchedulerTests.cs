using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Raft.Actors.Remote.Dispatching;
using Xunit;

namespace Raft.Programs.Tests.Hosting;

/// <summary>An idle process sleeps: its scheduler wakes it only when something is due.</summary>
public sealed class QuietSchedulerTests : IDisposable
{
    private readonly Clock _clock = new();
    private readonly List<string> _done = [];
    private readonly QuietScheduler _scheduler;

    public QuietSchedulerTests() => _scheduler = new QuietScheduler(Config.Empty, NoLogger.Instance, _clock);

    private IActionScheduler Actions => _scheduler;

    public void Dispose() => _scheduler.Dispose();

    [Fact]
    public void Actions_run_when_they_are_due_whatever_their_order()
    {
        After(300, "later");
        After(100, "sooner");

        _clock.Advance(99);
        Assert.Empty(_done);
        _clock.Advance(1);
        Assert.Equal(["sooner"], _done);
        _clock.Advance(200);
        Assert.Equal(["sooner", "later"], _done);
    }

    [Fact]
    public void A_repeated_action_runs_once_per_interval_until_it_is_cancelled()
    {
        using var cancel = new Cancelable(Actions);
        Actions.ScheduleRepeatedly(Ms(10), Ms(50), () => _done.Add("tick"), cancel);

        foreach (var step in (int[])[10, 50, 50]) _clock.Advance(step);
        cancel.Cancel();
        _clock.Advance(50);

        Assert.Equal(["tick", "tick", "tick"], _done);
    }

    [Fact]
    public void The_timer_rings_only_when_something_is_due()
    {
        After(1000, "heartbeat");

        for (var i = 0; i < 100; i++) _clock.Advance(10);

        Assert.Equal(["heartbeat"], _done);
        Assert.Equal(1, _clock.Rings);
    }

    [Fact]
    public void A_timeout_that_is_started_again_and_again_wakes_the_process_once()
    {
        for (var i = 0; i < 50; i++)
        {
            using var heard = new Cancelable(Actions);
            Actions.ScheduleOnce(Ms(500 + i), () => _done.Add("election"), heard);
            heard.Cancel();
        }

        After(800, "heartbeat");
        for (var i = 0; i < 100; i++) _clock.Advance(10);

        Assert.Equal(["heartbeat"], _done);
        Assert.Equal(2, _clock.Rings);
    }

    [Fact]
    public void Timeouts_that_are_cancelled_long_before_they_are_due_do_not_fill_the_memory()
    {
        After(100, "heartbeat");
        var first = CancelledTimeout();

        for (var i = 0; i < 2000; i++) CancelledTimeout();
        GC.Collect();

        Assert.False(first.IsAlive);
        _clock.Advance(100);
        Assert.Equal(["heartbeat"], _done);
    }

    [Fact]
    public void An_action_that_fails_stops_no_other()
    {
        Actions.ScheduleOnce(Ms(10), () => throw new InvalidOperationException("expected"));
        After(20, "next");

        _clock.Advance(20);

        Assert.Equal(["next"], _done);
    }

    [Fact]
    public void What_is_left_runs_when_the_ActorSystem_stops_and_nothing_is_accepted_afterwards()
    {
        After(5000, "timeout");

        _scheduler.Dispose();

        Assert.Equal(["timeout"], _done);
        Assert.Throws<SchedulerException>(() => After(1, "late"));
    }

    private static TimeSpan Ms(double milliseconds) => TimeSpan.FromMilliseconds(milliseconds);

    [MethodImpl(MethodImplOptions.NoInlining)]
    private WeakReference CancelledTimeout()
    {
        using var cancel = new Cancelable(Actions);
        Actions.ScheduleOnce(TimeSpan.FromHours(1), () => _done.Add("timeout"), cancel);
        cancel.Cancel();
        return new WeakReference(cancel);
    }

    private void After(int milliseconds, string what) => Actions.ScheduleOnce(Ms(milliseconds), () => _done.Add(what));

    /// <summary>A clock with one timer, which rings while the clock advances.</summary>
    private sealed class Clock : TimeProvider, ITimer
    {
        private TimeSpan _now;
        private TimeSpan? _due;
        private Action _ring = () => { };

        public int Rings { get; private set; }

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => _now.Ticks;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            _ring = () => callback(state);
            return this;
        }

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            _due = _now + dueTime;
            return true;
        }

        public void Advance(int milliseconds)
        {
            _now += Ms(milliseconds);
            while (_due <= _now)
            {
                _due = null;
                Rings++;
                _ring();
            }
        }

        public void Dispose() => _due = null;

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
