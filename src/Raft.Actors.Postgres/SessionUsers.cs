using Akka.Actor;

namespace Raft.Actors.Postgres;

/// <summary>
/// The persistent actors that rely on the session of a journal. They stop when the session ends, or when the server has not
/// answered for <see cref="PostgresDatabase.CommandTimeout"/>. A timer of its own looks for that: the journal's thread may hang
/// in a command, because the driver waits for a server that hangs to cancel it. Thread-safe.
/// </summary>
internal sealed class SessionUsers : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly HashSet<IActorRef> _actors = [];
    private readonly TimeProvider _time;
    private readonly ITimer _timer;
    private long _answeredAt;

    /// <param name="time">The clock and its timers.</param>
    public SessionUsers(TimeProvider time)
    {
        _time = time;
        _answeredAt = Now;
        _timer = time.CreateTimer(_ => Look(), state: null, Interval, Interval);
    }

    /// <summary>The time, for <see cref="OnAnswer"/>.</summary>
    public long Now => _time.GetTimestamp();

    /// <summary>The time since the beginning of the last command that the server answered.</summary>
    public TimeSpan Silence => _time.GetElapsedTime(Interlocked.Read(ref _answeredAt));

    /// <summary>An actor recovers through the session.</summary>
    public void Add(IActorRef actor)
    {
        lock (_lock) _actors.Add(actor);
    }

    /// <summary>The server has answered a command.</summary>
    /// <param name="began">When the command was sent. At that time the session still existed.</param>
    public void OnAnswer(long began) => Interlocked.Exchange(ref _answeredAt, began);

    /// <summary>Stops the actors. Their supervisors start them again, and they recover under the lock.</summary>
    public void Stop()
    {
        lock (_lock)
        {
            foreach (var actor in _actors) actor.Tell(PoisonPill.Instance, ActorRefs.NoSender);
            _actors.Clear();
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _timer.Dispose();

    private void Look()
    {
        if (Silence > PostgresDatabase.CommandTimeout) Stop();
    }
}
