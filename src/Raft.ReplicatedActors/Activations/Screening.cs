using Raft.ReplicatedActors.Activations.Reminders;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Storage;

namespace Raft.ReplicatedActors.Activations;

/// <summary>Concludes the jobs whose handler must not run, or does not exist. Used on the turn, for one term.</summary>
/// <param name="store">The group's state.</param>
/// <param name="catalog">The program's actors.</param>
/// <param name="keeper">Knows the inboxes.</param>
internal sealed class Screening(ActorStore store, ActorCatalog catalog, MessageKeeper keeper)
{
    private const string Overtaken = "The command was interrupted under release 0.5, and others have changed its actor since. "
        + "The commands that it has awaited stay in effect.";

    /// <returns>False if the job's handler shall run.</returns>
    public bool IsAnswered(ActorJob job)
    {
        var call = job.Call;
        if (job.Resumed is not null) return IsFormerAnswered(job) || CanNotRun(job);
        if (store.Calls.IsOfFormerOwner(call)) job.ConcludeUnnoted(Outcomes.Failed("The caller has moved to another group."));
        else if (store.AnswerToRepetition(call) is { } first) job.Conclude(first, isHandled: false);
        else if (job is { Retried: null, Record.Head: { Answer.IsEmpty: false } head })
            job.Conclude(AnswerOf(job, head), isHandled: false);
        else if (IsOutdatedReminder(job) || keeper.IsOutdated(job)) job.Conclude(Outcomes.Done(default), isHandled: false);
        else if (call.HasRefusal) job.Conclude(Outcomes.Refused(call.Refusal), isHandled: true);
        else if (job.IsBehind = keeper.IsBehind(job)) job.Conclude(Outcomes.Done(default), isHandled: true);
        else if (keeper.WouldOvertake(job)) job.Conclude(Outcomes.Behind(), isHandled: true);
        else if (call.IfExists && job.Before is null) job.Conclude(Outcomes.Done(default), isHandled: true);
        else return CanNotRun(job);
        return true;
    }

    /// <summary>The retry of a caller gets the error of a parked callee again, which no longer says what is wrong.</summary>
    private static Outcome AnswerOf(ActorJob job, RecordHead head)
    {
        var answer = Outcome.Parser.ParseFrom(head.Answer);
        if (answer.HasFailed && job.Call.Chain.Count > 0)
            answer.Failed = head.Message is null
                ? $"{job.Key} had parked {job.Call.Type}, and that was discarded, so its caller can't go on. {answer.Failed}"
                : $"{job.Key} has parked {job.Call.Type}: resend that first. {answer.Failed}";
        return answer;
    }

    private bool CanNotRun(ActorJob job)
    {
        if (!job.HasHandler) job.Conclude(catalog.Unknown(job.Call, job.Version), isHandled: true);
        else if (job.Refusal is { } why) job.Conclude(Outcomes.Failed(why), isHandled: true);
        else return false;
        return true;
    }

    /// <summary>Release 0.5 did not hold the actor of an open command, and kept nothing that could check a later run.</summary>
    private bool IsFormerAnswered(ActorJob job)
    {
        if (job.Record!.Former is not { } open) return false;
        if (!store.Calls.Open.Contains(open.Id)) job.ConcludeUnnoted(Outcomes.Done(default));
        else if (open.Revision != (job.Before?.Revision ?? 0) || open.Id != job.Record.Id)
            job.Conclude(Outcomes.Failed(Overtaken), isHandled: true);
        else return false;
        return true;
    }

    /// <summary>An actor of a kind that this build lacks may be in another group, with its reminder.</summary>
    private bool IsOutdatedReminder(ActorJob job) =>
        job.Call.Reminder.Length > 0 && job.Before?.EffectOf(job.Call.Reminder) != ReceivedMessages.IdOf(job.Call.Effect)
        && (job.Before is not null || catalog.Find(job.Call.Kind) is not null);
}
