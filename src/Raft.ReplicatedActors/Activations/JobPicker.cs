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
    /// <summary>After so many transactions, a command gets its turn.</summary>
    private const int MaxOvertakings = 8;

    /// <summary>Takes the next job from the actor's queues; null if there is none, or it must wait.</summary>
    public ActorJob? Next(Activation activation)
    {
        if (activation.Holder is { } holder) return NextOf(holder, activation);

        if (activation.Unsettled == 0) scheduler.DropIfSpoiled(activation);
        var job = activation.Joining is [var joining, ..] && !sequencer.Commands.IsReserved(activation.Key) ? joining : null;
        if ((job is null || activation.Overtakings >= MaxOvertakings) && MayStart(activation.Waiting))
            job = activation.Waiting.Peek();
        if (job is null) return null;
        if (activation.Unsettled == 0)
        {
            (activation.Tentative, activation.MustSettle) = (store.Actors.Find(activation.Key), false);
        }
        else if (activation.MustSettle || job.NeedsCommitted || job.Inner is not null || unsettled.Has(job.RepeatableId)
            || unsettled.Has(job.Content))
        {
            return null;
        }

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
        else if (activation.Waiting.Contains(call))
        {
            activation.Waiting.Remove(call);
            activation.Waiting.AddFirst(call);
            activation.Overtakings = MaxOvertakings;
        }
    }

    /// <summary>
    /// A job's decision has taken no effect, as when its sender has given that request up. If the command has come again, it goes
    /// next, because the commands that it has awaited stay. A running job's followers must keep their places.
    /// </summary>
    public static void PreferCopyOf(ActorJob lost)
    {
        if (lost is { Calls: not null, Transaction: null, Activation.Running: null or { Follower: null } }
            && lost.RepeatableId != Guid.Empty
            && lost.Activation.Waiting.FirstOrDefault(job => job.RepeatableId == lost.RepeatableId) is { } copy)
            Prefer(copy);
    }

    /// <summary>An asynchronous handler takes a commit at least, which is too slow for a longer queue.</summary>
    public bool TakesBurst(Activation activation) => activation.Running is not { Handler.IsAsynchronous: true }
        && activation.Waiting.MayExceed(scheduler.Turns, GiveBack);

    private static ActorJob? NextOf(Transaction holder, Activation activation) =>
        holder.Waiting.Find(call => call.Activation == activation) is { } own ? holder.Take(own) : null;

    private static void GiveBack(ActorJob job) => GiveBack(job, isBrief: false);

    /// <summary>
    /// An empty redirect makes the client wait and send a new command, which is wrong for one that may have been applied.
    /// </summary>
    private static void GiveBack(ActorJob job, bool isBrief)
    {
        job.Host.Hold.Leave(job);
        if (isBrief && job.Command is { IsRepeated: false } command) Redirects.Send(new Redirect(), command.Refuse);
        else job.Command?.Overload();
    }

    /// <summary>Removes the first jobs as long as they are put off, too early, or ticks of a timer that has stopped.</summary>
    /// <returns>Whether there is one after them that need not wait.</returns>
    private bool MayStart(Queue<ActorJob> queue)
    {
        while (queue.TryPeek(out var job))
        {
            var isReserved = sequencer.Commands.HoldsBack(job);
            var isUntimely = job.Timer is { IsStopped: true } || IsEarly(job.Call) || isReserved;
            var verdict = isUntimely ? Verdict.PutOff : sequencer.CrashLoopGuard.Judge(job);
            if (verdict != Verdict.PutOff) return verdict == Verdict.GoOn;
            GiveBack(queue.Dequeue(), isBrief: isReserved);
            job.Timer?.Await();
            reminders.OnSettled(job, isApplied: false);
        }

        return false;
    }

    /// <summary>Whether a message has overtaken the one before it. Its sender then repeats it after that one.</summary>
    private bool IsEarly(Call call) => !store.Received.HasPredecessorOf(call)
        && !unsettled.Has(ReceivedMessages.IdOf(call.AfterEffect)) && !store.Received.Has(call);
}
