using Google.Protobuf;
using Raft.Actors.Telemetry;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Activations.Reminders;
using Raft.ReplicatedActors.Activations.Subscriptions;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Shapes;
using Raft.ReplicatedActors.States;

namespace Raft.ReplicatedActors.Activations.Decisions;

/// <summary>Writes down what a handler has done to its actor. <see cref="Storage.DecisionApplier"/> does it.</summary>
internal static class Changes
{
    /// <summary>The limit of a state, and of what one command or transaction adds to the log.</summary>
    public const int MaxBytes = 64 << 20;

    /// <summary>A value of this size fits any heap.</summary>
    public const int Slack = 256 << 10;

    /// <summary>With this, no log time overflows when the reminder is applied.</summary>
    private static readonly TimeSpan MaxDelay = TimeSpan.MaxValue / 2;

    /// <summary>Returns the change of a handler that has succeeded.</summary>
    /// <param name="job">The handler's job.</param>
    /// <param name="state">The new state.</param>
    /// <param name="shape">The shape of that state.</param>
    /// <param name="context">The handler's context, which is closed from here on; null if it has none.</param>
    /// <param name="isNew">Whether the actor does not exist, and the handler has left its state alone.</param>
    /// <exception cref="ActorDefinitionException">The change is too large.</exception>
    /// <exception cref="ArgumentOutOfRangeException">The delay of a reminder is negative or too long.</exception>
    public static ActorChange Of(
        ActorJob job, ReadOnlyMemory<byte> state, NamedShape shape, ActorContext? context, bool isNew = false)
    {
        var actions = context?.Close();
        var change = Begin(job);
        change.Fired = job.Call.Reminder;
        DatedReminders.Renew(job, change);
        for (var i = 0; i < actions?.Count; i++) Add(job, change, (WrittenAction)actions[i]);
        if (change.IsDeleted) SubscriptionEnds.MessagesOf(job, change).ToList().ForEach(end => Send(job, change, end));
        if (actions?.Count > 0) change.Events = job.Catalog.Events.Collect(EventsOf(actions));
        if (isNew && change is { IsDeleted: false, Events: null } && change.Steps.All(step => step.HasCancelReminder))
            return Begin(job);
        if (change.Events is { } events && job.Host.Group >= job.Catalog.Groups) events.Slot = job.Slot;
        if (!change.IsDeleted) RequireRoom(job, state);
        if (!change.IsDeleted && actions?.Count > 0) DatedReminders.RequireRoom(job, change);
        var isRevised = actions?.Count > (job.TimerChanges?.Count ?? 0) + (job.Broadcasts?.Count ?? 0)
            || change.Fired.Length > 0;
        if (!change.IsDeleted) SetShape(job, change, shape);
        if (!change.IsDeleted) SetState(job, change, state, isRevised || change.HasShape);
        ShapeRecorder.Add(job, change, actions);
        var bytes = actions?.Count > 0 ? change.CalculateSize() : 0;
        return bytes > (job.Before?.State.Length ?? 0) + Slack && ProblemOf(job, bytes) is { } tooLarge
            ? throw tooLarge
            : change;
    }

    /// <summary>Returns the change of a command that has not succeeded: its answer, too, rests on a revision.</summary>
    /// <param name="job">The command's job.</param>
    /// <param name="endsReminder">Whether the reminder that brought the command, if any, is over.</param>
    public static ActorChange None(ActorJob job, bool endsReminder)
    {
        var change = Begin(job);
        if (!endsReminder || job.Call.Reminder.Length == 0 || job.Before is not { } before) return change;
        change.Fired = job.Call.Reminder;
        DatedReminders.Renew(job, change);
        SetState(job, change, before.State, isRevised: true);
        return change;
    }

    /// <summary>Returns why a command can't store so many bytes; null if it can.</summary>
    public static ActorDefinitionException? ProblemOf(HandlerJob job, long bytes) =>
        job.Scheduler.Memory.Lowered(MaxBytes, $"{MaxBytes >> 20} MiB") is var (limit, text) && bytes > limit
            ? new($"{job.Call.Kind} would store more than {text} for {job.Call.Type}; its state is unchanged. Spread the data "
                + "over several actors or commands.")
            : null;

    /// <summary>A state that is beyond a lowered limit can still shrink.</summary>
    private static void RequireRoom(ActorJob job, ReadOnlyMemory<byte> state)
    {
        if (state.Length <= job.Before?.State.Length || state.Length <= Math.Min(Slack, job.Catalog.MaxStateBytes)) return;
        var own = job.Catalog.MaxStateBytes;
        var (limit, text) = job.Scheduler.Memory.Lowered(own, $"MaxStateBytes is {own}");
        if (state.Length > limit)
            throw new ActorDefinitionException(
                $"{job.Call.Type} would make the state of {job.Call.Kind} grow to {state.Length} bytes, "
                + $"{(limit < own ? "beyond" : "and")} {text}; it is unchanged. Spread the data over several actors.");
    }

    private static ActorChange Begin(ActorJob job) => new()
    {
        Kind = job.Call.Kind,
        Name = job.Call.Name,
        Type = job.Call.Type,
        BaseRevision = job.Before?.Revision ?? 0,
        BaseHash = job.Before is { Revision: 0 } unchanged ? unchanged.Hash() : 0,
    };

    private static IEnumerable<PublishedEvent> EventsOf(IReadOnlyList<RecordedAction> actions) =>
        actions.Select(action => ((WrittenAction)action).Event).OfType<PublishedEvent>();

    private static void Add(ActorJob job, ActorChange change, WrittenAction written)
    {
        var (action, sent, own) = (written.Action, written.Effect, written.Command);

        // A one-way call that has failed ahead of the commit has grown by what names that attempt.
        if (sent?.Call is { FirstCallId.IsEmpty: false } grown) job.Sequencer.Outbox.RequireFit(job.Key, grown);
        var effect = sent is null ? null : Sign(job, sent, action is TellActor or PassEvent, isTraced: action is not PassEvent);
        switch (action)
        {
            case SetReminder set:
                ArgumentOutOfRangeException.ThrowIfLessThan(set.Delay, TimeSpan.Zero);
                ArgumentOutOfRangeException.ThrowIfGreaterThan(set.Delay, MaxDelay);
                var delay = (long)Math.Ceiling((set.Delay + job.Host.Lead).TotalMilliseconds);
                var remind = new DelayedEffect { Reminder = set.Reminder, Delay = delay, Effect = effect };
                change.Steps.Add(new ActorStep { Remind = remind, Shape = written.ShapeId });
                break;
            case SetReminderAt at:
                change.Steps.Add(DatedReminders.Set(at.Reminder, at.Date, default, own!));
                if (at.Undated is { } undated) change.Steps[^1].RemindAt.Due = undated;
                break;
            case SetReminderEvery every:
                change.Steps.Add(DatedReminders.Set(every.Reminder, job.UtcNow + every.Period, every.Period, own!));
                break;
            case TellActor when written.IsSent: break;
            case PassEvent when effect is null: break;
            case StartTimer start:
                (job.TimerChanges ??= []).Add(new TimerChange(start.Timer, start.Period, own)
                {
                    DueTime = start.DueTime,
                    Handler = written.TimerHandler,
                    IsOfActivation = written.IsOfActivation,
                });
                break;
            case StopTimer stop: (job.TimerChanges ??= []).Add(new TimerChange(stop.Timer, default, Call: null)); break;
            case SendBroadcast: HeldBroadcasts.Add(job, written.Broadcast!); break;
            case CancelReminder cancel: change.Steps.Add(new ActorStep { CancelReminder = cancel.Reminder }); break;
            case PublishEvent:
                foreach (var message in written.ToSubscribers ?? [])
                    Send(job, change, Subscribers.MarkUnlessFirst(message, change));
                break;
            case ChangeSubscribers or ChangePublishers:
                if (written.Subscription is { } step) change.Steps.Add(step);

                // Unsubscribing must not create the publisher.
                if (action is ChangeSubscribers && job.Before is null && written.Subscription?.RemindAt is null)
                    change.IsDeleted = true;
                break;
            case DeleteActor: change.IsDeleted = true; break;
            default: change.Steps.Add(new ActorStep { Emit = effect }); break;
        }
    }

    private static void Send(ActorJob job, ActorChange change, ActorEffect message) =>
        change.Steps.Add(new ActorStep { Emit = Sign(job, message, isToActor: true) });

    private static ByteString Sign(ActorJob job, ActorEffect sent, bool isToActor, bool isTraced = true)
    {
        if (isTraced && job.Span is { } span && sent is { Call: null or { Reminder: "" } })
            sent.Trace = Spans.ParentOf(span).Value;
        if (isToActor) (sent.Call!.Origin, sent.Call.Sender) = (job.Sequencer.Source, job.Key);
        return sent.ToByteString();
    }

    /// <exception cref="ActorFailedException">Members of the group would lose the version of the state.</exception>
    private static void SetShape(ActorJob job, ActorChange change, NamedShape shape)
    {
        if (job.RecordsShapes)
        {
            if (shape.Id != job.Before?.Shape) change.Shape = shape.Id;
        }
        else if (shape.Version > 1)
        {
            throw Outcomes.Unreadable(ShapeRecorder.NoVersionsYet(job.Call.Kind)).ToException();
        }
    }

    /// <summary>The first change after the version upgrade has all of the actor, which heals replicas that differed.</summary>
    private static void SetState(ActorJob job, ActorChange change, ReadOnlyMemory<byte> state, bool isRevised)
    {
        if (job.Before is not { Revision: > 0 } before)
        {
            change.Whole = UnsafeByteOperations.UnsafeWrap(state);
            if (job.Before is { Reminders: not null } old) change.Reminders.Add(old.KeptReminders);
        }
        else if (change.HasShape && NamedShape.VersionOf(change.Shape) != NamedShape.VersionOf(before.Shape))
        {
            // Equal bytes may mean something else now, and queries know a state that they have read by its memory.
            change.Whole = UnsafeByteOperations.UnsafeWrap(state);
        }
        else if (before.State.Span.SequenceEqual(state.Span))
        {
            if (isRevised) change.IsSame = true;
        }
        else if (StateDelta.Create(before.State, state) is { } delta) change.Delta = UnsafeByteOperations.UnsafeWrap(delta);
        else change.Whole = UnsafeByteOperations.UnsafeWrap(state);
    }
}
