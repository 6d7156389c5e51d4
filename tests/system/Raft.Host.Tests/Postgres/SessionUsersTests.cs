using Akka.Actor;
using Raft.Actors.Postgres;
using Xunit;

namespace Raft.Host.Tests.Postgres;

public sealed class SessionUsersTests : IDisposable
{
    private readonly ActorSystem _system = ActorSystem.Create("users", "akka { loglevel = OFF, stdout-loglevel = OFF }");
    private readonly ManualTime _time = new();

    public void Dispose() => _system.Dispose();

    [Fact]
    public async Task An_actor_stops_when_the_server_has_not_answered_for_too_long()
    {
        using var inbox = Inbox.Create(_system);
        using var users = new SessionUsers(_time);
        var actor = _system.ActorOf(Props.Create(() => new Idle()));
        inbox.Watch(actor);
        users.Add(actor);

        _time.Pass(PostgresDatabase.CommandTimeout);
        users.OnAnswer(users.Now);
        _time.Pass(PostgresDatabase.CommandTimeout);
        Assert.Equal(actor, (await actor.Ask<ActorIdentity>(new Identify(1))).Subject);
        _time.Pass(TimeSpan.FromSeconds(1));

        Assert.Equal(actor, Assert.IsType<Terminated>(await inbox.ReceiveAsync(TimeSpan.FromSeconds(60))).ActorRef);
    }

    /// <summary>A clock that a test moves; its only timer rings at each move.</summary>
    private sealed class ManualTime : TimeProvider, ITimer
    {
        private TimerCallback? _ring;
        private long _now = 1;

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => _now;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            _ring = callback;
            return this;
        }

        public void Pass(TimeSpan time)
        {
            _now += time.Ticks;
            _ring!(null);
        }

        public bool Change(TimeSpan dueTime, TimeSpan period) => true;

        public void Dispose()
        {
            // Nothing rings by itself.
        }

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }

    private sealed class Idle : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            // It only has to live.
        }
    }
}
