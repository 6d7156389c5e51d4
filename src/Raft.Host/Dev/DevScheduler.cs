using Akka.Actor;
using Akka.Actor.Internal;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Event;
using Raft.Actors.Clients;
using Raft.Actors.Nodes;
using Raft.Actors.Remote.Dispatching;
using Raft.Actors.StateMachines;

namespace Raft.Host.Dev;

/// <summary>
/// The scheduler of a <c>raft dev</c> node. The Raft node, its clients, and its state machine, which times the leases, get the
/// time of the <see cref="DevClock"/>. All other actors get the real time, so that connections, gossip and the dashboard work
/// while Raft stands still.
/// </summary>
/// <param name="config">The configuration of the ActorSystem.</param>
/// <param name="log">The log for exceptions of scheduled actions.</param>
internal sealed class DevScheduler(Config config, ILoggingAdapter log) : SchedulerBase(config, log), IDisposable
{
    private readonly QuietScheduler _real = new(config, log);
    private readonly QuietScheduler _raft = new(config, log, DevProcess.Of(config).Motion.Clock);

    public override TimeSpan MonotonicClock => OfCaller.MonotonicClock;

    /// <summary>Metrics measure with this clock, and report real durations.</summary>
    public override TimeSpan HighResMonotonicClock => _real.HighResMonotonicClock;

    protected override DateTimeOffset TimeNow => DateTimeOffset.UtcNow;

    private IScheduler OfCaller =>
        InternalCurrentActorCellKeeper.Current?.Props.Type is { } actor
        && (actor == typeof(RaftNode) || actor == typeof(RaftClientActor) || actor == typeof(StateMachineActor))
            ? _raft
            : _real;

    public void Dispose()
    {
        _raft.Dispose();
        _real.Dispose();
    }

    protected override void InternalScheduleTellOnce(
        TimeSpan delay, ICanTell receiver, object message, IActorRef sender, ICancelable cancelable) =>
        OfCaller.ScheduleTellOnce(delay, receiver, message, sender, cancelable);

    protected override void InternalScheduleTellRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, ICanTell receiver, object message, IActorRef sender, ICancelable cancelable) =>
        OfCaller.ScheduleTellRepeatedly(initialDelay, interval, receiver, message, sender, cancelable);

    protected override void InternalScheduleOnce(TimeSpan delay, Action action, ICancelable cancelable) =>
        OfCaller.Advanced.ScheduleOnce(delay, action, cancelable);

    protected override void InternalScheduleOnce(TimeSpan delay, IRunnable action, ICancelable cancelable) =>
        InternalScheduleOnce(delay, action.Run, cancelable);

    protected override void InternalScheduleRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, Action action, ICancelable cancelable) =>
        OfCaller.Advanced.ScheduleRepeatedly(initialDelay, interval, action, cancelable);

    protected override void InternalScheduleRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, IRunnable action, ICancelable cancelable) =>
        InternalScheduleRepeatedly(initialDelay, interval, action.Run, cancelable);
}
