using System.ComponentModel;
using System.Text.Json;
using Raft.ReplicatedActors.Inspection;
using Raft.ReplicatedActors.Workflows;

namespace Raft.Actors.AspNetCore.Answers;

/// <summary>A page of workflows.</summary>
internal sealed record WorkflowsAnswer(
    IReadOnlyList<WorkflowAnswer> Workflows,
    [property: Description("The `after` of the next page; null on the last page.")] string? Next)
{
    public static WorkflowsAnswer Of(WorkflowPage page) =>
        new([.. page.Workflows.Select(one => WorkflowAnswer.Of(one.Kind, one.Id, one.Info))], page.Next);
}

/// <summary>The status of a workflow.</summary>
internal sealed record WorkflowAnswer(
    [property: Description("The stored name of its class.")] string Kind,
    string Id,
    [property: Description("`running`, `undoing`, `paused`, `done`, `undone` or `terminated`.")] string Status,
    [property: Description("Why it is not running or done, or for which child its cancellation waits; otherwise null.")]
    string? Reason,
    DateTimeOffset StartedAt,
    [property: Description("Null if it has not ended.")] DateTimeOffset? EndedAt)
{
    public const string Paused = "paused";

    /// <summary>The statuses by their names in the API.</summary>
    public static IReadOnlyDictionary<string, WorkflowStatus> Statuses { get; } =
        Enum.GetValues<WorkflowStatus>().ToDictionary(status => NameOf(status), StringComparer.Ordinal);

    public static WorkflowAnswer Of(string kind, string id, WorkflowInfo info) =>
        new(kind, id, NameOf(info.Status), info.Reason, info.StartedAt, info.EndedAt);

    public static string NameOf(Enum value) => JsonNamingPolicy.KebabCaseLower.ConvertName(value.ToString());
}

/// <summary>A workflow after an operator's order.</summary>
internal sealed record WorkflowOrderAnswer(
    WorkflowAnswer Workflow,
    [property: Description("If it is still paused: what that means, and the ways on; otherwise null.")] string? Advice)
{
    public const string StaysPaused = "The cancellation is recorded, but the workflow stays paused and has undone nothing since, "
        + "because what has failed may have taken effect. Resume it to try that again before it is undone, or force the "
        + "cancellation if you know that it had no effect.";

    public const string PausedAgain =
        "The workflow has paused again at once. Deploy a build with which it can go on, or terminate it.";
}

/// <summary>The result of resuming the paused workflows.</summary>
internal sealed record ResumedWorkflowsAnswer(
    [property: Description("The number of workflows that have gone on. A step that fails again pauses one later.")] int Count,
    [property: Description("The number of those that could not go on.")] int StillPaused,
    [property: Description("The `after` of the next request; null if no workflow is left.")] string? Next);

/// <summary>A workflow with its steps. Values are text even if they are JSON, since they are cut off.</summary>
internal sealed record WorkflowTimelineAnswer(
    WorkflowAnswer Workflow,
    [property: Description("The start of the present run's input, as JSON.")] string Input,
    [property: Description("The start of the result, as JSON; null for none.")] string? Result,
    [property: Description("The parent as kind/id; null for none.")] string? Parent,
    [property: Description("The version that its method sees.")] int Version,
    [property: Description("When `ContinueWith` has begun the present run; null if it never has.")] DateTimeOffset? ContinuedAt,
    [property: Description("Whether it was cancelled. A paused workflow heeds that when it goes on.")] bool Cancelled,
    [property: Description("The steps of the present run, the oldest first.")] IReadOnlyList<WorkflowStepAnswer> Steps,
    [property: Description("What has happened between them, the oldest first.")] IReadOnlyList<WorkflowEventAnswer> Events,
    [property: Description("The signals that its method has not received.")] IReadOnlyList<WorkflowEventAnswer> UnreadSignals)
{
    public static WorkflowTimelineAnswer Of(InspectedWorkflow workflow) => new(
        WorkflowAnswer.Of(workflow.Kind, workflow.Id, workflow.Info),
        workflow.Input,
        workflow.Result,
        workflow.Parent,
        workflow.Version,
        workflow.ContinuedAt,
        workflow.IsCancelled,
        [.. workflow.Steps.Select(WorkflowStepAnswer.Of)],
        [.. workflow.Events.Select(WorkflowEventAnswer.Of)],
        [.. workflow.UnreadSignals.Select(WorkflowEventAnswer.Of)]);
}

/// <summary>Something that the method of a workflow has awaited.</summary>
internal sealed record WorkflowStepAnswer(
    int Number,
    [property: Description("`function`, `call`, `delay`, `signal` or `child`.")] string Type,
    [property: Description("The name of the function, the method or the signal; otherwise null.")] string? Name,
    [property: Description("The actor that it calls, or the child, as kind/name; otherwise null.")] string? Actor,
    [property: Description("The item of a function, or the start of a call's arguments; otherwise null.")] string? Arguments,
    [property: Description("Whether it belongs to an undo action.")] bool Undo,
    [property: Description("`running`, `waiting`, `retrying`, `failed`, `done`, `timed-out`, `refused` or `dropped`.")]
    string Status,
    DateTimeOffset BeganAt,
    [property: Description("When its wait ends or its next attempt begins; null if no date is set.")] DateTimeOffset? Due,
    [property: Description("Null if it has not ended.")] DateTimeOffset? EndedAt,
    [property: Description("The number of attempts that have begun; 0 for a wait.")] int Attempts,
    [property: Description("Its failed attempts, the oldest first.")] IReadOnlyList<FailedAttemptsAnswer> Failures,
    [property: Description("The start of its result or its signal, as JSON; null for none.")] string? Result,
    [property: Description("Why it was refused; null if it was not.")] string? Refusal)
{
    public static WorkflowStepAnswer Of(WorkflowStep step) => new(
        step.Number,
        WorkflowAnswer.NameOf(step.Kind),
        step.Name,
        step.Actor,
        step.Arguments,
        step.IsUndo,
        WorkflowAnswer.NameOf(step.Status),
        step.BeganAt,
        step.Due,
        step.EndedAt,
        step.Attempts,
        [.. step.Failures.Select(failed => new FailedAttemptsAnswer(failed.Error, failed.Count, failed.LastAt))],
        step.Result,
        step.Refusal);
}

/// <summary>Attempts that have failed in a row with the same error.</summary>
internal sealed record FailedAttemptsAnswer(
    string Error, int Count, [property: Description("When the last one has failed.")] DateTimeOffset LastAt);

/// <summary>Something that has happened to a workflow between its steps.</summary>
internal sealed record WorkflowEventAnswer(
    [property: Description("`signalled`, `paused`, `resumed`, `cancelled` or `force-cancelled`.")] string Type,
    DateTimeOffset At,
    [property: Description("The number of steps that had begun by then.")] int AfterStep,
    [property: Description("The name of a signal; otherwise null.")] string? Name,
    [property: Description("The start of the signal as JSON, or the reason of a pause; otherwise null.")] string? Text)
{
    public static WorkflowEventAnswer Of(WorkflowEvent happened) =>
        new(WorkflowAnswer.NameOf(happened.Kind), happened.At, happened.AfterStep, happened.Name, happened.Text);
}
