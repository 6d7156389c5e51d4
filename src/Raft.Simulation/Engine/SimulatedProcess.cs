using Akka.Actor;

namespace Raft.Simulation.Engine;

/// <summary>
/// An OS process: a top-level actor, its companions, and all actors below them, on one machine. It can be killed between any two
/// messages; then none of its actors runs again, not even to stop in an orderly way. It can be paused, and its clock can be
/// wrong.
/// </summary>
/// <param name="name">The name of its top-level actor.</param>
/// <param name="number">Its number among the processes of a run; part of the run's hash.</param>
internal class SimulatedProcess(string name, int number)
{
    private long _lastStep;
    private Action? _die;
    private TimeSpan _rateSince;
    private TimeSpan _clockThen;

    public string Name { get; } = name;

    public int Number { get; } = number;

    public IActorRef Root { get; set; } = ActorRefs.Nobody;

    /// <summary>
    /// Further top-level actors. Their names are that of the process, <see cref="EventLoop.Separator"/> and one of their own.
    /// </summary>
    public List<IActorRef> Companions { get; } = [];

    public bool IsDead { get; private set; }

    /// <summary>Set by the event loop, which holds its mailboxes meanwhile.</summary>
    public bool IsPaused { get; set; }

    /// <summary>The clock's rate: local seconds per second of true time.</summary>
    public double ClockRate { get; private set; } = 1;

    /// <summary>Its monotonic clock: correct when the process starts, and without jumps, even when its rate changes.</summary>
    /// <param name="now">True time.</param>
    public TimeSpan Clock(TimeSpan now) => _clockThen + ((now - _rateSince) * ClockRate);

    /// <summary>Changes the clock's rate from now on.</summary>
    /// <param name="rate">The clock's rate: local seconds per second of true time.</param>
    /// <param name="now">True time.</param>
    public void SetClockRate(double rate, TimeSpan now) => (_clockThen, _rateSince, ClockRate) = (Clock(now), now, rate);

    /// <summary>How long the state machine below a top-level actor takes for each message.</summary>
    public virtual TimeSpan StateMachineSlowness(string supervisor) => TimeSpan.Zero;

    /// <summary>The offset of the wall clock.</summary>
    public TimeSpan WallClockError { get; set; }

    /// <summary>The mailboxes that would be ready if the process were neither paused nor dead.</summary>
    public List<EventLoop.Ready> Held { get; } = [];

    /// <summary>The number of messages that its actors have handled.</summary>
    public long Steps { get; private set; }

    /// <summary>Kills the process when its actors have handled this many more messages.</summary>
    public void DieAfter(int steps, Action die) => (_lastStep, _die) = (Steps + steps, die);

    /// <summary>One of its actors has handled a message.</summary>
    public void OnStepped()
    {
        Steps++;
        if (_die is not { } die || Steps < _lastStep) return;
        _die = null;
        die();
    }

    public void Kill() => IsDead = true;
}
