using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Event;
using Raft.Actors.Configuration;
using Raft.Actors.StateMachines;

namespace Raft.Actors.Deciding;

/// <summary>Turns posted and scheduled actions into messages to a state machine's actor.</summary>
/// <param name="self">The actor.</param>
/// <param name="scheduler">The scheduler of its system.</param>
/// <param name="clock">The application's clock; null if it has none.</param>
internal sealed class StateMachineTurns(IActorRef self, IScheduler scheduler, ServiceClock? clock) : IStateMachineTurns
{
    private readonly ConcurrentQueue<Action> _posted = new();
    private int _isAnnounced;

    /// <inheritdoc/>
    public TimeSpan Now => scheduler.MonotonicClock;

    /// <inheritdoc/>
    public DateTimeOffset UtcNow => (clock?.UtcNow ?? scheduler.Now).ToUniversalTime();

    /// <inheritdoc/>
    public void Post(Action action)
    {
        _posted.Enqueue(action);
        if (Interlocked.Exchange(ref _isAnnounced, 1) == 0) self.Tell(RunPosted.Instance, ActorRefs.NoSender);
    }

    /// <inheritdoc/>
    public IDisposable Schedule(TimeSpan delay, Action action)
    {
        var scheduled = new Scheduled(action, new Cancelable(scheduler));
        var wait = delay > TimeSpan.Zero ? delay : TimeSpan.Zero;
        scheduler.ScheduleTellOnce(wait, self, scheduled, ActorRefs.NoSender, scheduled.Timer);
        return scheduled;
    }

    /// <returns>False for a message about something else.</returns>
    public bool Receive(object message)
    {
        switch (message)
        {
            case RunPosted: Run(); return true;
            case Scheduled scheduled: scheduled.Run(); return true;
            default: return false;
        }
    }

    /// <summary>What is posted meanwhile has a message of its own, so that it can't keep committed entries waiting.</summary>
    private void Run()
    {
        Interlocked.Exchange(ref _isAnnounced, 0);
        for (var left = _posted.Count; left > 0 && _posted.TryDequeue(out var action); left--) action();
    }

    private sealed record RunPosted : IDeadLetterSuppression
    {
        public static readonly RunPosted Instance = new();
    }

    /// <summary>It may be in the mailbox already when it is cancelled.</summary>
    private sealed class Scheduled(Action action, ICancelable timer) : IDisposable, IDeadLetterSuppression
    {
        private Action? _action = action;

        public ICancelable Timer => timer;

        public void Run() => _action?.Invoke();

        public void Dispose()
        {
            _action = null;
            timer.Cancel();
        }
    }
}
