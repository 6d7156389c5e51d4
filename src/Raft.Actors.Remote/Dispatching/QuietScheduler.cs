using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Event;
using Raft.Actors.Dispatching;

namespace Raft.Actors.Remote.Dispatching;

/// <summary>
/// A scheduler whose timer rings when something is due. Akka's own one wakes two threads a hundred times a second, which was a
/// third of an idle node's processor time.
/// </summary>
internal class QuietScheduler : SchedulerBase, IDateTimeOffsetNowTimeProvider, IDisposable
{
    /// <summary>A timer takes no longer times. It rings early for what is due later, which does no harm.</summary>
    private static readonly TimeSpan LongestWait = TimeSpan.FromDays(1);

    /// <summary>With fewer appointments, those that are cancelled may stay until they are due.</summary>
    private const int MinSweep = 1024;

    private readonly Lock _lock = new();
    private readonly PriorityQueue<Appointment, TimeSpan> _appointments = new();
    private readonly TimeProvider _time;
    private readonly ITimer _timer;
    private TimeSpan _ringsAt = TimeSpan.MaxValue;
    private int _sweepAt = MinSweep;
    private bool _isDisposed;

    /// <summary>Called by Akka.NET.</summary>
    public QuietScheduler(Config config, ILoggingAdapter log)
        : this(config, log, SpareTime.Instance)
    {
    }

    /// <param name="config">The configuration of the ActorSystem.</param>
    /// <param name="log">The log for exceptions of scheduled actions.</param>
    /// <param name="time">The clock and its timers.</param>
    public QuietScheduler(Config config, ILoggingAdapter log, TimeProvider time)
        : base(config, log)
    {
        _time = time;
        _timer = time.CreateTimer(OnRing, null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <inheritdoc/>
    public override TimeSpan MonotonicClock => OfCaller.HighResMonotonicClock;

    /// <inheritdoc/>
    public override TimeSpan HighResMonotonicClock => _time.GetElapsedTime(0);

    /// <inheritdoc/>
    protected override DateTimeOffset TimeNow => _time.GetUtcNow();

    /// <summary>The scheduler whose clock the calling actor follows.</summary>
    protected virtual QuietScheduler OfCaller => this;

    /// <summary>Runs what is still scheduled, as Akka's scheduler does, so that no task waits for it forever.</summary>
    public virtual void Dispose()
    {
        Appointment[] left;
        lock (_lock)
        {
            if (_isDisposed) return;
            _isDisposed = true;
            left = [.. _appointments.UnorderedItems.Select(a => a.Element)];
            _appointments.Clear();
        }

        _timer.Dispose();
        GC.SuppressFinalize(this);
        foreach (var appointment in left.Where(a => !a.IsCancelled)) Run(appointment);
    }

    /// <inheritdoc/>
    protected override void InternalScheduleTellOnce(
        TimeSpan delay, ICanTell receiver, object message, IActorRef sender, ICancelable cancelable) =>
        OfCaller.Add(delay, new Appointment(() => receiver.Tell(message, sender), null, cancelable));

    /// <inheritdoc/>
    protected override void InternalScheduleTellRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, ICanTell receiver, object message, IActorRef sender, ICancelable cancelable) =>
        OfCaller.Add(initialDelay, new Appointment(() => receiver.Tell(message, sender), interval, cancelable));

    /// <inheritdoc/>
    protected override void InternalScheduleOnce(TimeSpan delay, Action action, ICancelable cancelable) =>
        OfCaller.Add(delay, new Appointment(action, null, cancelable));

    /// <inheritdoc/>
    protected override void InternalScheduleOnce(TimeSpan delay, IRunnable action, ICancelable cancelable) =>
        OfCaller.Add(delay, new Appointment(action.Run, null, cancelable));

    /// <inheritdoc/>
    protected override void InternalScheduleRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, Action action, ICancelable cancelable) =>
        OfCaller.Add(initialDelay, new Appointment(action, interval, cancelable));

    /// <inheritdoc/>
    protected override void InternalScheduleRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, IRunnable action, ICancelable cancelable) =>
        OfCaller.Add(initialDelay, new Appointment(action.Run, interval, cancelable));

    private void Add(TimeSpan delay, Appointment appointment)
    {
        lock (_lock)
        {
            if (_isDisposed) throw new SchedulerException("The scheduler has stopped.");
            var now = HighResMonotonicClock;
            if (_appointments.Count >= _sweepAt) Sweep();
            _appointments.Enqueue(appointment, now + delay);
            if (now + delay < _ringsAt) RingAt(now + delay, now);
        }
    }

    /// <summary>An application may start a timeout of an hour again with each message.</summary>
    private void Sweep()
    {
        var live = _appointments.UnorderedItems.Where(item => !item.Element.IsCancelled).ToArray();
        _appointments.Clear();
        _appointments.EnqueueRange(live);
        _sweepAt = Math.Max(MinSweep, 2 * live.Length);
    }

    private void OnRing(object? state) => RunBatch.Run(static scheduler => scheduler.RunDue(), this);

    private void RunDue()
    {
        while (TakeDue() is { } appointment) Run(appointment);
    }

    /// <summary>
    /// Returns what is due; null if nothing is, and sets the timer for the next. Cancelled appointments leave when they are first
    /// in the queue, so a node that starts its election timeout again and again does not wake for each of them.
    /// </summary>
    private Appointment? TakeDue()
    {
        lock (_lock)
        {
            var now = HighResMonotonicClock;
            while (!_isDisposed && _appointments.TryPeek(out var first, out var due))
            {
                if (due > now && !first.IsCancelled)
                {
                    RingAt(due, now);
                    return null;
                }

                _appointments.Dequeue();
                if (first.IsCancelled) continue;
                if (first.Interval is { } interval) _appointments.Enqueue(first, now + interval);
                return first;
            }

            _ringsAt = TimeSpan.MaxValue;
            return null;
        }
    }

    /// <summary>Timers count whole milliseconds.</summary>
    private void RingAt(TimeSpan due, TimeSpan now)
    {
        _ringsAt = due;
        var wait = due - now < LongestWait ? due - now : LongestWait;
        _timer.Change(TimeSpan.FromMilliseconds(Math.Ceiling(wait.TotalMilliseconds)), Timeout.InfiniteTimeSpan);
    }

    private void Run(Appointment appointment)
    {
        try
        {
            appointment.Action();
        }
        catch (Exception e)
        {
            Log.Error(e, "A scheduled action failed");
        }
    }

    private sealed record Appointment(Action Action, TimeSpan? Interval, ICancelable? Cancelable)
    {
        public bool IsCancelled => Cancelable is { IsCancellationRequested: true };
    }
}
