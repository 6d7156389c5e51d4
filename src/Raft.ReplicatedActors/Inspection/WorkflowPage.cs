using Raft.ReplicatedActors.Workflows;

namespace Raft.ReplicatedActors.Inspection;

/// <summary>Which workflows to list.</summary>
public sealed record WorkflowFilter
{
    /// <summary>The name of their class, or that class's <see cref="StoredNameAttribute"/>; null for all.</summary>
    public string? Kind { get; init; }

    /// <summary>The status; null for all.</summary>
    public WorkflowStatus? Status { get; init; }
}

/// <summary>A page of a list of workflows.</summary>
/// <param name="Workflows">The workflows, the one that was started last first.</param>
/// <param name="Next">Pass it as <c>after</c> to get the next page; null if this is the last one.</param>
public sealed record WorkflowPage(IReadOnlyList<ListedWorkflow> Workflows, string? Next);

/// <summary>A workflow in a list.</summary>
/// <param name="Kind">The name of its class, or that class's <see cref="StoredNameAttribute"/>.</param>
/// <param name="Id">Its id.</param>
/// <param name="Info">Its status.</param>
public sealed record ListedWorkflow(string Kind, string Id, WorkflowInfo Info);

/// <summary>The result of resuming many workflows.</summary>
/// <param name="Count">The number of those that have gone on. A step that fails again pauses its workflow later.</param>
/// <param name="StillPaused">The number of those that could not go on.</param>
/// <param name="Next">If the limit was reached, pass it as <c>after</c> to go on; null if no workflow is left.</param>
public sealed record ResumedWorkflows(int Count, int StillPaused, string? Next);
