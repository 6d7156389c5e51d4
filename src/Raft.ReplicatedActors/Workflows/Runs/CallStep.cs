using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Activations;
using Raft.ReplicatedActors.Activations.Calls;
using Raft.ReplicatedActors.Activations.Records;
using Raft.ReplicatedActors.Activations.Workflows;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Workflows.Runs;

/// <summary>
/// A step that calls an actor. A command is sent as that of a handler's record is, so its receiver keeps the answer until the
/// workflow has stored it.
/// </summary>
/// <param name="kind">The receiver's class.</param>
/// <param name="call">The call.</param>
/// <param name="consistency">Null for a command.</param>
internal sealed class CallStep(ActorKind kind, Call call, ReadConsistency? consistency)
    : AttemptRequest(BeginningOf(kind, call, consistency), kind.Retry)
{
    /// <summary>Returns what frees the receiver of a command's current call; null for any other step.</summary>
    /// <param name="catalog">The program's actors.</param>
    /// <param name="step">The step.</param>
    /// <param name="isDoubtful">Whether a copy of the call may still be on its way.</param>
    /// <param name="endsRecord">Whether no attempt follows, and the receiver may have a record that waits for one.</param>
    public static ReleasedCall? ReleaseOf(ActorCatalog catalog, OpenStep step, bool isDoubtful, bool endsRecord)
    {
        if (step.Began is not { Type: StepType.Command, Actor: { } actor }) return null;
        var (kind, name) = ActorKey.Parse(actor);
        var release = new ReleasedCall { Id = step.CallId, Actor = actor, Slot = catalog.FindSlotOf(kind, name) ?? 0 };
        release.IsDoubtful = isDoubtful || step.IsDoubtful;
        if (endsRecord) (release.FirstId, release.IsUnheeded) = (step.FirstCallId, true);
        return release;
    }

    public override StepAttempt NewAttempt(ActorJob job, OpenStep step)
    {
        var sent = new Call(call) { Chain = { job.Key } };
        if (consistency is null)
        {
            (sent.CallId, sent.CallerSlot, sent.IsStep, sent.IsRetried) = (step.CallId, job.Slot, true, true);
            (sent.IsRepeated, sent.Version) = (step.IsDoubtful, job.Version);
            sent.Caller = new Caller { Source = job.Sequencer.Source, Term = job.Sequencer.Term.Value };
            if (step.HasFormerCall) sent.FirstCallId = step.FirstCallId;
        }

        return new Attempt(step.Number, $"the call of {kind.Name}.{Began.Name}", sent, consistency);
    }

    private static HistoryEntry BeginningOf(ActorKind kind, Call call, ReadConsistency? consistency)
    {
        var step = Steps.Of(StepKind.Command, call, kind.Find(call.Type, call.FullType)!.StoredName.Short);
        return new HistoryEntry(EntryKind.Began, At: 0)
        {
            Type = consistency is null ? StepType.Command : StepType.Query,
            Name = step.Method,
            Actor = step.Actor,
            Text = kind.IsWorkflow ? null : step.Arguments(),
            Arguments = new CallArguments(step.Hash, step.Values, step.Shape),
        };
    }

    private sealed class Attempt(int step, string name, Call call, ReadConsistency? consistency) : StepAttempt(step, name)
    {
        protected override async Task<StepOutcome> RunAsync(ActorJob job, CancellationToken stop)
        {
            var (answer, isDoubtful) = await new CallAttempts(job, stop.ThrowIfCancellationRequested)
                .SendAsync(call, key: null, consistency, stop).ConfigureAwait(true);
            return new StepOutcome(answer) { IsOfReceiver = true, IsDoubtful = isDoubtful };
        }
    }
}
