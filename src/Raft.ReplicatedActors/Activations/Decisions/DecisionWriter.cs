using Google.Protobuf;
using Raft.Actors.Deciding;
using Raft.ReplicatedActors.Activations.Calls;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Storage;

namespace Raft.ReplicatedActors.Activations.Decisions;

/// <summary>Turns the jobs of a term that have ended into entries of the log.</summary>
/// <param name="store">The group's state.</param>
/// <param name="leader">The leader.</param>
internal sealed class DecisionWriter(ActorStore store, IDecidingLeader leader)
{
    /// <summary>More than a part needs besides its bytes.</summary>
    private const int PartOverhead = 64;

    private readonly UnansweredCalls _unanswered = new(() => leader.LogTime);

    /// <summary>Appends the decision of a job, in parts if it is too large for an entry.</summary>
    /// <returns>Whether it has parts.</returns>
    public bool Append(ActorJob job) => Append(DecisionOf(job), job.Command);

    /// <summary>Appends a decision that already has its term and number.</summary>
    public bool Append(Decision decision, IPendingCommand? command)
    {
        var entry = NewEntry();
        entry.Decision = decision;
        var bytes = entry.ToByteArray();
        var isLarge = bytes.Length > leader.MaxDecisionBytes;
        if (isLarge) bytes = AppendParts(decision.Number, bytes);
        if (command is not null) command.Append(bytes);
        else leader.Append(bytes);
        return isLarge;
    }

    /// <summary>A job will be retried, or its decision has taken no effect, so it may run again in this term.</summary>
    public void OnLost(ActorJob job) =>
        _unanswered.Add(job.Calls?.Close().Where(call => !call.IsAnswered).Select(call => call.Id) ?? []);

    private ActorCommand NewEntry() => new() { Groups = store.Groups, Version = store.Version };

    private Decision DecisionOf(ActorJob job)
    {
        var isKept = job.Change.Inbox?.Kept is not null;
        var decision = new Decision
        {
            Term = leader.Term.Value,
            Number = job.Number,
            Closed = job.Sequencer.Commands.ClosedBy(job),
            Outcome = (isKept ? Outcomes.Done(default) : AnswerOf(job)).ToByteString(),
            OutcomeCase = (int)(isKept && !job.IsRefusalKept ? Outcome.OutcomeOneofCase.Failed : job.Outcome.OutcomeCase),
        };
        if (job.Transaction is { } transaction) decision.Changes.Add(transaction.Changes);
        decision.Changes.Add(job.Change);
        var call = job.Call;
        if (job.IsMarked) decision.Attempt = ActorKey.Bytes(job.AttemptId);
        if (job.HasHandler && (job.HadContext || job.Transaction is not null)) decision.Date = job.Sequencer.Date;
        if (job.IsDurable || call.Caller is not null) decision.Envelope = EnvelopeOf(job).ToByteString();
        if (!isKept && !job.Outcome.HasResult && Lanes.RefusalOf(call, job.Sequencer.Source) is { } back)
            decision.Effects.Add(back);
        if (job.Calls is { } calls) AddReleases(job, [.. calls.Close(), .. SavedQueriesOf(job)], decision);
        return decision;
    }

    private static IEnumerable<SentCall> SavedQueriesOf(ActorJob job) => job.SavedParts?.Select(
        id => new SentCall(ReceivedMessages.IdOf(id), job.Slot, job.Call.Kind, job.Call.Name, IsAnswered: true)) ?? [];

    /// <summary>A caller that will send a failed command again keeps its journal for it.</summary>
    private static Outcome AnswerOf(ActorJob job)
    {
        var outcome = job is { IsIgnored: false, Call.Mark: { } mark } ? new Outcome(job.Outcome) { Mark = mark } : job.Outcome;
        return job.Call.IsRetried && !job.IsLastAttempt && !job.IsIgnored
            ? new Outcome(outcome) { Awaited = { job.Calls?.Awaited() ?? job.Call.Awaited } }
            : job.Command is not null && !job.Host.Filters.IsEmpty
                ? new Outcome(outcome) { Requester = Outcomes.RequesterOf(job.Call) }
            : outcome;
    }

    private Call EnvelopeOf(ActorJob job)
    {
        var call = job.Call;
        var envelope = new Call
        {
            Reminder = Lanes.ReminderOf(job.Retried?.Lane ?? "") ?? call.Reminder,
            Effect = call.Effect,
            Source = call.Source,
            Due = call.Due,
            DeliveredBefore = call.DeliveredBefore,
            Delivered = store.Format >= Formats.Inboxes ? call.Delivered : null,
            CallId = call.CallId,
            Caller = call.Caller,
        };

        // Earlier releases would apply a decision that this one finds out of order.
        if (store.Format >= Formats.Inboxes && !job.IsIgnored && !store.Received.HasPredecessorOf(call))
            (envelope.AfterEffect, envelope.AfterDue) = (call.AfterEffect, call.AfterDue);
        return envelope;
    }

    /// <summary>Once the decision is applied, its handler never runs again or has a journal of its calls.</summary>
    private void AddReleases(ActorJob job, IReadOnlyList<SentCall> calls, Decision decision)
    {
        if (calls.Count == 0) return;
        var (owners, own) = (job.Host.Routes?.Owners, store.Slots.Owners);
        var slots = store.Slots.Group >= store.Groups ? own.RunAround(job.Slot).ToSpan() : null;
        var answered = calls.Where(call =>
            call.IsAnswered && !_unanswered.MayContain(call.Id) && (!call.IsNeeded || job.IsLastAttempt));
        foreach (var ofGroup in answered.GroupBy(call => owners?.OwnerOf(call.Slot) ?? Slot.FirstOwnerOf(call.Slot)))
        {
            var release = new Call
            {
                Kind = ofGroup.First().Kind,
                Name = ofGroup.First().Name,
                Caller = new Caller { Source = job.Sequencer.Source, Term = decision.Term },
                CallerSlots = slots,
            };
            release.Released.Add(ofGroup.Select(call => ActorKey.Bytes(call.Id)));

            // An effect costs two more commits, but it can follow an actor that moves.
            var staysHere = store.Format >= Formats.Rows && ofGroup.Key == job.Host.Group && job.Sequencer.IsLeaving is null
                && ofGroup.All(call => own.OwnerOf(call.Slot) == ofGroup.Key);
            if (staysHere) decision.Release = release.ToByteString();
            else decision.Effects.Add(new ActorEffect { Call = release }.ToByteString());
        }
    }

    /// <summary>Appends the bytes of an entry as parts.</summary>
    /// <returns>The entry that ends them.</returns>
    private byte[] AppendParts(long number, byte[] whole)
    {
        var (entry, size) = (NewEntry(), Math.Max(leader.MaxDecisionBytes - PartOverhead, PartOverhead));
        for (var at = 0; at < whole.Length; at += size)
        {
            var bytes = UnsafeByteOperations.UnsafeWrap(whole.AsMemory(at, Math.Min(size, whole.Length - at)));
            entry.Part = new DecisionPart { Term = leader.Term.Value, Number = number, Bytes = bytes };
            leader.Append(entry.ToByteArray());
        }

        entry.Decision = new Decision { Term = leader.Term.Value, Number = number, BytesInParts = whole.Length };
        return entry.ToByteArray();
    }
}
