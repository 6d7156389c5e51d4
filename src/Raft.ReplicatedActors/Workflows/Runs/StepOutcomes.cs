using Raft.ReplicatedActors.Activations;
using Raft.ReplicatedActors.Activations.Workflows;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Workflows.Runs;

/// <summary>Writes down how the attempts of a workflow have ended, and when each failed one is followed by another.</summary>
/// <param name="turn">The command.</param>
/// <param name="job">Its job.</param>
internal readonly struct StepOutcomes(WorkflowTurn turn, ActorJob job)
{
    /// <summary>An attempt may have ended its process, so the delays grow quickly, and then the workflow pauses.</summary>
    private static readonly TimeSpan[] AfterInterruptions =
        [TimeSpan.Zero, TimeSpan.FromSeconds(5), TimeSpan.FromSeconds(30), TimeSpan.FromMinutes(3)];

    public void Record()
    {
        var (steps, history) = (job.Steps!, turn.History);
        OpenStep[] lost = [.. history.Open.Where(
            step => step.IsRunning && !steps.UnderWay.Contains(step.Number) && steps.Ended.All(one => one.Step != step.Number))];
        foreach (var attempt in steps.Ended) Record(turn.History.Find(attempt.Step)!, attempt.Outcome!);
        foreach (var step in lost) Interrupt(step);
    }

    private void Record(OpenStep step, StepOutcome outcome)
    {
        var answer = outcome.Answer;
        var isRefused = answer is { HasRefused: true, Setback: Setback.None or Setback.HalfDone };
        var isFinal = answer.HasResult || isRefused;
        var endsRecord = isFinal && (answer.HasRecord || step.HasFormerCall);
        if (outcome.IsOfReceiver && CallStep.ReleaseOf(job.Catalog, step, outcome.IsDoubtful, endsRecord) is { } release)
            job.Steps!.Released.Add(release);
        var text = ErrorTexts.Shortened(answer.Thrown is { } thrown
            ? $"{StoredName.LocalOf(thrown.Type)}: {thrown.Message}"
            : answer.Refused + answer.Failed);
        var failed = new HistoryEntry(EntryKind.Failed, turn.Now, step.Number) { Text = text, IsAnswer = outcome.IsOfReceiver };
        var ended = new HistoryEntry(EntryKind.Ended, turn.Now, step.Number);
        if (answer.HasResult) turn.Add(ended with { Value = WorkflowValues.Store(answer) });
        else if (!isRefused) turn.Add(failed with { Due = outcome.IsHopeless ? null : NextAttempt(step) });
        else turn.Add(ended with { Kind = EntryKind.Refused, Text = text });

        // A recorded refusal would stop each replay at the same place, although its cause may be gone.
        if (isRefused && step.Began.IsUndo && turn.Method is { IsUndoRefused: true })
            turn.Replace(failed with { Text = $"It was refused, and the undo action does not catch that: {text}" });
    }

    private void Interrupt(OpenStep step)
    {
        var isSpent = step.Interruptions == AfterInterruptions.Length
            || (step.Began.Type == StepType.Function && NextAttempt(step) is null);
        turn.Add(new HistoryEntry(EntryKind.Interrupted, turn.Now, step.Number)
        {
            Due = isSpent ? null : turn.Now + (long)AfterInterruptions[step.Interruptions].TotalMilliseconds,
            Text = "Its leader has stopped, crashed or handed the workflow on, so it may have taken effect.",
        });
    }

    /// <summary>Only the method knows the policy. A paused workflow has none, so its step waits for the resumption.</summary>
    private long? NextAttempt(OpenStep step) =>
        turn.Method?.RequestOf(step.Number) is AttemptRequest { Retry: var retry } && step.Failures + 1 < retry.MaxAttempts
            ? turn.Now + (long)retry.DelayAfter(step.Failures + 1).TotalMilliseconds
            : null;
}
