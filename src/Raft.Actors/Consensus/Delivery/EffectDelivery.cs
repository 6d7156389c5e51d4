using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using Raft.Actors.Configuration;
using Raft.Actors.Effects;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;

namespace Raft.Actors.Delivery;

/// <summary>
/// Delivers the effects of committed commands while this process's node leads. An effect that was delivered is removed from the
/// state of the group by an entry of the log. If the leader changes before that entry is committed, the next leader delivers the
/// effect again. An effect that can't be delivered holds up no other: a delivery has a timeout, the next one waits for a pause,
/// and effects that have failed get at most half of the places. Only within a lane does an effect wait for earlier ones.
/// </summary>
internal sealed class EffectDelivery : ReceiveActor, IWithTimers
{
    public const string Name = "effects";

    private const int MaxHolds = 16;
    private const long MaxHoldMilliseconds = 60_000;

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly RaftSettings _settings;
    private readonly Func<Effect, CancellationToken, Task> _deliver;
    private readonly IHeldCalls? _calls;
    private readonly EffectRetries _retries;
    private readonly Func<Effect, EffectLane?>? _laneOf;
    private readonly EffectLanes _lanes;
    private readonly Dictionary<Guid, Attempt> _inProgress = [];
    private readonly List<Guid> _delivered = [];
    private readonly HashSet<string> _holders = [];
    private readonly long _maxBytes = HeapBudget.OfProcess.MaxValueBytes;

    /// <summary>The size of the effects in progress.</summary>
    private long _bytes;
    private IReadOnlyList<Guid> _removing = [];
    private EffectWindow _window;
    private IDisposable? _advances;

    /// <summary>The effects that are in progress, have failed, wait in their lane, or are about to be removed.</summary>
    private ImmutableHashSet<Guid> _taken = [];
    private bool _leads;
    private bool _isAsking;
    private int _round;
    private bool _mustAskAgain;

    /// <param name="settings">The settings of the node.</param>
    /// <param name="effects">How to deliver.</param>
    public EffectDelivery(RaftSettings settings, DeliverEffects effects)
    {
        (_settings, _deliver, _calls, _laneOf) = (settings, effects.Deliver, effects.Calls, effects.LaneOf);
        var places = settings.MaxEffectsInProgress;
        _lanes = new EffectLanes(maxWindow: Math.Max(1, places / 2), maxFollowers: places - (places / 4));
        _retries = new EffectRetries(settings.EffectRetryInterval, settings.EffectBackoffMax, settings.EffectTimeout);
        _window = NewWindow();
        Receive<NodeHasRole>(OnRoleChanged);
        Receive<DueEffects>(OnDue);
        Receive<EffectsEmitted>(_ => Ask());
        Receive<Ended>(OnEnded);
        Receive<ClientReplies>(replies => OnRemoved(replies.Replies[0]));
        Receive<GetFailedEffects>(get => Sender.Tell(_retries.All.OrderByDescending(e => e.Attempts).Take(get.Max).ToArray()));
        Receive<DropEffect>(OnDrop);
        Receive<HoldEffects>(OnHold);
        Receive<HoldEnded>(ended => EndHold(ended.Holder));
        Receive<Alarm>(OnAlarm);
        ReceiveAny(_ => { });
    }

    /// <summary>The timers, which are their own messages.</summary>
    private enum Alarm
    {
        Retry,
        Timeout,
        Removal,
    }

    public ITimerScheduler Timers { get; set; } = null!;

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    private bool IsHeld => _holders.Count > 0;

    /// <summary>A delivery copies its effect several times, so large ones get only as many places as the heap allows.</summary>
    private int Room => (int)Math.Min(
        _settings.MaxEffectsInProgress - _inProgress.Count,
        _bytes == 0 ? int.MaxValue : Math.Max(0, _maxBytes - _bytes) * _inProgress.Count / _bytes);

    private int Retrying => _inProgress.Keys.Count(_retries.Contains);

    private int RoomForRetries => Math.Min(Room, Math.Max(1, _settings.MaxEffectsInProgress / 2) - Retrying);

    /// <summary>The node may lead already. If it does not, it answers with nothing.</summary>
    protected override void PreStart()
    {
        var self = Self;
        _advances = _settings.Attached.Clock?.WhenAdvanced(() => self.Tell(EffectsEmitted.Instance, ActorRefs.NoSender));
        BeginToLead();
    }

    protected override void PostStop()
    {
        _advances?.Dispose();
        StopLeading();
    }

    private EffectWindow NewWindow() => new(_lanes, _retries, _settings.MaxEffectsInProgress, _settings.EffectBackoffMax);

    private void OnRoleChanged(NodeHasRole changed)
    {
        StopLeading();
        if (changed.Role == RaftRole.Leader) BeginToLead();
    }

    private void BeginToLead()
    {
        (_leads, _isAsking) = (true, false);
        Ask();
    }

    private void StopLeading()
    {
        foreach (var attempt in _inProgress.Values) Cancel(attempt);
        (_leads, _removing, _taken, _round) = (false, [], [], _round + 1);
        _inProgress.Clear();
        _bytes = 0;
        _delivered.Clear();
        _retries.Clear();
        _lanes.Clear();
        _window = NewWindow();
        _holders.Clear();
        _calls?.Open();
        Timers.CancelAll();
    }

    private void Ask()
    {
        if (!_leads || IsHeld || Room <= 0) return;

        // The answer to the former question may lack what this one is about.
        _mustAskAgain = _isAsking;
        if (_isAsking) return;
        _isAsking = true;
        _window.BeforeRead(Now);
        var again = _retries.NextAt <= Now ? _retries.Due(Now, RoomForRetries) : [];
        Context.Parent.Tell(new TakeEffects(new WantedEffects(_taken, Room, again)
        {
            Round = _round,
            From = _window.Next,
            BacklogFrom = _window.BacklogFrom,
        }));
    }

    /// <summary>Untried effects go first, except for one place: or a busy group would never try the others again.</summary>
    private void OnDue(DueEffects due)
    {
        // An answer from an earlier term lacks what was taken then, so its effects would overtake those.
        if (due.Round is { } round && round != _round) return;
        _isAsking = false;
        _window.OnRead(due.From, due.HasMore);
        if (!_leads || IsHeld) return;
        if (due.Backlog is { } backlog) _taken = _taken.Union(_window.Refill(backlog, _laneOf!).Select(effect => effect.Id));
        var again = new List<Effect>();
        foreach (var (id, effect) in due.Again.Where(one => _retries.Contains(one.Id) && !_inProgress.ContainsKey(one.Id)))
        {
            if (effect is null) Forget(id);
            else again.Add(effect);
        }

        var first = again.Count > 0 && _settings.MaxEffectsInProgress > 1 && Retrying == 0 ? 1 : 0;
        var untried = due.Effects.Where(effect => !_taken.Contains(effect.Id));
        foreach (var effect in again.Take(first).Concat(InLanes(untried)).Concat(again.Skip(first)).Take(Room))
        {
            Deliver(effect);
            if (Room <= 0) break;
        }

        if (due.NextIn is { } wait) Timers.StartSingleTimer(EffectsEmitted.Instance, EffectsEmitted.Instance, wait);
        AwaitRetry();

        // Effects that wait in their lanes have left their places to those that the answer had no room for.
        if (_mustAskAgain || due.HasMore || _window.IsBehind(Now)) Ask();
    }

    /// <summary>Returns the effects that can be delivered now: of these, and of those that have waited in their lanes.</summary>
    private IEnumerable<Effect> InLanes(IEnumerable<Effect> untried)
    {
        foreach (var read in untried)
        {
            var lane = _laneOf?.Invoke(read);
            if (_window.Take(read, lane) is not { } effect) continue;
            if (lane is null)
            {
                yield return effect;
                continue;
            }

            _taken = _taken.Add(effect.Id);
            if (_lanes.Next() is { } next) yield return next;
        }

        while (_lanes.Next() is { } waited) yield return waited;
    }

    private Attempt? End(Guid effect)
    {
        if (_inProgress.Remove(effect, out var attempt)) _bytes -= attempt.Effect.Payload.Length;
        return attempt;
    }

    private void Deliver(Effect effect)
    {
        var self = Self;
        var attempt = new Attempt(effect, Now, _retries.Begin(effect.Id), new CancellationTokenSource());
        (_inProgress[effect.Id], _taken) = (attempt, _taken.Add(effect.Id));
        _bytes += effect.Payload.Length;
        if (!Timers.IsTimerActive(Alarm.Timeout)) Set(Alarm.Timeout, _settings.EffectTimeout);
        Task delivery;
        try
        {
            delivery = _deliver(effect, attempt.Cancellation.Token)
                ?? throw new InvalidOperationException("The method that delivers effects returned no task.");
        }
        catch (Exception e)
        {
            // The user's code may throw anything.
            delivery = Task.FromException(e);
        }

        delivery.ContinueWith(
            ended => self.Tell(new Ended(attempt, ended.IsCompletedSuccessfully, ended.Exception?.InnerException)),
            CancellationToken.None,
            TaskContinuationOptions.ExecuteSynchronously,
            TaskScheduler.Default);
    }

    /// <summary>A delivery that was cancelled and succeeds nevertheless counts, too.</summary>
    private void OnEnded(Ended ended)
    {
        var effect = ended.Attempt.Effect;
        var isCurrent = _inProgress.GetValueOrDefault(effect.Id) == ended.Attempt;
        if (isCurrent) End(effect.Id);
        ended.Attempt.Cancellation.Dispose();
        if (ended.IsDelivered && (isCurrent || _retries.Contains(effect.Id))) Remove(effect.Id);
        else if (isCurrent) OnFailed(effect, ended.Failure?.Message ?? "The delivery was cancelled.", ended.Failure);
        Ask();
    }

    /// <summary>An effect that keeps failing is logged ever more rarely.</summary>
    private void OnFailed(Effect effect, string reason, Exception? cause, bool isTimeout = false)
    {
        if (_lanes.TakeBack(effect.Id)) return;
        if (_window.TrySetAside(effect, Now) is { } aside)
        {
            _taken = _taken.Except(aside);
            return;
        }

        var failed = _retries.OnFailed(effect, reason, isTimeout, Now);
        if (int.IsPow2(failed.Attempts))
            _log.Warning(
                cause,
                "{Node} could not deliver effect {Effect} of group {Group} in attempt {Attempt} and will try again: {Reason}",
                _settings.NodeId, effect.Id, _settings.Group, failed.Attempts, reason);
        AwaitRetry();
    }

    /// <summary>
    /// If a pause has ended already, the effect waits for a place or for the node's answer. Then the timer is only a reserve.
    /// </summary>
    private void AwaitRetry()
    {
        if (_retries.NextAt - Now is { } wait) Set(Alarm.Retry, wait > TimeSpan.Zero ? wait : _settings.EffectRetryInterval);
    }

    private void OnAlarm(Alarm alarm)
    {
        if (alarm == Alarm.Timeout) CancelOverdue();
        if (alarm == Alarm.Removal) RemoveDelivered();
        else Ask();
    }

    private void CancelOverdue()
    {
        if (_settings.Attached.Debugging.IsOn && _inProgress.Count > 0)
        {
            Set(Alarm.Timeout, _settings.EffectTimeout);
            return;
        }

        foreach (var attempt in _inProgress.Values.Where(attempt => attempt.Deadline <= Now).ToArray())
        {
            End(attempt.Effect.Id);
            Cancel(attempt);
            var reason = $"The delivery did not end within {attempt.Timeout.TotalSeconds} s (raft.effect-timeout).";
            OnFailed(attempt.Effect, reason, cause: null, isTimeout: true);
        }

        // No delivery that begins later has an earlier deadline than this.
        var next = _inProgress.Values.Select(attempt => attempt.Deadline - Now).Append(_settings.EffectTimeout).Min();
        if (_inProgress.Count > 0) Set(Alarm.Timeout, next);
    }

    private void Cancel(Attempt attempt)
    {
        try
        {
            attempt.Cancellation.Cancel();
        }
        catch (AggregateException e)
        {
            _log.Warning(e, "The delivery of effect {Effect} failed when it was cancelled.", attempt.Effect.Id);
        }
    }

    private void OnDrop(DropEffect drop)
    {
        var hasFailed = _retries.Contains(drop.Id);
        if (hasFailed)
        {
            _log.Warning("{Node} drops effect {Effect} of group {Group}.", _settings.NodeId, drop.Id, _settings.Group);
            Remove(drop.Id);
            Ask();
        }

        Sender.Tell(hasFailed);
    }

    private void OnHold(HoldEffects hold)
    {
        var answer = new EffectsHeld(_holders.Contains(hold.Holder)) { CoversCalls = _calls is not null };
        var ended = new HoldEnded(hold.Holder);
        if (hold.Milliseconds > 0 && (answer.WasHeld || _holders.Count < MaxHolds))
        {
            _holders.Add(hold.Holder);
            answer = answer with { Obstacle = _calls?.Hold(hold.Freezes) ?? "" };
            Timers.StartSingleTimer(ended, ended, TimeSpan.FromMilliseconds(Math.Min(hold.Milliseconds, MaxHoldMilliseconds)));
        }

        Sender.Tell(answer);
        if (hold.Milliseconds > 0) return;
        Timers.Cancel(ended);
        EndHold(hold.Holder);
    }

    private void EndHold(string holder)
    {
        if (!_holders.Remove(holder)) return;
        if (_holders.Count == 0) _calls?.Open();
        RemoveDelivered();
        Ask();
    }

    private void Remove(Guid effect)
    {
        if (End(effect) is { } attempt) Cancel(attempt);
        _retries.Remove(effect);
        LeaveLane(effect);
        _delivered.Add(effect);
        RemoveDelivered();
    }

    /// <summary>Has the delivered effects removed; what is delivered meanwhile shares the next entry.</summary>
    private void RemoveDelivered()
    {
        if (IsHeld || _removing.Count > 0 || _delivered.Count == 0) return;
        _removing = [.. _delivered.Take(EffectIds.Fitting(_settings.MaxCommandBytes))];
        _delivered.RemoveRange(0, _removing.Count);
        Context.Parent.Tell(new Propose([
            new Proposal(RequestId: 0, EffectIds.Encode(_removing)) { Kind = EntryKind.EffectsDelivered }]));
    }

    private void OnRemoved(ClientReply reply)
    {
        var removed = _removing;
        _removing = [];
        if (reply is CommandApplied)
        {
            _taken = _taken.Except(removed);
            RemoveDelivered();
            return;
        }

        _delivered.AddRange(removed);
        if (!Timers.IsTimerActive(Alarm.Removal)) Set(Alarm.Removal, _settings.EffectRetryInterval);
    }

    private void LeaveLane(Guid effect)
    {
        if (_lanes.NameOf(effect) is not { } lane) return;
        _lanes.Remove(effect);
        _window.OnRemoved(lane);
    }

    private void Forget(Guid withdrawn)
    {
        _retries.Remove(withdrawn);
        LeaveLane(withdrawn);
        _taken = _taken.Remove(withdrawn);
    }

    /// <summary>A timer can fire a little before the clock has reached its time, and is then set again.</summary>
    private void Set(Alarm alarm, TimeSpan wait) =>
        Timers.StartSingleTimer(alarm, alarm, TimeSpan.FromMilliseconds(Math.Ceiling(Math.Max(1, wait.TotalMilliseconds))));

    /// <summary>One delivery of an effect.</summary>
    private sealed class Attempt(Effect effect, TimeSpan began, TimeSpan timeout, CancellationTokenSource cancellation)
    {
        public Effect Effect => effect;

        public TimeSpan Timeout => timeout;

        public TimeSpan Deadline => began + timeout;

        public CancellationTokenSource Cancellation => cancellation;
    }

    private sealed record HoldEnded(string Holder);

    /// <summary>A delivery has ended.</summary>
    /// <param name="Attempt">The delivery.</param>
    /// <param name="IsDelivered">Whether it succeeded.</param>
    /// <param name="Failure">Why it failed, if it threw an exception.</param>
    private sealed record Ended(Attempt Attempt, bool IsDelivered, Exception? Failure);
}
