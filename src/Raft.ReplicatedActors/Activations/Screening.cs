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
    /// <returns>False if the job's handler shall run.</returns>
    public bool IsAnswered(ActorJob job)
    {
        var call = job.Call;
        if (store.Calls.IsOfFormerOwner(call)) job.ConcludeUnnoted(Outcomes.Failed("The caller has moved to another group."));
        else if (job.Sequencer.Commands.IsLateCopy(job)) job.ConcludeUnnoted(Outcomes.Done(default));
        else if (store.Calls.FindByContent(call) is { } moved) job.ConcludeUnnoted(moved);
        else if (store.AnswerToRepetition(call) is { } first) job.Conclude(first, isHandled: false);
        else if (IsOutdatedReminder(job) || keeper.IsOutdated(job)) job.Conclude(Outcomes.Done(default), isHandled: false);
        else if (call.HasRefusal) job.Conclude(Outcomes.Refused(call.Refusal), isHandled: true);
        else if (job.IsBehind = keeper.IsBehind(job)) job.Conclude(Outcomes.Done(default), isHandled: true);
        else if (keeper.WouldOvertake(job)) job.Conclude(Outcomes.Behind(), isHandled: true);
        else if (call.IfExists && job.Before is null) job.Conclude(Outcomes.Done(default), isHandled: true);
        else if (!job.HasHandler) job.Conclude(catalog.Unknown(call, job.Version), isHandled: true);
        else if (job.Refusal is { } why) job.Conclude(Outcomes.Failed(why), isHandled: true);
        else return false;
        return true;
    }

    /// <summary>An actor of a kind that this build lacks may be in another group, with its reminder.</summary>
    private bool IsOutdatedReminder(ActorJob job) =>
        job.Call.Reminder.Length > 0 && job.Before?.EffectOf(job.Call.Reminder) != ReceivedMessages.IdOf(job.Call.Effect)
        && (job.Before is not null || catalog.Find(job.Call.Kind) is not null);
}
