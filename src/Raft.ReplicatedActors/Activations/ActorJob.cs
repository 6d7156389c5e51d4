using System.Collections.Immutable;
using Raft.Actors.Deciding;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Activations.Decisions;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Activations.Records;
using Raft.ReplicatedActors.Activations.Reminders;
using Raft.ReplicatedActors.Activations.Transactions;
using Raft.ReplicatedActors.Activations.Workflows;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Storage;

namespace Raft.ReplicatedActors.Activations;

/// <summary>A message in the queue of an activation: a command, or a call within a transaction.</summary>
/// <param name="sequencer">The leader's term.</param>
/// <param name="scheduler">Runs the handler.</param>
/// <param name="activation">The actor.</param>
/// <param name="call">The message.</param>
/// <param name="found">The actor's class and the handler; null if there is none.</param>
internal sealed class ActorJob(
    CommandSequencer sequencer, HandlerScheduler scheduler, Activation activation, Call call, (ActorKind, MessageHandler)? found)
    : HandlerJob(scheduler, call, activation.Key, found)
{
    private const int MaxFollowers = 64;

    /// <summary>Followers start without a look at the process's memory, and each leaves a state.</summary>
    private const int MaxFollowerBytes = 1 << 20;

    private int _unweighed;
    private ImmutableList<string> _awaitedReceivers = [];

    public CommandSequencer Sequencer => sequencer;

    public Activation Activation => activation;

    /// <summary>The keys of the actors whose receipt of earlier messages its handler awaits. Thread-safe.</summary>
    public ImmutableList<string> AwaitedReceivers => Volatile.Read(ref _awaitedReceivers);

    /// <summary>The client's command; null if nobody waits for the decision.</summary>
    public IPendingCommand? Command { get; set; }

    /// <summary>The attempt that the job finishes without its sender; null if a sender or a date has brought it.</summary>
    public RecordStart? Resumed { get; init; }

    /// <summary>Whether it is the second run that a test asks for.</summary>
    public bool IsRehearsal { get; set; }

    /// <summary>The record of its handler, once the job is next; null if it can't have one.</summary>
    public HandlerRecord? Record { get; set; }

    /// <summary>Whether it is the command of a workflow.</summary>
    public bool IsOfWorkflow => HasHandler && Kind.IsWorkflow && UsesCommandObject;

    /// <summary>For such a command, once it has started: the attempts of the workflow's steps.</summary>
    public StepExchange? Steps { get; set; }

    /// <summary>Whether a leader may have begun the command, or an earlier attempt of it.</summary>
    public bool MayHaveRun => IsRepeated || Retried is not null || Command is { HasKey: true } || Call.Identity.Length > 0
        || !Call.FirstCallId.IsEmpty || Call.Awaited.Count > 0;

    /// <summary>The reminder with a date that brings the command; null if none does.</summary>
    public DatedReminder? Dated { get; init; }

    /// <summary>The message in the actor's inbox that is tried again; null for any other command.</summary>
    public InboxMessage? Retried { get; init; }

    /// <summary>Whether the command is a message of an actor or a reminder, which nobody else would send again.</summary>
    public override bool IsDurable => Retried is not null || Dated is not null || Call.Source.Length > 0;

    public override bool RunsOnlyFilters => FilterRuns.Is(Call);

    /// <summary>
    /// A query has an object of its own also within a transaction, or it would read what it cached before the last command.
    /// </summary>
    public bool UsesCommandObject => !IsQuery && !RunsOnlyFilters;

    /// <summary>Whether the command may come again after its handler has failed.</summary>
    public bool MayBeRetried => IsDurable || Call.IsRetried;

    /// <summary>Once the job has ended: whether it has refused a message or reminder half done, or with nobody to tell.</summary>
    public bool IsRefusalKept => Outcome.HasRefused && Outcome.IsFinal()
        && (Call.IfRefused is null || Record is { IsCutShort: true }) && (IsDurable || Call.Sender.Length > 0);

    /// <summary>Once the job has ended: whether its command is done with, so that no attempt or resending follows.</summary>
    public bool IsLastAttempt => Outcome.IsFinal() && !IsRefusalKept;

    /// <summary>Whether the message goes into the inbox without an attempt, behind an earlier one of its sender.</summary>
    public bool IsBehind { get; set; }

    /// <summary>The timer that brings the command; null if none does.</summary>
    public ActivationTimer? Timer { get; init; }

    /// <summary>The timers that the handler has started and stopped; null for none.</summary>
    public List<TimerChange>? TimerChanges { get; set; }

    /// <summary>Once the job has ended: whether its decision starts or stops timers of its actor.</summary>
    public bool ChangesTimers => Outcome.HasResult && (TimerChanges is not null || Change.IsDeleted);

    /// <summary>What the handler has broadcast; null for nothing.</summary>
    public List<BroadcastMessage>? Broadcasts { get; set; }

    public long BroadcastBytes { get; set; }

    /// <summary>Why the command fails without its handler; null if it does not.</summary>
    public string? Refusal { get; set; }

    /// <summary>Whether it is parked with that <see cref="Refusal"/>, because its handler keeps ending processes.</summary>
    public bool EndsProcess { get; set; }

    /// <summary>For a call within a transaction: its answer, and the job that waits for it.</summary>
    public (TaskCompletionSource<Outcome> Answer, ActorJob Caller)? Inner { get; init; }

    /// <summary>The key of the actor that has sent the call or the message; empty if none has.</summary>
    public string CallerKey => Call.Chain is [.., var caller] ? caller : Call.Sender;

    /// <summary>The keys of the actors that its transaction locks before the handler runs, in this order.</summary>
    public IReadOnlyList<string> FirstLocks { get; set; } = [];

    /// <summary>How often its transaction has given way to each command, by that one's number.</summary>
    public ImmutableDictionary<long, int> GivenWay { get; set; } = ImmutableDictionary<long, int>.Empty;

    /// <summary>The transaction to which its last run has given way, and for whose end it waits; null for none.</summary>
    public Transaction? Winner { get; set; }

    /// <summary>Whether a command that this job has called within its transaction has changed something.</summary>
    public bool HasInnerChanges { get; set; }

    /// <summary>The size of the state for which an earlier run had no room; otherwise 0.</summary>
    public int GrowsTo { get; private init; }

    /// <summary>Distinguishes the job from the others of its term.</summary>
    public long Number { get; private init; } = sequencer.NextNumber();

    /// <summary>The id of a message that can come twice; otherwise empty.</summary>
    public Guid RepeatableId { get; } = ReceivedMessages.IdOf(call.CallId.IsEmpty ? call.Effect : call.CallId);

    /// <summary>Names the command in each of its runs, on any leader. The ids of its calls derive from this.</summary>
    public string? Identity { get; set; }

    /// <summary>The actor's slot. It runs the program's function.</summary>
    public int Slot => Catalog.SlotOf(Call.Kind, Call.Name);

    public TimeSpan Time { get; set; }

    /// <summary>
    /// Whether the handler must see committed state. One that awaits can tell the outside what it sees, and reminders get their
    /// ids only when they are applied.
    /// </summary>
    public bool NeedsCommitted => Call.Reminder.Length > 0 || Retried is not null || (HasHandler && Handler.IsAsynchronous)
        || Resumed is not null || IsOfWorkflow || (Timer is not null && activation.ChangesTimers);

    /// <summary>Whether the job can start as soon as the previous one ends, without a look at the group's state.</summary>
    public bool CanFollow =>
        HasHandler && !NeedsCommitted && RepeatableId == Guid.Empty && !IsMarked && Timer is null && !RunsOnlyFilters;

    /// <summary>The job that this one starts when it ends, so that a busy actor does not wait for the turn each time.</summary>
    public ActorJob? Follower { get; set; }

    /// <summary>Once the job has ended: whether it has started <see cref="Follower"/>.</summary>
    public bool IsFollowed { get; private set; }

    /// <summary>Once the job has ended: whether it was a repetition or outdated, so that nothing builds on it.</summary>
    public bool IsIgnored { get; private set; }

    /// <summary>The name of the command, for operators.</summary>
    public string MethodName => HasHandler ? Handler.Name : Call.Type;

    /// <summary>Once the job has ended: its part of the decision.</summary>
    public ActorChange Change { get; private set; } = null!;

    /// <summary>Once the job has ended: the actor, whose reminders serve only to count; null if it does not exist.</summary>
    public ActorRecord? After { get; private set; }

    /// <summary>Whether the actor's next handler must wait until this job's decision is applied.</summary>
    public bool MustSettle => Change.IsDeleted || Record is { Parts: > 0 };

    /// <summary>Once the job has ended: whether it is a tick that has left nothing for the log.</summary>
    public bool IsIdleTick => Timer is not null && Transaction is null && Change.StateCase == ActorChange.StateOneofCase.None
        && Record is not { Parts: > 0 } && (TimerChanges is null || activation.Unsettled == 0);

    public override bool RecordsShapes => sequencer.RecordsShapes;

    /// <summary>A message would be tried again and again, each time up to its first use of the state.</summary>
    protected override bool MayDelete =>
        !IsQuery && !MayBeRetried && Timer is null && Handler is { NeedsContext: true, IsAsynchronous: false };

    protected override TraceParent? Trace => Command?.Trace ?? base.Trace;

    /// <summary>Receivers keep what the first run of an awaiting handler has sent, so every run gets the same ids.</summary>
    public override CommandContext NewCommandContext() =>
        new(new LogIndex(Number), sequencer.Term, Time, new GroupId(sequencer.Source))
        {
            Seed = Identity is { } identity ? $"{identity} {Key}" : null,
        };

    /// <summary>All attempts of an awaited command have one identity, and a command keeps its own when its actor moves.</summary>
    public string NewIdentity() =>
        Call.Identity.Length > 0 ? Call.Identity
        : !Call.FirstCallId.IsEmpty ? ReceivedMessages.IdOf(Call.FirstCallId).ToString()
        : RepeatableId != Guid.Empty ? RepeatableId.ToString()
        : Command is { HasKey: true, Identity: { } own } && Host.NameOfGroup is { } nameOf
            ? nameOf(Protocol.Slot.FirstOwnerOf(Slot)) + own[own.IndexOf('/', StringComparison.Ordinal)..]
        : Command?.Identity ?? $"{sequencer.Source}/{sequencer.Term.Value}/{Number}";

    /// <summary>The handler begins or ends a wait for its actor's messages to another. Thread-safe.</summary>
    public void AwaitReceiver(string receiver, bool isWaiting) =>
        ImmutableInterlocked.Update(ref _awaitedReceivers, all => isWaiting ? all.Add(receiver) : all.Remove(receiver));

    /// <summary>Returns the next run of a command whose transaction has given way, or whose state has found no room.</summary>
    public ActorJob Again(int growsTo = 0) => new(sequencer, Scheduler, activation, Call, (Kind, Handler))
    {
        GrowsTo = growsTo,
        Number = Number,
        FirstLocks = FirstLocks,
        GivenWay = GivenWay,
        Winner = Winner,
        Resumed = Resumed,
        Command = Command,
        Dated = Dated,
        Timer = Timer,
        Retried = Retried,
        IsRepeated = IsRepeated,
        AttemptId = AttemptId,
        Version = Version,
        UtcNow = UtcNow,
    };

    /// <summary>Makes a call within the job's transaction. Thread-safe.</summary>
    public Task<Outcome> JoinAsync(Call inner, bool isCommand)
    {
        var answer = new TaskCompletionSource<Outcome>();
        Scheduler.Turns.Post(() => sequencer.Join(this, inner, isCommand, answer));
        return answer.Task;
    }

    /// <summary>Makes followers of the jobs that wait behind this one.</summary>
    public void AddFollowers()
    {
        var (last, count) = (this, 0);
        var max = Math.Min(MaxFollowers, MaxFollowerBytes / (1 + (Before?.State.Length ?? 0)));
        foreach (var next in activation.Waiting)
        {
            if (!next.CanFollow || ++count > max) return;
            (next.Time, next.UtcNow, next.Follower) = (Time, UtcNow, null);
            last = last.Follower = next;
        }
    }

    /// <summary>Ends the job without its handler, or replaces what came out of it. On the turn.</summary>
    /// <param name="outcome">The answer.</param>
    /// <param name="isHandled">False for a repetition or an outdated reminder, which must change nothing at all.</param>
    public void Conclude(Outcome outcome, bool isHandled)
    {
        IsIgnored = !isHandled;
        Keep(new Handled(outcome), isHandled);
    }

    /// <summary>Answers a handler's call without storing the answer under its id, with which another call may yet come.</summary>
    public void ConcludeUnnoted(Outcome outcome)
    {
        Call.Caller = null;
        Conclude(outcome, isHandled: false);
    }

    protected override Handled Succeed(ReplicatedActor actor, ActorContext? context, ReadOnlyMemory<byte> result)
    {
        if (IsQuery) return new Handled(Outcomes.Done(result));
        var room = sequencer.MaxResultBytes - Catalog.Shapes.Results.TextFor(Call, Handler).Length;
        if (result.Length > room && (Command is not null || Resumed is not null) && !IsDurable)
            throw new ActorDefinitionException(
                $"{Kind.Name}.{Signature} returns {result.Length} bytes, and a caller can get {room}, so it has changed nothing. "
                + "Return less, or raise raft.max-append-bytes.");
        return IsImport ? NewState.Imported(this) : NewState.Of(this, actor, context, result);
    }

    /// <summary>An object with a field that refers to its state keeps that state, as long as it equals the stored one.</summary>
    protected override void Load(ActorInstance instance, ActorRecord stored)
    {
        if (!instance.IsActivated || !Kind.Factory.RefersToState(instance.Actor, Host.Services)
            || !Holds(instance.Actor, stored))
            base.Load(instance, stored);
    }

    protected override void End(Handled handled, ActorInstance? instance)
    {
        Keep(handled, isHandled: true);
        var follower = IsAbandoned || MustSettle ? null : Follower;
        (IsFollowed, Kept) = (follower is not null, follower is null ? instance : null);
        follower?.Give(After, instance);
        Scheduler.Memory.Unweighed.Add(_unweighed = CommandMemory.LargeSizeOf(this));
        Scheduler.Turns.Post(OnTurn);
        if (follower is not null) Host.Runner.Run(follower);
    }

    private bool Holds(ReplicatedActor actor, ActorRecord stored)
    {
        try
        {
            return this.SaveState(actor).State.Span.SequenceEqual(stored.State.Span);
        }
        catch (ActorDefinitionException)
        {
            return false;
        }
    }

    private void Keep(Handled handled, bool isHandled)
    {
        (Outcome, Error, Explanation) = (handled.Outcome, handled.Error, handled.Explanation);
        Change = handled.Change ?? Changes.None(this, endsReminder: isHandled);
        var state = handled.Change is null ? Before.GetValueOrDefault().State : handled.State;
        After = Change.StateCase switch
        {
            ActorChange.StateOneofCase.None => Before,
            ActorChange.StateOneofCase.IsDeleted => null,
            _ => new ActorRecord(state, DatedReminders.After(this, Change))
            {
                Revision = Change.BaseRevision + 1,
                Rows = Change.ReplacesState() ? handled.Rows : Before?.Rows,
                Shape = Change.HasShape ? Change.Shape : Before?.Shape ?? 0,
            },
        };
    }

    private void OnTurn()
    {
        sequencer.OnEnded(this);
        Scheduler.Memory.Unweighed.Add(-_unweighed);
    }
}
