using Google.Protobuf;
using Raft.ReplicatedActors.Activations.Records;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Storage;

namespace Raft.ReplicatedActors.Activations.Reminders;

/// <summary>
/// Sees to it that a message or a reminder ends only if it succeeds, or if its sender gets it back. Any other one goes into the
/// inbox of its actor, with the decision of the attempt. The later messages of its sender follow it there, unless it was refused.
/// Used on the turn.
/// </summary>
/// <param name="store">The group's state.</param>
/// <param name="sequencer">The leader's term.</param>
internal sealed class MessageKeeper(ActorStore store, CommandSequencer sequencer)
{
    /// <summary>A message that waits for a build is also tried at once by each new leader, so this can be rare.</summary>
    private static readonly RetryPolicy Waiting = new();

    /// <summary>Whether the job's message has left the inbox, or has had another attempt, since it was queued.</summary>
    public bool IsOutdated(ActorJob job) =>
        job.Retried is { } retried && !retried.Equals(store.Inboxes.Of(job.Key).FirstOf(retried.Lane));

    /// <summary>Whether a message must not be handled yet, because an earlier one of its sender has failed.</summary>
    public bool IsBehind(ActorJob job) => job is { Retried: null, Call.Source.Length: > 0 } && FollowsFailure(job);

    /// <summary>Whether the same holds for a one-way call that is sent ahead of its sender's commit.</summary>
    public bool WouldOvertake(ActorJob job) => job.Call.Chain.Count > 0 && FollowsFailure(job);

    /// <summary>Adds to the change of a job that has ended what becomes of its message.</summary>
    /// <returns>Why it gets no decision and stays with its sender or reminder, as a sentence; null if it gets one.</returns>
    public string? Review(ActorJob job)
    {
        if (job.IsIgnored || !(job.IsDurable || job.Record is { Parking: not Parking.None })) return null;
        var kept = job.IsDurable && job.IsLastAttempt && !job.IsBehind ? null : Keep(job);
        if (kept is not null && job.Retried is null && job.Record is not { Parts: > 0 } && job.IsDurable
            && ObstacleOf(job, kept.Lane) is { } obstacle)
            return job.IsBehind ? obstacle : $"{kept.Error} {obstacle}";
        var tried = job.Retried is { } retried ? new InboxMessage { Id = retried.Id, Lane = retried.Lane } : null;
        if (kept is not null || tried is not null) job.Change.Inbox = new InboxChange { Tried = tried, Kept = kept };
        return null;
    }

    /// <summary>Returns a callee that has failed half done as it is parked if its caller does not see to it.</summary>
    public InboxMessage Unheeded(ActorJob job)
    {
        var (id, error) = (job.Record!.Id, job.Error ?? job.Outcome.Refused + job.Outcome.Failed);
        var parked = new InboxMessage { Id = id, Lane = Lanes.Apart(id), Call = ContentOf(job, id), Record = id };
        (parked.Status, parked.Failures, parked.Since) = (InboxStatus.Parked, 1, sequencer.UtcNow().ToUnixTimeMilliseconds());
        parked.Error = ErrorTexts.Shortened($"It has ended half done, and {job.CallerKey} has gone on without it. {error}");
        parked.Steps.Add(job.Record.Taken);
        return parked;
    }

    /// <summary>What only served the delivery is left out: the message is received now.</summary>
    private ByteString ContentOf(ActorJob job, ByteString id)
    {
        var call = new Call(job.Call) { Reminder = "", Source = "", Origin = "", IsRepeated = false, Effect = id };
        (call.Due, call.DeliveredBefore, call.Delivered, call.AfterDue, call.AfterEffect) = (0, 0, null, 0, ByteString.Empty);
        call.ClearRefusal();
        if (job.IsRefusalKept) call.IfRefused = null;
        call.IfExists |= IsEventOfExplicitSubscriber(job);
        if (sequencer.Records.Keeps(job, isInInbox: true)) call.Awaited.Clear();
        if (job.IsDurable) return call.ToByteString();

        // A parked command is a message from now on, which no caller waits for.
        (call.Identity, call.Sender, call.Caller, call.Mark) = (job.Identity, job.CallerKey, null, null);
        (call.CallId, call.FirstCallId, call.IsRetried, call.IsStep) = (ByteString.Empty, ByteString.Empty, false, false);
        call.Chain.Clear();
        return call.ToByteString();
    }

    /// <summary>A first event may create its subscriber, but once it has found it, only a deletion can make it miss.</summary>
    private static bool IsEventOfExplicitSubscriber(ActorJob job) =>
        job.Call is { Sender: { Length: > 0 } sender } call && EventWrapper.EventIn(call.Type) is not null
        && (job.Before?.Reminders ?? []).Any(one => one.Dated?.Publisher == sender)
        && job.Catalog.Find(ActorKey.Parse(sender).Kind)?.ImplicitSubscribers.Any(one => one.Kind.Name == call.Kind) != true;

    private bool FollowsFailure(ActorJob job) =>
        job.Call.Sender.Length > 0 && store.Inboxes.Of(job.Key).FirstOf(job.Call.Sender) is not null;

    /// <summary>This build does not know in which group an actor of an unknown kind belongs, unless it finds it here.</summary>
    private string? ObstacleOf(ActorJob job, string lane) =>
        store.Format < Formats.Inboxes ? "The message stays with its sender until all members of the group run this release."
        : job.Before is null && job.Catalog.Find(job.Call.Kind) is null ? "The message stays with its sender."
        : job.Call.Reminder.Length == 0 && !job.IsRefusalKept && !store.Inboxes.Of(job.Key).HasRoomIn(lane)
            ? $"{job.Key} has too many failed messages, so this one stays with its sender."
        : null;

    /// <returns>Null if the policy ends the message.</returns>
    private InboxMessage? Keep(ActorJob job)
    {
        var (id, now) = (job.IsDurable ? job.Call.Effect : job.Record!.Id, sequencer.UtcNow().ToUnixTimeMilliseconds());
        var lane = job.Retried?.Lane ?? (job.IsDurable ? Lanes.Of(job.Call) : Lanes.Apart(id));
        var kept = new InboxMessage { Id = id, Lane = lane, Call = ContentOf(job, id) };
        if (sequencer.Records.Keeps(job, isInInbox: true))
        {
            kept.Record = job.Record!.Id;
            kept.Steps.Add(job.Record.Taken);
        }

        if (job.IsBehind) return kept;

        // The failures of a periodic reminder add up, or one with a short period would never be parked.
        var former = job.Retried ?? (job.Dated is { Period: > 0 } ? store.Inboxes.Of(job.Key).FirstOf(lane) : null);
        (kept.Failures, kept.Since) = (former?.Failures ?? 0, former is { Since: > 0 } ? former.Since : now);
        kept.Error = ErrorTexts.Shortened(job.Error ?? job.Outcome.Refused + job.Outcome.Failed);
        if (job.Record is { Parking: not Parking.None })
        {
            (kept.Status, kept.Failures) = (InboxStatus.Parked, kept.Failures + 1);
            kept.IsUntold = job.Record.Parking == Parking.Untold;
            return kept;
        }

        if (job.IsRefusalKept)
        {
            // Members of an earlier release can't apply the status, nor move a message from one lane to another.
            var isKnown = store.Format >= Formats.Records;
            if (job.Call.IfRefused is not null) kept.Error = $"It is half done, and its sender has its ifRefused. {kept.Error}";
            kept.Status = isKnown ? InboxStatus.Refused : InboxStatus.Parked;
            if (Lanes.ReminderOf(lane) is null && (isKnown || job.Retried is null)) kept.Lane = Lanes.Apart(id);
            return kept;
        }

        if (job.Outcome.Setback == Setback.Unsupported)
        {
            (kept.Status, kept.Waits) = (InboxStatus.Waiting, (former?.Waits ?? 0) + 1);
            kept.Due = now + (long)Waiting.DelayAfter(kept.Waits).TotalMilliseconds;
            return kept;
        }

        if (job.EndsProcess)
        {
            // A policy's pauses are too short for that, and a process may have been killed for another reason.
            (kept.Status, kept.EndsProcess) = (InboxStatus.Parked, true);
            kept.Failures += CrashLoopGuard.MaxEndings;
            return kept;
        }

        // Each further attempt of an endless recursion would end another process.
        var policy = job.Kind.Retry;
        kept.EndsProcess = job.IsTooDeep;
        if (++kept.Failures >= policy.MaxAttempts || job.IsTooDeep) kept.Status = InboxStatus.Parked;
        else (kept.Status, kept.Due) = (InboxStatus.Retrying, now + (long)policy.DelayAfter(kept.Failures).TotalMilliseconds);
        return kept.Status == InboxStatus.Parked && !policy.Parks && job.Record is not { IsHalfDone: true } ? null : kept;
    }
}
