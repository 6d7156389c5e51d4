using Raft.ReplicatedActors.Activations;
using Raft.ReplicatedActors.Activations.Workflows;

namespace Raft.ReplicatedActors.Workflows.Runs;

/// <summary>
/// A step for which the method of a workflow has asked. Its task ends with the entry that has its result, or with a refusal or a
/// cancellation. If the method is dropped, it never ends, so that no <c>catch</c> or <c>finally</c> runs.
/// </summary>
/// <param name="began">Its beginning, without the number and the dates.</param>
internal class StepRequest(HistoryEntry began) : TaskCompletionSource<HistoryEntry>
{
    public HistoryEntry Began { get; set; } = began;

    /// <summary>Returns the end of a wait from its beginning, as Unix time in milliseconds; null if it has none.</summary>
    public Func<long, long>? DueOf { get; init; }

    /// <summary>Whether it is a delay or the wait for a signal, which a cancellation ends.</summary>
    public bool IsWait => Began.Type is StepType.Delay or StepType.Signal;

    public void Cancel() =>
        SetException(new OperationCanceledException("The workflow is being undone, so it begins and awaits nothing more."));
}

/// <summary>A function or a call, which runs in attempts.</summary>
/// <param name="began">Its beginning, without the number and the dates.</param>
/// <param name="retry">When a failed attempt is followed by another.</param>
internal abstract class AttemptRequest(HistoryEntry began, RetryPolicy retry) : StepRequest(began)
{
    public RetryPolicy Retry => retry;

    /// <summary>Returns the next attempt, which has not begun.</summary>
    /// <param name="job">The command that will begin it.</param>
    /// <param name="step">The step as the history has it.</param>
    public abstract StepAttempt NewAttempt(ActorJob job, OpenStep step);
}
