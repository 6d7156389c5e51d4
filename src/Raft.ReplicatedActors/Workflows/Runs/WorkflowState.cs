using System.Text.Json.Serialization;
using Raft.ReplicatedActors.Collections;
using Raft.ReplicatedActors.Search;

namespace Raft.ReplicatedActors.Workflows.Runs;

/// <summary>The state of a workflow's actor. Journals contain it: members are added, never renamed.</summary>
internal sealed class WorkflowState
{
    public WorkflowStatus Status { get; set; }

    /// <inheritdoc cref="WorkflowInfo.Reason"/>
    public string? Reason { get; set; }

    /// <summary>Differs between all runs, also of one id. Keys and the ids of calls derive from it.</summary>
    public Guid Run { get; set; }

    public DateTimeOffset StartedAt { get; set; }

    public DateTimeOffset? EndedAt { get; set; }

    /// <summary>A hash of the first input, by which a repeated start is recognised.</summary>
    public long Input { get; set; }

    /// <summary>The key of its parent; null for none.</summary>
    public string? Parent { get; set; }

    /// <inheritdoc cref="StartWorkflow.Child"/>
    public string? Child { get; set; }

    /// <summary>The build that has paused it last.</summary>
    public long PausedBy { get; set; }

    /// <summary>Since when an attempt has found no place, as Unix time in milliseconds; 0 if none waits for one.</summary>
    public long HeldSince { get; set; }

    /// <summary>The result, as it is stored; null for none.</summary>
    public string? Result { get; set; }

    public StoredList<HistoryEntry> History { get; } = new();

    [Indexed, JsonIgnore]
    public (WorkflowStatus Status, DateTimeOffset StartedAt) ByStatus => (Status, StartedAt);

    public WorkflowInfo ToInfo() => new(Status, Reason, StartedAt, EndedAt);
}
