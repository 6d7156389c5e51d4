using Raft.Actors.Protocol;
using Raft.Host.Dev;
using Xunit;

namespace Raft.Host.Tests.Dev;

/// <summary>When the messages of <c>raft dev</c> arrive, by a real time that the test moves.</summary>
public sealed class SlowMotionTests : IDisposable
{
    private static readonly TimeSpan Latency = SlowMotion.Latency;
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private readonly RealTime _real = new();
    private readonly List<int> _arrived = [];
    private readonly SlowMotion _motion;

    public SlowMotionTests() => _motion = new SlowMotion(_real);

    public void Dispose()
    {
        _motion.Dispose();
        _real.Dispose();
    }

    [Fact]
    public void A_message_flies_the_rest_of_its_way_at_the_new_speed()
    {
        _motion.Run(slowdown: 10);
        Send(1);
        _real.Pass(5 * Latency);

        _motion.Run(slowdown: 40);

        _real.Pass(19 * Latency);
        Assert.Empty(_arrived);
        _real.Pass(Latency);
        Assert.Equal([1], _arrived);
    }

    [Fact]
    public void Messages_wait_while_time_stands_still_and_arrive_in_order_when_real_time_returns()
    {
        _motion.Stop();
        Send(1, 2, 3);
        _real.Pass(Hour);
        Assert.Empty(_arrived);

        _motion.Run(slowdown: 1);

        Assert.Equal([1, 2, 3], _arrived);
        Assert.Equal(TimeSpan.Zero, _motion.Clock.Read().Now);
        Assert.False(_motion.IsOn);
    }

    [Fact]
    public void A_step_ends_when_the_next_message_is_halfway()
    {
        _motion.Step();
        _real.Pass(Hour);
        Send(1);
        _real.Pass(Hour);

        var (now, _) = _motion.Watch();
        var message = Assert.Single(now.Messages);
        Assert.Equal((message.SentAtMs + message.ArrivesAtMs) / 2, now.NowMs);
    }

    [Fact]
    public void A_dropped_message_never_arrives_and_watchers_learn_of_it()
    {
        _motion.Stop();
        Send(1, 2);
        var (now, changed) = _motion.Watch();

        _motion.Drop(flight => flight.Id == now.Messages[0].Id);

        Assert.True(changed.IsCompleted);
        _motion.Run(slowdown: 1);
        Assert.Equal([2], _arrived);
    }

    [Fact]
    public void Messages_beyond_the_limit_are_lost()
    {
        _motion.Stop();
        Send([.. Enumerable.Range(1, SlowMotion.MaxFlights + 1)]);

        _motion.Run(slowdown: 1);

        Assert.Equal(Enumerable.Range(1, SlowMotion.MaxFlights), _arrived);
    }

    private void Send(params int[] numbers)
    {
        var vote = new VoteGranted(ClusterId.Parse("c"), new NodeId("n1"), new Term(1));
        foreach (var number in numbers) _motion.Send(vote, new NodeId("n2"), () => _arrived.Add(number));
    }

    /// <summary>A clock with one timer.</summary>
    private sealed class RealTime : TimeProvider, ITimer
    {
        private TimeSpan _now;
        private TimeSpan? _due;
        private Action _ring = () => { };

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => _now.Ticks;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            _ring = () => callback(state);
            return this;
        }

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            _due = dueTime == Timeout.InfiniteTimeSpan ? null : _now + dueTime;
            return true;
        }

        public void Pass(TimeSpan time)
        {
            _now += time;
            if (_due <= _now) _ring();
        }

        public void Dispose() => _due = null;

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
