using Akka.Actor;
using Akka.Event;
using Raft.Actors.StateMachines;

namespace Raft.Actors.Execution;

/// <summary>
/// Keeps back the messages of a state machine until its large results have left (docs/design/memory.md). They stay in order, so
/// to the node a pause looks like a slow command.
/// </summary>
/// <param name="self">The state machine's actor.</param>
/// <param name="scheduler">Ends a pause that takes too long.</param>
internal sealed class ResultPause(IActorRef self, IScheduler scheduler)
{
    /// <summary>How long one client may hold up all others.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(1);

    private static readonly object NextTurn = new Turn();

    private readonly Queue<object> _held = new();
    private readonly List<Overdraft> _overdue = [];
    private ApplyCommitted? _rest;
    private End? _end;
    private ICancelable? _timer;
    private bool _isTurnSent;

    /// <summary>Returns false for a client that has let a pause run out, until it has taken that result.</summary>
    public bool WaitsFor(IActorRef client) => !_overdue.Exists(one => !one.Taken.IsCompleted && one.Client.Equals(client));

    /// <param name="overdrawn">The result to wait for; null to end only the turn.</param>
    /// <param name="rest">The entries of the batch that are not applied yet.</param>
    public void Begin(Overdraft? overdrawn, ApplyCommitted? rest)
    {
        var end = new End(overdrawn);
        (_end, _rest) = (end, rest);
        if (overdrawn is not { Taken: { IsCompleted: false } taken })
        {
            self.Tell(end, ActorRefs.NoSender);
            return;
        }

        _timer = scheduler.ScheduleTellOnceCancelable(Limit, self, end, ActorRefs.NoSender);
        taken.ContinueWith(
            _ => self.Tell(end, ActorRefs.NoSender),
            CancellationToken.None,
            TaskContinuationOptions.ExecuteSynchronously,
            TaskScheduler.Default);
    }

    /// <summary>
    /// Returns the message to handle now that this one has arrived; null if there is none. It is one for each turn, because a
    /// node that is told something may run only after the turn.
    /// </summary>
    public object? Receive(object message)
    {
        if (message is End end)
        {
            if (end != _end) return null;
            Stop();
            if (end.Overdrawn is { } overdrawn) _overdue.Add(overdrawn);
            _overdue.RemoveAll(one => one.Taken.IsCompleted);
            _end = null;
        }
        else
        {
            if (_end is null && _held.Count == 0 && message != NextTurn) return message;
            if (message == NextTurn) _isTurnSent = false;
            else _held.Enqueue(message);
        }

        return _end is null ? Next() : null;
    }

    public void Stop() => _timer?.Cancel();

    private object? Next()
    {
        var next = _rest ?? (_held.TryDequeue(out var held) ? held : null);
        _rest = null;
        if (_held.Count == 0 || _isTurnSent) return next;
        _isTurnSent = true;
        self.Tell(NextTurn, ActorRefs.NoSender);
        return next;
    }

    private sealed class Turn : IDeadLetterSuppression;

    /// <summary>Ends one pause. It may arrive twice, and after the actor has stopped.</summary>
    private sealed class End(Overdraft? overdrawn) : IDeadLetterSuppression
    {
        public Overdraft? Overdrawn => overdrawn;
    }
}
