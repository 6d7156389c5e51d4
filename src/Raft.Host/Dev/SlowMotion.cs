using Raft.Actors.Protocol;

namespace Raft.Host.Dev;

/// <summary>
/// Slows the nodes of <c>raft dev</c> down, and holds each of their RPCs back for long enough to see it
/// (docs/design/tooling.md). In real time it gets no messages. Thread-safe.
/// </summary>
internal sealed class SlowMotion : IDisposable
{
    /// <summary>The slowest speed.</summary>
    public const int MaxSlowdown = 1000;

    /// <summary>Further messages are lost, as in a router whose buffer is full.</summary>
    public const int MaxFlights = 1024;

    /// <summary>The delay of a message on the nodes' clock. A heartbeat and its answer fit between two heartbeats.</summary>
    public static readonly TimeSpan Latency = TimeSpan.FromMilliseconds(30);

    private const int StepSlowdown = 10;

    private readonly Lock _changes = new();
    private readonly List<Flight> _flights = [];
    private readonly ITimer _arrival;
    private TaskCompletionSource? _changed;
    private volatile bool _isOn;
    private bool _isStepping;
    private long _lastId;

    /// <param name="real">The real time.</param>
    public SlowMotion(TimeProvider real)
    {
        Clock = new DevClock(real);
        _arrival = Clock.CreateTimer(_ => Change(() => { }), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>The time of the nodes.</summary>
    public DevClock Clock { get; }

    /// <summary>Whether time runs slowly or stands still.</summary>
    public bool IsOn => _isOn;

    /// <summary>Lets time run. With 1, which is real time, all messages on their way arrive at once.</summary>
    /// <param name="slowdown">How many real seconds a second takes.</param>
    public void Run(int slowdown) => Change(() => SetSpeed(slowdown));

    /// <summary>Stops time.</summary>
    public void Stop() => Change(() => SetSpeed(StepSlowdown, stopAfter: TimeSpan.Zero));

    /// <summary>Lets time run until the next message that a node sends is halfway.</summary>
    public void Step() => Change(() => SetSpeed(StepSlowdown, isStep: true));

    /// <summary>Delivers a message after <see cref="Latency"/>.</summary>
    /// <param name="message">The message.</param>
    /// <param name="to">Its receiver.</param>
    /// <param name="deliver">Passes it to the real connection.</param>
    public void Send(RaftRpc message, NodeId to, Action deliver) => Change(() =>
    {
        if (_flights.Count < MaxFlights) _flights.Add(new Flight(++_lastId, message, to, Clock.Read().Now, deliver));
        if (_isStepping) SetSpeed(StepSlowdown, stopAfter: Latency / 2);
    });

    /// <summary>Drops messages that are on their way.</summary>
    public void Drop(Predicate<Flight> which) => Change(() => _flights.RemoveAll(which));

    /// <summary>Returns the present state, and a task that ends when it changes.</summary>
    public (MotionAnswer Now, Task Changed) Watch()
    {
        lock (_changes)
        {
            _changed ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            return (MotionAnswer.Of(Clock.Read(), _isStepping, _flights), _changed.Task);
        }
    }

    /// <summary>Returns to real time, in which the nodes can stop.</summary>
    public void Dispose()
    {
        Run(slowdown: 1);
        _arrival.Dispose();
    }

    private void SetSpeed(int slowdown, TimeSpan? stopAfter = null, bool isStep = false)
    {
        _isStepping = isStep;
        Clock.Run(slowdown, stopAfter);
    }

    /// <summary>Makes a change, delivers what is due, and tells the watchers.</summary>
    private void Change(Action change)
    {
        lock (_changes)
        {
            change();
            var time = Clock.Read();
            var due = _flights.TakeWhile(flight => time.Slowdown == 1 || flight.ArrivesAt <= time.Now).ToArray();
            _flights.RemoveRange(0, due.Length);
            foreach (var flight in due) flight.Deliver();
            if (_flights is [var next, ..]) _arrival.Change(next.ArrivesAt - time.Now, Timeout.InfiniteTimeSpan);

            // Only after the delivery: a new message must not overtake those that were held back.
            _isOn = time.Slowdown > 1;
            _changed?.SetResult();
            _changed = null;
        }
    }
}

/// <summary>A message on its way.</summary>
internal sealed record Flight(long Id, RaftRpc Message, NodeId To, TimeSpan SentAt, Action Deliver)
{
    public TimeSpan ArrivesAt => SentAt + SlowMotion.Latency;
}
