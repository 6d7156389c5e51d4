using Raft.ReplicatedActors.Workflows;

namespace Raft.ReplicatedActors.Inspection;

/// <summary>A workflow, as operators see it. Each value is JSON that is cut off after 500 characters.</summary>
/// <param name="Kind">The name of its class, or that class's <see cref="StoredNameAttribute"/>.</param>
/// <param name="Id">Its id.</param>
/// <param name="Info">Its status.</param>
/// <param name="Input">The input of its present run.</param>
public sealed record InspectedWorkflow(string Kind, string Id, WorkflowInfo Info, string Input)
{
    /// <summary>Its result; null if it has none.</summary>
    public string? Result { get; init; }

    /// <summary>Its parent as kind/id; null for none. Its children are among the <see cref="Steps"/>.</summary>
    public string? Parent { get; init; }

    /// <summary>The version that its method sees.</summary>
    public int Version { get; init; }

    /// <summary>When <c>ContinueWith</c> has begun the present run, dropping all earlier steps; null if it never has.</summary>
    public DateTimeOffset? ContinuedAt { get; init; }

    /// <summary>Whether it was cancelled. A paused workflow heeds that when it goes on.</summary>
    public bool IsCancelled { get; init; }

    /// <summary>Its steps, in the order in which they have begun.</summary>
    public IReadOnlyList<WorkflowStep> Steps { get; init; } = [];

    /// <summary>What else has happened to it, the oldest first.</summary>
    public IReadOnlyList<WorkflowEvent> Events { get; init; } = [];

    /// <summary>The signals among the <see cref="Events"/> that its method has not received.</summary>
    public IReadOnlyList<WorkflowEvent> UnreadSignals { get; init; } = [];
}

/// <summary>Something that the method of a workflow has awaited.</summary>
/// <param name="Number">Its number, from 1.</param>
/// <param name="Kind">What it is.</param>
/// <param name="Status">How far it is.</param>
/// <param name="BeganAt">When it has begun.</param>
public sealed record WorkflowStep(int Number, WorkflowStepKind Kind, WorkflowStepStatus Status, DateTimeOffset BeganAt)
{
    /// <summary>The name of the function, the method or the signal; null for a delay or a child.</summary>
    public string? Name { get; init; }

    /// <summary>The actor that it calls, or the child, as kind/name; otherwise null.</summary>
    public string? Actor { get; init; }

    /// <summary>The item of a function, or the start of a call's arguments; otherwise null.</summary>
    public string? Arguments { get; init; }

    /// <summary>Whether it belongs to an undo action.</summary>
    public bool IsUndo { get; init; }

    /// <summary>The number of attempts that have begun; 0 for a wait.</summary>
    public int Attempts { get; init; }

    /// <summary>Its attempts that have failed or were interrupted, the oldest first.</summary>
    public IReadOnlyList<FailedAttempts> Failures { get; init; } = [];

    /// <summary>When its wait ends or its next attempt begins, unless the workflow is paused; null if no date is set.</summary>
    public DateTimeOffset? Due { get; init; }

    /// <summary>When it has ended; null if it has not.</summary>
    public DateTimeOffset? EndedAt { get; init; }

    /// <summary>Its result, or the signal that it has received; null for none.</summary>
    public string? Result { get; init; }

    /// <summary>Why it was refused; null if it was not.</summary>
    public string? Refusal { get; init; }
}

/// <summary>Attempts of a step that have failed in a row with the same error.</summary>
/// <param name="Error">The type and the message of an exception, or a sentence.</param>
/// <param name="Count">Their number.</param>
/// <param name="LastAt">When the last one has failed.</param>
public sealed record FailedAttempts(string Error, int Count, DateTimeOffset LastAt);

/// <summary>Something that has happened to a workflow between its steps.</summary>
/// <param name="Kind">What has happened.</param>
/// <param name="At">When.</param>
/// <param name="AfterStep">The number of steps that had begun by then.</param>
public sealed record WorkflowEvent(WorkflowEventKind Kind, DateTimeOffset At, int AfterStep)
{
    /// <summary>The name of a signal; otherwise null.</summary>
    public string? Name { get; init; }

    /// <summary>The signal, or the reason of a pause; otherwise null.</summary>
    public string? Text { get; init; }
}

/// <summary>What a step of a workflow is.</summary>
public enum WorkflowStepKind
{
    /// <summary>A function that was passed to <c>Step</c>.</summary>
    Function,

    /// <summary>A call of an actor or of another workflow.</summary>
    Call,

    /// <summary>The wait for a date.</summary>
    Delay,

    /// <summary>The wait for a signal.</summary>
    Signal,

    /// <summary>The wait for the end of a child.</summary>
    Child,
}

/// <summary>How far a step of a workflow is.</summary>
public enum WorkflowStepStatus
{
    /// <summary>An attempt is under way.</summary>
    Running,

    /// <summary>It waits for its date, its signal or its child.</summary>
    Waiting,

    /// <summary>An attempt has failed, and another one follows.</summary>
    Retrying,

    /// <summary>Its last attempt has failed, which pauses the workflow. It may have taken effect.</summary>
    Failed,

    /// <summary>It has ended with its result, its signal or its date.</summary>
    Done,

    /// <summary>Its signal has not come in time.</summary>
    TimedOut,

    /// <summary>It was refused, or its child was undone or terminated.</summary>
    Refused,

    /// <summary>The workflow has stopped waiting for it. A function or a call may have taken effect.</summary>
    Dropped,
}

/// <summary>What has happened to a workflow between its steps.</summary>
public enum WorkflowEventKind
{
    /// <summary>A signal has arrived.</summary>
    Signalled,

    /// <summary>It has paused.</summary>
    Paused,

    /// <summary>An operator or another build has resumed it.</summary>
    Resumed,

    /// <summary>A caller, its parent or an operator has cancelled it.</summary>
    Cancelled,

    /// <summary>An operator has cancelled it, and has taken what had failed as not done.</summary>
    ForceCancelled,
}
