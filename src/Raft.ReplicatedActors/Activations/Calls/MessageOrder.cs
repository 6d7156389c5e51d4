using System.Collections.Concurrent;
using Raft.ReplicatedActors.Activations.Decisions;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Activations.Calls;

/// <summary>
/// Keeps a handler's awaited commands behind its actor's messages to the same receiver. Those of earlier commands are in the
/// outbox, and the command waits for them. The handler's own one-way calls would leave only with its commit, so they are sent
/// now, as awaited commands. Thread-safe.
/// </summary>
/// <param name="job">The handler's job.</param>
/// <param name="send">Sends a command without this order.</param>
/// <param name="pause">Waits.</param>
/// <param name="requireRunning">Throws if the handler has returned.</param>
internal sealed class MessageOrder(ActorJob job, Func<Call, Task> send, Func<TimeSpan, Task> pause, Action requireRunning)
{
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan MaxPause = TimeSpan.FromMilliseconds(50);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, Task> _turns = new(StringComparer.Ordinal);

    /// <summary>
    /// The receivers that have a failed message of this actor, as a set. Their one-way calls leave with the commit.
    /// </summary>
    private readonly ConcurrentDictionary<string, bool> _blocked = new(concurrencyLevel: 1, capacity: 1);

    /// <summary>The ends of the one-way calls that are under way.</summary>
    private readonly List<Task> _underWay = [];

    /// <summary>Why a one-way call has ended without an answer, as a sentence; null if none has.</summary>
    private volatile string? _unanswered;

    /// <summary>Whether a command of a handler may have to wait. Most don't, and then need no such object.</summary>
    public static bool IsNeeded(ActorJob job, string receiver) =>
        job.Sequencer.Outbox.HasMessages(job.Key, receiver) || job.Recorded is { Count: > 0 };

    /// <summary>Returns the keys of the receivers of those messages that a handler has not sent ahead.</summary>
    public static IEnumerable<string> ReceiversAfterCommit(ActorJob ended) => ended.Recorded is not { Count: > 0 } actions
        ? []
        : actions.Copy().Cast<WrittenAction>().Where(one => one.Action is TellActor && !HasArrived(one)).Select(ReceiverOf);

    /// <summary>Ends when a command to an actor can be sent.</summary>
    /// <param name="receiver">The key of that actor.</param>
    public Task WaitAsync(string receiver) => WaitAsync(receiver, one => one.IsOneWayCall);

    /// <summary>Sends some of the handler's one-way calls now, with those before them. None can overtake a Tell.</summary>
    public async Task SendAheadAsync(Predicate<Call> isChosen)
    {
        var lanes = job.Recorded!.Copy().Cast<WrittenAction>().Where(one => one.Action is TellActor)
            .GroupBy(ReceiverOf);
        foreach (var lane in lanes)
        {
            var last = lane.TakeWhile(one => one.IsOneWayCall).LastOrDefault(one => !one.IsSent && isChosen(one.Effect!.Call));
            if (last is not null) await WaitAsync(lane.Key, one => one == last).ConfigureAwait(true);
        }
    }

    /// <summary>
    /// The handler has returned, perhaps without waiting for a command or after catching its exception. The commit leaves out
    /// the one-way calls that were sent ahead, so each must have its answer first.
    /// </summary>
    /// <exception cref="ActorFailedException">One has none. It may have arrived, so it can't leave with the commit.</exception>
    public async Task RequireAnswersAsync()
    {
        while (FirstUnderWay() is { } end) await end.ConfigureAwait(true);
        ThrowIfUnanswered();
    }

    private Task? FirstUnderWay()
    {
        lock (_lock) return _underWay.FirstOrDefault();
    }

    private void ThrowIfUnanswered()
    {
        if (_unanswered is { } why) throw Outcomes.Failed(why).ToException();
    }

    private async Task WaitAsync(string receiver, Predicate<WrittenAction> mustLeave)
    {
        WrittenAction[] earlier = [.. job.Recorded?.Copy().Cast<WrittenAction>().Where(one => IsFor(one, receiver)) ?? []];
        var (turn, previous) = (new TaskCompletionSource(), Task.CompletedTask);
        lock (_lock) (previous, _turns[receiver]) = (_turns.GetValueOrDefault(receiver) ?? previous, turn.Task);
        try
        {
            await previous.ConfigureAwait(true);

            // The delivery may be waiting for an actor that the transaction holds, or for its commit.
            if (job.Transaction is not null && job.Sequencer.Outbox.HasMessages(job.Key, receiver)) return;
            if (job.Transaction?.HasMessages(job.Key, receiver) == true) return;
            await AwaitOutboxAsync(receiver).ConfigureAwait(true);
            foreach (var message in earlier.Take(Array.FindLastIndex(earlier, mustLeave) + 1))
                await SendAsync(message, receiver).ConfigureAwait(true);
        }
        finally
        {
            turn.SetResult();
        }
    }

    /// <summary>Events don't count, or another actor could break a handler by subscribing.</summary>
    private static bool IsFor(WrittenAction action, string receiver) =>
        action.Action is TellActor && ReceiverOf(action) == receiver;

    private static bool HasArrived(WrittenAction message) => message.IsSent || message.Effect!.Call.HasRefusal;

    private static string ReceiverOf(WrittenAction message) => ActorKey.Of(message.Effect!.Call.Kind, message.Effect.Call.Name);

    /// <summary>
    /// Makes a message the next attempt of a failed call, so that its handler does not repeat what it has awaited.
    /// </summary>
    private void PassOn(Call failed, Outcome outcome, Call message)
    {
        message.FirstCallId = failed.FirstCallId.IsEmpty ? failed.CallId : failed.FirstCallId;
        message.Awaited.Add(outcome.Awaited.Count > 0 ? outcome.Awaited : failed.Awaited);
        job.Record!.HandOn(failed.CallId);
    }

    /// <summary>
    /// A refused one-way call leaves with the commit after all, but only to be kept. Without that commit there is nothing to
    /// keep, since neither actor has changed.
    /// </summary>
    private void LeaveRefused(WrittenAction message, Call refused, Outcome outcome)
    {
        var kept = message.Effect!.Call;
        if (outcome.HasRecord || outcome.Awaited.Count > 0) PassOn(refused, outcome, kept);
        kept.Refusal = ErrorTexts.Shortened(outcome.Refused);
        if (!job.Sequencer.Outbox.Fits(job.Key, kept)) kept.Refusal = "";
        job.Recorded!.TryMark(message, isSent: false);
    }

    private async Task AwaitOutboxAsync(string receiver)
    {
        job.AwaitReceiver(receiver, isWaiting: true);
        try
        {
            for (var time = FirstPause; job.Sequencer.Outbox.HasMessages(job.Key, receiver); time *= time < MaxPause ? 2 : 1)
                await pause(time).ConfigureAwait(true);
        }
        finally
        {
            job.AwaitReceiver(receiver, isWaiting: false);
        }
    }

    /// <summary>Takes a one-way call out of the commit. <see cref="RequireAnswersAsync"/> sees all of this or none.</summary>
    private TaskCompletionSource? Begin(WrittenAction message)
    {
        lock (_lock)
        {
            requireRunning();
            if (!job.Recorded!.TryMark(message, isSent: true)) return null;
            var end = new TaskCompletionSource();
            _underWay.Add(end.Task);
            return end;
        }
    }

    /// <summary>A message whose handler fails stays with its sender, and the command that was to follow it fails.</summary>
    private async Task SendAsync(WrittenAction message, string receiver)
    {
        if (!message.IsOneWayCall)
            throw new ActorDefinitionException(
                $"{job.Call.Kind}.{job.Signature} can't await a command of {receiver} after its one-way call: that must follow "
                + "what Tell sends to the same actor after the commit. Await the command first.");
        ThrowIfUnanswered();
        if (HasArrived(message) || _blocked.ContainsKey(receiver) || Begin(message) is not { } end) return;
        var call = message.Effect!.Call.Clone();
        call.Sender = job.Key;
        call.IsRetried = job.Transaction is null;
        try
        {
            job.Catalog.Shapes.AddText(call);
            await send(call).ConfigureAwait(true);
        }
        catch (Exception e) when (Outcomes.Of(e) is { } outcome)
        {
            if (outcome.IsFinal())
            {
                LeaveRefused(message, call, outcome);
                return;
            }

            if (!call.CallId.IsEmpty) PassOn(call, outcome, message.Effect.Call);

            // A second try in this run would get another id, under which the next run would not find it.
            job.Recorded!.TryMark(message, isSent: false);
            _blocked[receiver] = true;
            if (outcome.Setback != Setback.Behind) throw;
        }
        catch (Exception e)
        {
            _unanswered = $"{job.Key} could not send the one-way call {call.Type} to {receiver}: {e.Message}";
            throw;
        }
        finally
        {
            lock (_lock) _underWay.Remove(end.Task);
            end.SetResult();
        }
    }
}
