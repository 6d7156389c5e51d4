using Akka.Actor;
using Akka.Event;
using Raft.Actors.Configuration;
using Raft.Actors.Delivery;
using Raft.Actors.Links;
using Raft.Actors.Membership;
using Raft.Actors.Protocol;
using Raft.Actors.Runtime;
using Raft.Actors.StateMachines;

namespace Raft.Actors.Nodes;

/// <summary>
/// Keeps a node running. A failed node is stopped, never restarted in place; after a pause a new instance recovers from the
/// journal, because the failed one may have had more in memory than on disk. A halted node stays down. Local clients send their
/// requests to the supervisor, so they get answers while the node is down.
/// </summary>
/// <param name="settings">The settings of the node.</param>
/// <param name="node">Creates the node; null while a placed group has none here.</param>
/// <param name="check">Has the last word on the settings before each start; null for nobody.</param>
/// <param name="vacant">Gets each message, its sender and the supervisor while there is no such node.</param>
internal sealed class RaftNodeSupervisor(
    RaftSettings settings,
    Func<RaftSettings, Props>? node,
    Func<RaftSettings, Task<RaftSettings>>? check,
    Action<object, IActorRef, IActorRef>? vacant)
    : UntypedActor, IWithTimers
{
    public const string NodeName = "node";

    /// <summary>Why a node is unavailable between a failure and its next start.</summary>
    public const string Restarting = "it is restarting";

    private const int MaxShortages = 3;
    private static readonly TimeSpan ShortageMemory = TimeSpan.FromMinutes(5);

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly OpenLinks _links = OpenLinks.Of(Context.System);
    private readonly List<IActorRef> _listeners = [];
    private (int Count, TimeSpan Last) _shortages;
    private TimeSpan _pause = settings.RestartBackoffMin;

    /// <summary>The pause after a lost state. A journal that works says nothing about the state, so it only grows.</summary>
    private TimeSpan _pauseAfterLoss;
    private string? _haltReason;
    private string? _downReason;
    private bool _isLossRecorded;
    private IActorRef? _running;
    private IActorRef? _vacating;

    /// <summary>
    /// The delivery of a replica that has left, until it has stopped. That of the next replica waits for its name.
    /// </summary>
    private IActorRef? _formerDelivery;
    private (DeliverEffects Effects, IActorRef Sender)? _nextDelivery;

    public ITimerScheduler Timers { get; set; } = null!;

    public static string NameOf(GroupId group) => $"raft-{group}";

    /// <summary>The path by which clients reach a member.</summary>
    public static string PathOf(ExtendedActorSystem system, GroupId group, RaftMember member) =>
        ProcessPath.Of(system, NameOf(group), member);

    public static Props Props(
        RaftSettings settings, Func<RaftSettings, Props> node, Func<RaftSettings, Task<RaftSettings>>? check = null) =>
        ActorProps.Create(() => new RaftNodeSupervisor(settings, node, check, null)).WithDispatcher(RaftDispatchers.Nodes);

    /// <summary>A supervisor whose node comes with <see cref="Occupy"/>, and goes with <see cref="Vacate"/>.</summary>
    public static Props Vacant(RaftSettings settings, Action<object, IActorRef, IActorRef> vacant) =>
        ActorProps.Create(() => new RaftNodeSupervisor(settings, null, null, vacant)).WithDispatcher(RaftDispatchers.Nodes);

    private string WhyDown => _haltReason ?? _downReason ?? Restarting;

    protected override void PreStart() => StartNode();

    protected override SupervisorStrategy SupervisorStrategy() => new OneForOneStrategy(failure =>
    {
        if (failure is NodeHaltedException) Halt(failure.Message);
        if (failure is StateLostException) OnStateLost();
        if (failure.GetBaseException() is OutOfMemoryException) OnOutOfMemory();
        return Directive.Stop;
    });

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case NodeHaltedException unusable: Halt(unusable.Message); break;
            case JournalFailed failed when failed.Cause.GetBaseException() is OutOfMemoryException: OnOutOfMemory(); break;
            case JournalFailed: break;
            case StayDown down: OnStayDown(down.Reason); break;
            case JournalAnswers: OnJournalAnswers(); break;
            case Terminated ended when ended.ActorRef.Equals(_formerDelivery): OnFormerDeliveryEnded(); break;
            case Terminated: OnTerminated(); break;
            case StartAgain: StartNode(); break;
            case Occupy occupy: OnOccupy(occupy); break;
            case Vacate: OnVacate(); break;
            case Checked when node is null || _running is not null: break;
            case Checked { Settings: { } current }: Run(current); break;
            case Checked: OnTerminated(); break;
            case DeliverEffects effects: OnDeliverEffects(effects); break;
            case HoldEffects when node is null: PassOn(message); break;
            case HoldEffects when Context.Child(EffectDelivery.Name).IsNobody(): Sender.Tell(new EffectsHeld(true)); break;
            case HoldEffects: Context.Child(EffectDelivery.Name).Forward(message); break;
            case ListenToRole: _listeners.Add(Sender); break;
            case RoleChanged changed: OnRoleChanged(changed); break;
            default: PassOn(message); break;
        }
    }

    private void StartNode()
    {
        if (node is null) return;
        var current = _isLossRecorded ? settings.With(journalLoss: null) : settings;
        var checking = check?.Invoke(current) ?? Task.FromResult(current);
        if (checking is { IsCompletedSuccessfully: true, Result: var ready }) Run(ready);
        else _ = checking.PipeTo(Self, success: passed => new Checked(passed), failure: _ => new Checked(Settings: null));
    }

    private void Run(RaftSettings current) =>
        _running = Context.Watch(Context.ActorOf(node!(current).WithDispatcher(RaftDispatchers.Nodes), NodeName));

    /// <summary>
    /// The first write of a node that was told of a loss records the loss. If the node were told again, it would lose its vote
    /// with every failure of its journal.
    /// </summary>
    private void OnJournalAnswers()
    {
        _pause = settings.RestartBackoffMin;
        _isLossRecorded = true;
    }

    private static bool IsFrequent(object message) => message is AppendEntries or RequestReadIndex or Propose or ClientQuery;

    /// <summary>A node that stays down is about to stop, and would drop the message.</summary>
    private void PassOn(object message)
    {
        if (node is null && vacant is not null) vacant(message, Sender, Self);
        else if (_running is not null && _downReason is null)
            _running.Tell(message, IsFrequent(message) ? _links.Direct(Sender) : Sender);
        else UnavailableNode.Answer(message, Sender, Self, settings.NodeId, WhyDown, _haltReason is not null);
    }

    /// <summary>
    /// Each group tells its own listeners. On the event stream of the ActorSystem, the listeners of a thousand groups would get
    /// the elections of all others, too.
    /// </summary>
    private void OnRoleChanged(RoleChanged changed)
    {
        Context.Child(EffectDelivery.Name).Tell(new NodeHasRole(changed.Role));
        foreach (var listener in _listeners) listener.Tell(changed);
    }

    private void OnFormerDeliveryEnded()
    {
        if (_nextDelivery is var (effects, sender)) Self.Tell(effects, sender);
        (_formerDelivery, _nextDelivery) = (null, null);
    }

    private void OnDeliverEffects(DeliverEffects effects)
    {
        if (_formerDelivery is not null && _nextDelivery is null)
        {
            _nextDelivery = (effects, Sender);
            return;
        }

        if (!Context.Child(EffectDelivery.Name).IsNobody())
        {
            Sender.Tell(new Status.Failure(new InvalidOperationException(
                $"The effects of group {settings.Group} are already being delivered; start that only once per process.")));
            return;
        }

        var delivery = ActorProps.Create(() => new EffectDelivery(settings, effects));
        Sender.Tell(new Status.Success(Context.ActorOf(delivery.WithDispatcher(RaftDispatchers.Nodes), EffectDelivery.Name)));
    }

    private void OnTerminated()
    {
        _running = null;
        _vacating?.Tell(Vacate.Instance);
        _vacating = null;
        if (node is null || (_haltReason ?? _downReason) is not null) return;
        _log.Warning(
            "{Node} stopped; it restarts from its journal in {Milliseconds} ms.", settings.NodeId, _pause.TotalMilliseconds);
        Timers.StartSingleTimer(StartAgain.Instance, StartAgain.Instance, _pause);
        _pause = Doubled(_pause);
    }

    private void OnStateLost()
    {
        if (_pause < _pauseAfterLoss) _pause = _pauseAfterLoss;
        _pauseAfterLoss = Doubled(_pause);
    }

    /// <summary>The load may have passed, so the node starts again. If that does not help, only a new process can.</summary>
    private void OnOutOfMemory()
    {
        var now = Context.System.Scheduler.MonotonicClock;
        _shortages = (now - _shortages.Last < ShortageMemory ? _shortages.Count + 1 : 1, now);
        if (_shortages.Count == MaxShortages)
            Environment.FailFast($"{settings.NodeId} keeps running out of memory. Give its process more, and restart it.");
        _log.Error("{Node} has run out of memory. If this happens again, give its process more.", settings.NodeId);
    }

    private TimeSpan Doubled(TimeSpan pause) => TimeSpan.FromTicks(Math.Min(2 * pause.Ticks, settings.RestartBackoffMax.Ticks));

    private void OnOccupy(Occupy occupy)
    {
        (settings, node, check) = occupy;
        (_pause, _haltReason, _downReason, _isLossRecorded) = (settings.RestartBackoffMin, null, null, false);
        StartNode();
    }

    private void OnVacate()
    {
        (node, _vacating) = (null, Sender);
        if (vacant is not null) _listeners.Clear();
        Timers.CancelAll();
        _nextDelivery = null;
        if (Context.Child(EffectDelivery.Name) is var delivery && !delivery.IsNobody())
            (_formerDelivery = Context.Watch(delivery)).Tell(PoisonPill.Instance);
        if (_running is null) OnTerminated();
        else Context.Stop(_running);
    }

    private void OnStayDown(string reason)
    {
        _downReason = reason;
        _log.Error("{Node} has stopped serving: {Reason}.", settings.NodeId, reason);
    }

    private void Halt(string reason)
    {
        _haltReason = reason;
        Timers.Cancel(StartAgain.Instance);
        _log.Error("{Node} halted: {Reason}", settings.NodeId, reason);
        var halted = new NodeHalted(settings.Group, settings.NodeId, reason);
        Context.System.EventStream.Publish(halted);
        foreach (var listener in _listeners) listener.Tell(halted);
    }

    /// <param name="Settings">The settings with which the node starts; null if the check failed.</param>
    private sealed record Checked(RaftSettings? Settings);

    private sealed record StartAgain
    {
        public static readonly StartAgain Instance = new();
    }
}

/// <summary>Gives a supervisor that is vacant its node.</summary>
internal sealed record Occupy(
    RaftSettings Settings, Func<RaftSettings, Props> Node, Func<RaftSettings, Task<RaftSettings>>? Check)
    : INoSerializationVerificationNeeded;

/// <summary>Stops the node until the next <see cref="Occupy"/>. The same message answers when it has stopped.</summary>
internal sealed record Vacate : INoSerializationVerificationNeeded
{
    public static readonly Vacate Instance = new();
}

/// <summary>Akka.Persistence stops a node whose journal fails, without asking its supervisor.</summary>
internal sealed record JournalFailed(Exception Cause) : INoSerializationVerificationNeeded;
