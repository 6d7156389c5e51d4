using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Activations.Transactions;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Storage;

namespace Raft.ReplicatedActors.Activations;

/// <summary>Says which job of an actor starts next, and gives back those that can't stay. Used on the turn.</summary>
/// <param name="sequencer">The leader's term.</param>
/// <param name="scheduler">Runs the handlers.</param>
/// <param name="store">The group's state.</param>
/// <param name="locks">The term's transactions.</param>
/// <param name="unsettled">The term's decisions that are not applied yet.</param>
internal sealed class JobPicker(
    CommandSequencer sequencer, HandlerScheduler scheduler, ActorStore store, TransactionLocks locks, UnsettledJobs unsettled)
{
    /// <summary>After so many transactions, a command gets its turn.</summary>
    private const int MaxOvertakings = 8;

    /// <summary>Takes the next job from the actor's queues; null if there is none, or it must wait.</summary>
    public ActorJob? Next(Activation activation)
    {
        if (activation.Holder is { } holder) return NextOf(holder, activation);

        if (activation.Unsettled == 0) scheduler.DropIfSpoiled(activation);
        var job = activation.Joining is [var joining, ..] && !IsResuming(activation) ? joining : null;
        if ((job is null || activation.Overtakings >= MaxOvertakings) && MayStart(activation.Waiting))
            job = activation.Waiting.Peek();
        if (job is null) return null;
        if (activation.Unsettled == 0)
        {
            (activation.Tentative, activation.MustSettle) = (store.Actors.Find(activation.Key), false);
        }
        else if (activation.MustSettle || job.NeedsCommitted || job.Inner is not null || unsettled.Has(job.RepeatableId))
        {
            return null;
        }

        if (!sequencer.Memory.Admits(job)) return null;
        activation.Overtakings = job.Inner is not null && activation.Waiting.Count > 0 ? activation.Overtakings + 1 : 0;
        locks.OnStarting(job.Transaction?.Take(job) ?? activation.Waiting.Dequeue());
        return job;
    }

    /// <summary>Makes a call the next job of its actor, if it still waits.</summary>
    public static void Prefer(ActorJob call)
    {
        var activation = call.Activation;
        if (activation.Joining?.Remove(call) == true)
        {
            activation.Joining.Insert(0, call);
            activation.Overtakings = 0;
        }
        else if (!IsResuming(activation) && activation.Waiting.Contains(call))
        {
            activation.Waiting.Remove(call);
            activation.Waiting.AddFirst(call);
            activation.Overtakings = MaxOvertakings;
        }
    }

    /// <summary>An asynchronous handler takes a commit at least, which is too slow for a longer queue.</summary>
    public bool TakesBurst(Activation activation) => activation.Running is not { Handler.IsAsynchronous: true }
        && activation.Waiting.MayExceed(scheduler.Turns, GiveBack);

    private static ActorJob? NextOf(Transaction holder, Activation activation) =>
        holder.Waiting.Find(call => call.Activation == activation) is { } own ? holder.Take(own) : null;

    private static bool IsResuming(Activation activation) => activation.Waiting.TryPeek(out var job) && job.Resumed is not null;

    private static void GiveBack(ActorJob job) => job.Command?.Overload();

    private bool IsPaused(ActorJob job) => job.Winner is { IsOver: false } || sequencer.Drain.HoldsBack(job);

    /// <summary>Removes the first jobs as long as they are put off, too early, or ticks of a timer that has stopped.</summary>
    /// <returns>Whether there is one after them that need not wait.</returns>
    private bool MayStart(JobQueue<ActorJob> queue)
    {
        while (queue.TryPeek(out var job))
        {
            if (IsPaused(job))
            {
                // What it waits for may itself be waiting for a call or a message behind it.
                if (queue.FirstOrDefault(other => other.CallerKey.Length > 0 && !IsPaused(other)
                    && (other.Call.Chain.Count > 0 || sequencer.Activations.Find(other.CallerKey)?.Running is not null))
                    is not { } awaited)
                    return false;
                queue.Remove(job = awaited);
                queue.AddFirst(job);
            }

            var isUntimely = job.Timer is { IsStopped: true } || (job.Resumed is null && IsEarly(job.Call));
            var verdict = isUntimely ? Verdict.PutOff : sequencer.CrashLoopGuard.Judge(job);
            if (verdict != Verdict.PutOff) return verdict == Verdict.GoOn;
            GiveBack(queue.Dequeue());
            job.Timer?.Await();
            sequencer.OnLeft(job, isApplied: false);
        }

        return false;
    }

    /// <summary>Whether a message has overtaken the one before it. Its sender then repeats it after that one.</summary>
    private bool IsEarly(Call call) => !store.Received.HasPredecessorOf(call)
        && !unsettled.Has(ReceivedMessages.IdOf(call.AfterEffect)) && !store.Received.Has(call);
}
