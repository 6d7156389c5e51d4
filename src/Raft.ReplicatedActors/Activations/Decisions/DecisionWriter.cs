using Google.Protobuf;
using Raft.Actors.Deciding;
using Raft.ReplicatedActors.Activations.Records;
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

    private ActorCommand NewEntry() => new() { Groups = store.Groups, Version = store.Version };

    private Decision DecisionOf(ActorJob job)
    {
        var isKept = job.Change.Inbox?.Kept is not null;
        var answer = AnswerOf(job);
        var decision = new Decision
        {
            Term = leader.Term.Value,
            Number = job.Number,
            Outcome = (isKept && job.IsDurable ? Outcomes.Done(default) : answer).ToByteString(),
            OutcomeCase = (int)(isKept && !job.IsRefusalKept ? Outcome.OutcomeOneofCase.Failed : job.Outcome.OutcomeCase),
        };
        if (job.Transaction is { } transaction) decision.Changes.Add(transaction.Changes);
        decision.Changes.Add(job.Change);
        var call = job.Call;
        if (job.IsMarked) decision.Attempt = ActorKey.Bytes(job.AttemptId);
        if (job.HasHandler && (job.HadContext || job.Transaction is not null)) decision.Date = job.Sequencer.Date;
        if (job.IsDurable || call.Caller is not null) decision.Envelope = EnvelopeOf(job).ToByteString();
        if ((!isKept || job.IsRefusalKept) && !job.Outcome.HasResult && Lanes.RefusalOf(call, job.Sequencer.Source) is { } back)
            decision.Effects.Add(back);
        job.Sequencer.Records.Complete(decision, job, answer);
        return decision;
    }

    private static Outcome AnswerOf(ActorJob job)
    {
        var outcome = job.Outcome;
        if (job is { IsIgnored: false, Call.Mark: { } mark }) outcome = new Outcome(outcome) { Mark = mark };
        if (job is { Call.Chain.Count: 0, Outcome.HasFailed: true, IsIgnored: false }
            && job.Record is { Parking: Parking.Untold })
            outcome = new Outcome(outcome) { Failed = $"{outcome.Failed} The commands that it has awaited stay in effect." };
        if (job is { IsIgnored: false, Call.Chain.Count: > 0, Outcome.HasResult: false, Record: { } record })
        {
            var isKept = job.Sequencer.Records.Keeps(job, job.Change.Inbox?.Kept is not null);
            outcome = new Outcome(outcome) { IsHalfDone = record.IsHalfDone, HasRecord = isKept };
            if (outcome.IsHalfDone) outcome.Steps.Add(record.Taken);
        }
        else if (job is { Record.Head.AnswerUntil: long.MaxValue })
        {
            outcome = new Outcome(outcome) { HasRecord = true };
        }

        if (job is { Change.Inbox.Kept: { IsUntold: true } parked, Call.CallId.IsEmpty: true })
            outcome = new Outcome(outcome) { ParkedAs = parked.Id };
        return (job.Command is not null || job.Record is not null) && !job.Host.Filters.IsEmpty && outcome.Requester.IsEmpty
            ? new Outcome(outcome) { Requester = Outcomes.RequesterOf(job.Call) }
            : outcome;
    }

    /// <summary>Returns what the group remembers of the sender of a job.</summary>
    public Call EnvelopeOf(ActorJob job)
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
            IsStep = call.IsStep && store.Format >= Formats.Records,
        };

        // Earlier releases would apply a decision that this one finds out of order.
        if (store.Format >= Formats.Inboxes && !job.IsIgnored && !store.Received.HasPredecessorOf(call))
            (envelope.AfterEffect, envelope.AfterDue) = (call.AfterEffect, call.AfterDue);
        return envelope;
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
