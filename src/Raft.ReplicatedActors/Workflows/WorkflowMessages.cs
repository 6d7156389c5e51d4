using System.Text.Json.Serialization;
using Raft.ReplicatedActors.Activations.Workflows;
using Raft.ReplicatedActors.Workflows.Runs;

namespace Raft.ReplicatedActors.Workflows;

/// <summary>The start of a workflow, as a filter sees it.</summary>
/// <param name="Stored">The input, as it is stored.</param>
[StoredName("Start")]
public sealed record StartWorkflow(string Stored) : ICommand
{
    /// <summary>The input.</summary>
    [JsonIgnore]
    public string Json => WorkflowValues.JsonOf(Stored);

    /// <summary>For a child: the name under which its parent waits for its end; otherwise null.</summary>
    public string? Child { get; init; }
}

/// <summary>A signal to a workflow, as a filter sees it.</summary>
/// <param name="Name">The name of its class.</param>
/// <param name="Stored">The signal, as it is stored.</param>
[StoredName("Signal")]
public sealed record SignalWorkflow(string Name, string Stored) : ICommand
{
    /// <summary>The signal.</summary>
    [JsonIgnore]
    public string Json => WorkflowValues.JsonOf(Stored);
}

/// <summary>The cancellation of a workflow, as a filter sees it.</summary>
[StoredName("Cancel")]
public sealed record CancelWorkflow : ICommand;

/// <summary>The question for the status or the result of a workflow, as a filter sees it.</summary>
/// <param name="WithResult">Whether the caller gets the result too.</param>
[StoredName("Read")]
public sealed record ReadWorkflow(bool WithResult) : IQuery<WorkflowReading>;

/// <summary>The answer to <see cref="ReadWorkflow"/>.</summary>
/// <param name="Info">Null if there is no such workflow.</param>
/// <param name="Result">The result as it is stored; null if there is none, or it was not asked for.</param>
[System.ComponentModel.EditorBrowsable(System.ComponentModel.EditorBrowsableState.Never)]
public sealed record WorkflowReading(WorkflowInfo? Info, string? Result);

/// <summary>The event for those who wait for a workflow.</summary>
/// <param name="Reading">How it has ended; null if that is too large to be stored twice.</param>
[StoredName("WorkflowEnded")]
internal sealed record WorkflowEnded(WorkflowReading? Reading);

/// <summary>Lets a workflow go on: attempts have ended, a date has come, or the leader is new.</summary>
[StoredName(RunningSteps.Wake)]
internal sealed record WakeWorkflow : ICommand, IUnfiltered;

[StoredName("Expire"), FreesSpace]
internal sealed record ExpireWorkflow : ICommand, IUnfiltered;

/// <summary>A child has ended.</summary>
/// <param name="Name">Its <see cref="StartWorkflow.Child"/>.</param>
/// <param name="Result">Its result, as it is stored; null if it has none.</param>
/// <param name="Refusal">Why it is not done; null if it is.</param>
[StoredName("ChildEnded")]
internal sealed record ChildEnded(string Name, string? Result, string? Refusal) : ICommand, IUnfiltered;

/// <summary>The parent of a workflow is being undone.</summary>
/// <param name="Name">The <see cref="StartWorkflow.Child"/> that it means.</param>
[StoredName("CancelChild")]
internal sealed record CancelChild(string Name) : ICommand, IUnfiltered;

/// <summary>An operator's order. Its result is the status afterwards.</summary>
/// <param name="Kind">What it orders.</param>
[StoredName("Order"), FreesSpace]
internal sealed record OrderWorkflow(WorkflowOrder Kind) : ICommand<WorkflowInfo>, IUnfiltered;

internal enum WorkflowOrder
{
    Resume,
    Cancel,

    /// <summary>Cancels a paused workflow, and takes what has failed as not done.</summary>
    ForceCancel,
    Terminate,
}

/// <summary>An operator's question for a part of the history.</summary>
/// <param name="First">The position of the first entry.</param>
[StoredName("History")]
internal sealed record ReadHistory(int First) : IQuery<HistoryPage>, IUnfiltered;

/// <summary>The answer to <see cref="ReadHistory"/>.</summary>
/// <param name="Info">Null if there is no such workflow.</param>
/// <param name="Run">Changes when the history begins anew.</param>
/// <param name="Parent">The key of the parent; null for none.</param>
/// <param name="Result">The start of the result, as JSON; null for none.</param>
/// <param name="Count">The number of all entries.</param>
/// <param name="Entries">Some of them. Each has the start of its value as JSON, in place of the stored form.</param>
internal sealed record HistoryPage(
    WorkflowInfo? Info, Guid Run, string? Parent, string? Result, int Count, HistoryEntry[] Entries);
