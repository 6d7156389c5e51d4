using Akka.Actor;
using Akka.Event;
using Raft.Actors.Configuration;
using Raft.Actors.Effects;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;

namespace Raft.Actors.Nodes;

/// <summary>
/// Delivers the effects of committed commands while this process's node leads. An effect that was delivered is removed from the
/// state of the group by an entry of the log. If the leader changes before that entry is committed, the next leader delivers the
/// effect again. An effect that can't be delivered is tried again after a pause, and holds up no other.
/// </summary>
#pragma warning disable CA1001 // An actor ends with PostStop, which disposes of the source.
internal sealed class EffectDelivery : ReceiveActor, IWithTimers
#pragma warning restore CA1001
{
    public const string Name = "effects";

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly RaftSettings _settings;
    private readonly Func<Effect, CancellationToken, Task> _deliver;
    private readonly HashSet<Guid> _inProgress = [];
    private readonly HashSet<Guid> _failed = [];
    private readonly List<Guid> _delivered = [];
    private IReadOnlyList<Guid> _removing = [];
    private CancellationTokenSource? _leads;
    private bool _isAsking;
    private bool _mustAskAgain;

    /// <param name="settings">The settings of the node.</param>
    /// <param name="deliver">Delivers an effect.</param>
    public EffectDelivery(RaftSettings settings, Func<Effect, CancellationToken, Task> deliver)
    {
        _settings = settings;
        _deliver = deliver;
        Receive<RoleChanged>(OnRoleChanged);
        Receive<DueEffects>(OnDue);
        Receive<EffectsEmitted>(_ => Ask());
        Receive<Ended>(OnEnded);
        Receive<ClientReplies>(replies => OnRemoved(replies.Replies[0]));
        Receive<TryAgain>(_ => OnTryAgain());
        ReceiveAny(_ => { });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    /// <summary>The node may lead already. If it does not, it answers with nothing.</summary>
    protected override void PreStart() => BeginToLead();

    protected override void PostStop() => StopLeading();

    private void OnRoleChanged(RoleChanged changed)
    {
        StopLeading();
        if (changed.Role == RaftRole.Leader) BeginToLead();
    }

    private void BeginToLead()
    {
        _leads = new CancellationTokenSource();
        _isAsking = false;
        Ask();
    }

    private void StopLeading()
    {
        _leads?.Cancel();
        _leads?.Dispose();
        _leads = null;
        _removing = [];
        _delivered.Clear();
        _failed.Clear();
        Timers.CancelAll();
    }

    private void Ask()
    {
        var room = _settings.MaxEffectsInProgress - _inProgress.Count;
        if (_leads is null || room <= 0) return;

        // The answer to the former question may lack what this one is about.
        _mustAskAgain = _isAsking;
        if (_isAsking) return;
        _isAsking = true;
        Context.Parent.Tell(new TakeEffects([.. _inProgress, .. _failed, .. _delivered, .. _removing], room));
    }

    private void OnDue(DueEffects due)
    {
        _isAsking = false;
        if (_leads is null) return;
        foreach (var effect in due.Effects.Where(effect => _inProgress.Add(effect.Id))) Deliver(effect, _leads.Token);
        if (due.NextIn is { } wait) Timers.StartSingleTimer(EffectsEmitted.Instance, EffectsEmitted.Instance, wait);
        if (_mustAskAgain) Ask();
    }

    private void Deliver(Effect effect, CancellationToken cancellationToken)
    {
        var self = Self;
        Task delivery;
        try
        {
            delivery = _deliver(effect, cancellationToken);
        }
#pragma warning disable CA1031 // The user's code may throw anything.
        catch (Exception e)
#pragma warning restore CA1031
        {
            delivery = Task.FromException(e);
        }

        delivery.ContinueWith(
            ended => self.Tell(new Ended(
                effect.Id,
                ended.IsCompletedSuccessfully,
                cancellationToken.IsCancellationRequested,
                ended.Exception?.InnerException)),
            CancellationToken.None,
            TaskContinuationOptions.ExecuteSynchronously,
            TaskScheduler.Default);
    }

    private void OnEnded(Ended ended)
    {
        _inProgress.Remove(ended.Effect);
        if (_leads is null) return;
        if (ended.IsDelivered)
        {
            _delivered.Add(ended.Effect);
            RemoveDelivered();
        }
        else if (!ended.IsCancelled)
        {
            _log.Warning(
                ended.Failure,
                "{Node} could not deliver effect {Effect} of group {Group} and will try again.",
                _settings.NodeId, ended.Effect, _settings.Group);
            _failed.Add(ended.Effect);
            TryLater();
        }

        Ask();
    }

    /// <summary>Has the delivered effects removed; what is delivered meanwhile shares the next entry.</summary>
    private void RemoveDelivered()
    {
        if (_removing.Count > 0 || _delivered.Count == 0) return;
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
            RemoveDelivered();
            return;
        }

        _delivered.AddRange(removed);
        TryLater();
    }

    private void TryLater()
    {
        if (!Timers.IsTimerActive(TryAgain.Instance))
            Timers.StartSingleTimer(TryAgain.Instance, TryAgain.Instance, _settings.EffectRetryInterval);
    }

    private void OnTryAgain()
    {
        _failed.Clear();
        RemoveDelivered();
        Ask();
    }

    /// <summary>A delivery has ended.</summary>
    /// <param name="Effect">The effect.</param>
    /// <param name="IsDelivered">Whether the delivery succeeded.</param>
    /// <param name="IsCancelled">Whether the node lost its leadership meanwhile.</param>
    /// <param name="Failure">Why the delivery failed, if it threw an exception.</param>
    private sealed record Ended(Guid Effect, bool IsDelivered, bool IsCancelled, Exception? Failure);

    private sealed record TryAgain
    {
        public static readonly TryAgain Instance = new();
    }
}

/// <summary>
/// Makes this process deliver effects while its node leads. The answer is a <see cref="Status"/> with the actor that does so,
/// which the sender stops in the end.
/// </summary>
/// <param name="Deliver">Delivers an effect.</param>
internal sealed record DeliverEffects(Func<Effect, CancellationToken, Task> Deliver);

/// <summary>Asks the leader for effects that are due. Other nodes answer with none.</summary>
/// <param name="Except">Effects that the sender has already.</param>
/// <param name="Max">The number of effects to return at most.</param>
internal sealed record TakeEffects(HashSet<Guid> Except, int Max);
