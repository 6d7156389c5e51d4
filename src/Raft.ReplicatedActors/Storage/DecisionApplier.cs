using Google.Protobuf;
using Google.Protobuf.Collections;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.States;
using Raft.ReplicatedActors.Storage.Migrations;
using Raft.ReplicatedActors.Storage.Rows;

namespace Raft.ReplicatedActors.Storage;

/// <summary>Does what a leader has decided, on every node. No handler runs, so the program makes no difference.</summary>
/// <param name="store">The group's state.</param>
/// <param name="catalog">The program's actors, only for the names of their messages.</param>
/// <param name="onReplaced">
/// Gets this replica's copies from before the version upgrade that an entry replaces by different ones.
/// </param>
internal sealed class DecisionApplier(
    ActorStore store, ActorCatalog catalog, Action<IReadOnlyList<(string Key, ActorRecord Record)>> onReplaced)
{
    public required MoveApplier Moves { get; init; }

    /// <summary>Keeps a part. Those of a decision follow each other, so any others are left from one that never ended.</summary>
    public void Stage(DecisionPart part)
    {
        if (store.Parts is [var first, ..] && (first.Term, first.Number) != (part.Term, part.Number)) store.Parts.Clear();
        store.Parts.Add(part);
    }

    /// <summary>Applies a decision completely or not at all.</summary>
    /// <param name="context">The decision's entry. This marks it void if the decision builds on another state.</param>
    /// <param name="entry">The decision, or the end of its parts.</param>
    /// <param name="answer">The answer for the client.</param>
    /// <returns>Whether the decision took effect.</returns>
    public bool Apply(CommandContext context, Decision entry, out ReadOnlyMemory<byte> answer)
    {
        var decision = entry.BytesInParts == 0 ? entry : Assemble(entry);
        store.Parts.Clear();
        store.Calls.Expire(context.Time);
        store.Events.Expire(context.Time);
        store.Records.Expire(context.Time);
        answer = default;
        if (decision is { Record: not null, Changes.Count: 0 }) return Save(context, decision);
        if (decision is { Accepted.IsEmpty: false }) return Accept(context, decision, out answer);
        if (decision is { Resync: not null }) return Resync(context, decision);
        if (decision is { Detach: not null }) return Detach(context, decision);
        if (decision is { Shapes.Count: > 0 }) return Record(decision.Shapes);
        if (decision is { Indexed: { } indexed }) return Index(indexed);
        if (decision is { Sweep: { } sweep }) return Sweep(sweep);
        if (decision is { Opened: not null } or { Closed.IsEmpty: false, Changes.Count: 0 }) return Note(context, decision);
        var envelope = decision is { Envelope.IsEmpty: false } ? Call.Parser.ParseFrom(decision.Envelope) : null;
        var record = decision?.Record is { } change ? store.Records.BaseOf(change) : null;

        // A handler that has awaited commands is finished, whatever has become of its sender.
        var isOpen = record?.Phase == RecordPhase.Open
            || (store.Format >= Formats.Records && decision is { Closed.IsEmpty: false });
        if (decision is not { Changes.Count: > 0 } || decision.Term != context.Term.Value || !HasBases(decision)
            || !IsInOrder(decision.Changes[^1], isOpen ? null : envelope) || (decision.Record is not null && record is null))
        {
            context.IsVoid = true;
            return false;
        }

        if (decision.Date > 0) store.OnDecidedAt(decision.Date);
        if (!decision.Closed.IsEmpty) store.Calls.Open.Remove(decision.Closed);
        if (!decision.Attempt.IsEmpty) store.Attempts.Remove(ReceivedMessages.IdOf(decision.Attempt));
        if (envelope is not null && Receive(context, envelope, decision, isOpen) is { } first)
        {
            answer = first.ToByteArray();
            return false;
        }

        var outcome = (Outcome.OutcomeOneofCase)decision.OutcomeCase;
        if (record is not null) store.Records.Apply(decision.Record!, record, context.Time);
        for (var i = 0; i < decision.Changes.Count; i++)
            Apply(context, decision.Changes[i], i == decision.Changes.Count - 1 ? envelope : InTransaction, outcome);
        Send(context, decision);
        store.Releases.ReviewDisplaced(context);
        answer = decision.Outcome.Memory;
        return true;
    }

    /// <summary>Stands for the sender of a call within a transaction.</summary>
    private static Call InTransaction { get; } = new() { Caller = new Caller() };

    private void Send(CommandContext context, Decision decision)
    {
        for (var i = 0; i < decision.Effects.Count; i++) context.Emit(decision.Effects[i].Memory);
        if (!decision.Release.IsEmpty) store.Releases.Release(context, Call.Parser.ParseFrom(decision.Release));
    }

    /// <summary>A message that waited for its next attempt may have been discarded meanwhile, with its record.</summary>
    private bool Save(CommandContext context, Decision decision)
    {
        if (context.Term.Value != decision.Term || store.Records.BaseOf(decision.Record) is not { } former) return false;
        if (former.Phase != RecordPhase.Open && decision.Record.Head.Message is { } tried
            && !store.Inboxes.IsFirst(decision.Record.Actor, tried))
            return false;
        store.Records.Apply(decision.Record, former, context.Time);
        Send(context, decision);
        return true;
    }

    private bool Accept(CommandContext context, Decision decision, out ReadOnlyMemory<byte> answer)
    {
        answer = Outcomes.Done(default).ToByteArray();
        context.IsVoid = context.Term.Value != decision.Term;
        if (!context.IsVoid) store.Received.IsNew(Call.Parser.ParseFrom(decision.Accepted));
        return !context.IsVoid;
    }

    /// <summary>Only its own leader knew which deletions precede the entry.</summary>
    private bool Resync(CommandContext context, Decision decision)
    {
        if (context.Term.Value != decision.Term || decision.Resync.First != store.ResyncFrom) return false;
        if (ReplicaResync.Apply(store, decision) is { Count: > 0 } replaced) onReplaced(replaced);
        return true;
    }

    /// <summary>Only its own leader knew which actors the entries before it create.</summary>
    private bool Detach(CommandContext context, Decision decision)
    {
        if (context.Term.Value != decision.Term) return false;
        Moves.Detach(context, decision.Detach);
        return true;
    }

    private bool Record(RepeatedField<StoredShape> shapes)
    {
        for (var i = 0; i < shapes.Count; i++) store.Shapes.Record(shapes[i]);
        return true;
    }

    /// <summary>A command that has changed a state meanwhile has brought its own entries.</summary>
    private bool Index(IndexedActors indexed)
    {
        store.Actors.Indexes.OnVerified(indexed);
        foreach (var actor in indexed.Actors)
        {
            var key = ActorKey.Of(indexed.Kind, actor.Name);
            if (store.Actors.TryGetValue(ref key, out var record) && record.StateHash == actor.StateHash)
                store.Actors.Set(indexed.Kind, key, record with { Indexed = IndexEntries.From(actor.Entries) });
        }

        return true;
    }

    private bool Note(CommandContext context, Decision decision)
    {
        if (context.Term.Value != decision.Term) return false;
        if (decision.Opened is { } command) store.Calls.Open.Add(command);
        else store.Calls.Open.Remove(decision.Closed);
        return true;
    }

    private bool Sweep(SweepRows sweep)
    {
        if (sweep.Feed.Length > 0) store.Feeds.Stop(sweep.Feed, CollectionRows.RowsPerSweep);
        else store.Rows.Sweep();
        return true;
    }

    private Decision? Assemble(Decision end)
    {
        if (store.Parts is not [var first, ..] || (first.Term, first.Number) != (end.Term, end.Number)) return null;
        if (store.Parts.Sum(part => (long)part.Bytes.Length) != end.BytesInParts) return null;
        return Entries.ParseCommand(Entries.Join([.. store.Parts.Select(part => part.Bytes)]))?.Decision;
    }

    private bool HasBases(Decision decision)
    {
        for (var i = 0; i < decision.Changes.Count; i++)
        {
            var change = decision.Changes[i];
            if (change.Follows) continue;
            if ((store.Actors.Find(ActorKey.Of(change.Kind, change.Name))?.Revision ?? 0) != change.BaseRevision) return false;
        }

        return true;
    }

    /// <summary>The decision of the previous message may have been lost, and an operator may have discarded this one.</summary>
    private bool IsInOrder(ActorChange change, Call? envelope) => change.Inbox?.Tried is { } tried
        ? store.Inboxes.IsFirst(ActorKey.Of(change.Kind, change.Name), tried)
        : envelope is null || store.Received.HasPredecessorOf(envelope);

    /// <summary>Remembers a command of an actor.</summary>
    /// <returns>The answer if it has come before, or comes too late; otherwise null.</returns>
    private Outcome? Receive(CommandContext context, Call envelope, Decision decision, bool isOpen)
    {
        if ((store.Received.HasFromFormerCluster(envelope) || !store.Received.IsNew(envelope)) && !isOpen)
            return Outcomes.Done(default);
        if (envelope.Delivered is { } span) store.Received.OnDelivered(envelope.Source, span);
        if (!isOpen && store.Calls.AnswerTo(envelope) is { } first) return first;
        if (envelope.Caller is null || (isOpen && store.Calls.Find(envelope.CallId) is not null)) return null;
        var last = decision.Changes[^1];
        var actor = store.Slots.IsPrepared || envelope.IsStep ? ActorKey.Of(last.Kind, last.Name) : "";
        store.Calls.Add(envelope.CallId, decision.Outcome, context.Time, actor, envelope.IsStep);
        return null;
    }

    private void Apply(CommandContext context, ActorChange change, Call? sender, Outcome.OutcomeOneofCase outcome)
    {
        var key = ActorKey.Of(change.Kind, change.Name);
        var exists = store.Actors.TryGetValue(ref key, out var record);
        var type = catalog.Find(change.Kind)?.Find(change.Type)?.Name ?? change.Type;
        context.CommandType = type;

        // A reminder that was replaced or removed after its command was sent has reached no handler.
        var isOutdated = sender is { Reminder.Length: > 0 } && change.Fired.Length == 0 && change.Inbox is null;
        if (!isOutdated && outcome != Outcome.OutcomeOneofCase.None && change.Inbox?.Kept is not { Status: InboxStatus.Queued })
            store.Recent.Add(context, key, type, sender, outcome);
        if (change.StateCase != ActorChange.StateOneofCase.None) Apply(context, key, change, exists ? record : null);
        if (change.Inbox is { } inbox) store.Inboxes.Apply(key, inbox);
    }

    private void Apply(CommandContext context, string key, ActorChange change, ActorRecord? before)
    {
        var (exists, record) = (before is not null, before.GetValueOrDefault());
        if (exists && record.Revision == 0 && record.Hash() != change.BaseHash) onReplaced([(key, record)]);
        Record(change.Shapes);
        record = Perform(context, change, Revise(change, record));
        if (change.ReplacesState())
        {
            var rows = store.Rows.Apply(record.Rows, change.Rows);
            record = record with { Indexed = IndexEntries.From(change.IndexEntries), Rows = rows };
            if (exists || !change.IsDeleted) store.Feeds.Note(change.Kind, key);
        }

        for (var i = 0; i < change.Steps.Count; i++) EndRetries(key, change.Steps[i]);
        if (change.Events is { } events) store.Events.Publish(key, events, context);
        if (change.IsDeleted)
        {
            foreach (var reminder in record.Reminders ?? []) context.Withdraw(reminder.Effect);
            store.Actors.Remove(change.Kind, key);
            store.Events.OnDeleted(key);
            store.Inboxes.OnDeleted(key);
            return;
        }

        store.Actors.Set(change.Kind, key, record);
        if (!exists) store.OnCreated(change.Kind, change.Name);
    }

    private void EndRetries(string key, ActorStep step)
    {
        if (step.StepCase != ActorStep.StepOneofCase.Emit)
            store.Inboxes.OnCancelled(key, step.Remind?.Reminder ?? step.RemindAt?.Name ?? step.CancelReminder);
    }

    private static ActorRecord Revise(ActorChange change, ActorRecord before)
    {
        var state = change.StateCase switch
        {
            ActorChange.StateOneofCase.Whole => change.Whole.Memory,
            ActorChange.StateOneofCase.Delta => StateDelta.Apply(before.State, change.Delta.Memory),
            _ => before.State,
        };
        var after = before with { State = state, Revision = change.BaseRevision + 1 };
        if (change.HasShape) after = after with { Shape = change.Shape };
        return change.BaseRevision > 0 || change.IsDeleted ? after : after with { Reminders = Reminder.AllOf(change.Reminders) };
    }

    private static ActorRecord Perform(CommandContext context, ActorChange change, ActorRecord record)
    {
        if (change.Fired.Length > 0) record = record.Without(change.Fired);
        for (var i = 0; i < change.Steps.Count; i++)
        {
            var step = change.Steps[i];
            switch (step.StepCase)
            {
                case ActorStep.StepOneofCase.Emit: context.Emit(step.Emit.Memory); break;
                case ActorStep.StepOneofCase.Remind:
                    var (name, delay) = (step.Remind.Reminder, TimeSpan.FromMilliseconds(step.Remind.Delay));
                    record = Cancel(context, record, name);
                    var effect = context.Emit(step.Remind.Effect.Memory, delay);
                    record = record.With(new Reminder(name, effect, context.Time + delay) { Shape = step.Shape });
                    break;
                case ActorStep.StepOneofCase.RemindAt:
                    record = Cancel(context, record, step.RemindAt.Name)
                        .With(new Reminder(step.RemindAt.Name, context.NewGuid(), Due: null) { Dated = step.RemindAt });
                    break;
                case ActorStep.StepOneofCase.CancelReminder: record = Cancel(context, record, step.CancelReminder); break;
                default: throw new InvalidOperationException("a newer release has decided the command; start that release");
            }
        }

        return record;
    }

    private static ActorRecord Cancel(CommandContext context, ActorRecord record, string reminder)
    {
        if (record.EffectOf(reminder) is not { } effect) return record;
        context.Withdraw(effect);
        return record.Without(reminder);
    }
}
