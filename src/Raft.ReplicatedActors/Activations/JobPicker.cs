using Raft.ReplicatedActors.Activations.Calls;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Activations.Reminders;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Storage;

namespace Raft.ReplicatedActors.Activations;

/// <summary>Says which job of an actor starts next, and gives back those that can't stay. Used on the turn.</summary>
/// <param name="sequencer">The leader's term.</param>
/// <param name="scheduler">Runs the handlers.</param>
/// <param name="store">The group's state.</param>
/// <param name="locks">The term's transactions.</param>
/// <param name="unsettled">The term's decisions that are not applied yet.</param>
/// <param name="reminders">Fires again what was given back.</param>
internal sealed class JobPicker(
    CommandSequencer sequencer, HandlerScheduler scheduler, ActorStore store, TransactionLocks locks, UnsettledJobs unsettled,
    ReminderClock reminders)
{
    /// <summary>Takes the next job from the actor's queues; null if there is none, or it must wait.</summary>
    public ActorJob? Next(Activation activation)
    {
        while (activation.Joining is { Count: > 0 } late && late.Peek().Transaction!.IsOver)
            scheduler.Answer(late.Dequeue().Inner!.Value.Answer, Outcomes.Failed(Transaction.Ended));
        if (activation.Holder is not null) return activation.Joining is { Count: > 0 } joining ? joining.Dequeue() : null;

        if (activation.Unsettled == 0) scheduler.DropIfSpoiled(activation);
        var isJoined = activation.Joining is { Count: > 0 } && !sequencer.Commands.IsReserved(activation.Key);
        var queue = isJoined ? activation.Joining! : activation.Waiting;
        if (queue == activation.Waiting && !MayStart(queue)) return null;
        if (!queue.TryPeek(out var job) || !locks.MayStart(job)) return null;
        if (activation.Unsettled == 0)
        {
            (activation.Tentative, activation.MustSettle) = (store.Actors.Find(activation.Key), false);
        }
        else if (activation.MustSettle || job.NeedsCommitted || job.Inner is not null || unsettled.Has(job.RepeatableId)
            || unsettled.Has(job.Content))
        {
            return null;
        }

        job.Transaction?.Hold(activation);
        return queue.Dequeue();
    }

    /// <summary>An asynchronous handler takes a commit at least, which is too slow for a longer queue.</summary>
    public bool TakesBurst(Activation activation) => activation.Running is not { Handler.IsAsynchronous: true }
        && activation.Waiting.MayExceed(scheduler.Turns, GiveBack);

    private static void GiveBack(ActorJob job)
    {
        job.Host.Hold.Leave(job);
        job.Command?.Overload();
    }

    /// <summary>Removes the first jobs as long as they are put off, too early, or ticks of a timer that has stopped.</summary>
    /// <returns>Whether the one after them need not wait.</returns>
    private bool MayStart(Queue<ActorJob> queue)
    {
        while (queue.TryPeek(out var job) && job.Transaction is null)
        {
            var isUntimely = job.Timer is { IsStopped: true } || IsEarly(job.Call) || sequencer.Commands.HoldsBack(job);
            var verdict = isUntimely ? Verdict.PutOff : sequencer.CrashLoopGuard.Judge(job);
            if (verdict != Verdict.PutOff) return verdict == Verdict.GoOn;
            GiveBack(queue.Dequeue());
            job.Timer?.Await();
            reminders.OnSettled(job, isApplied: false);
        }

        return true;
    }

    /// <summary>Whether a message has overtaken the one before it. Its sender then repeats it after that one.</summary>
    private bool IsEarly(Call call) => !store.Received.HasPredecessorOf(call)
        && !unsettled.Has(ReceivedMessages.IdOf(call.AfterEffect)) && !store.Received.Has(call);
}
