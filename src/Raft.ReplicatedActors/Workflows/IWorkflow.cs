using Raft.Actors.Clients;
using Raft.Actors.Protocol;

namespace Raft.ReplicatedActors.Workflows;

/// <summary>
/// A reference to a workflow, from <c>GetWorkflow</c>. <see cref="WorkflowReferences"/> has the methods that start it and get
/// its result. Thread-safe.
/// </summary>
/// <typeparam name="TWorkflow">Its class.</typeparam>
public interface IWorkflow<out TWorkflow>
    where TWorkflow : Workflow
{
    /// <summary>The workflow's id.</summary>
    string Id { get; }

    /// <summary>Sends a signal, which stays with the workflow until its method receives one of exactly that class.</summary>
    /// <param name="signal">The signal, which is stored as JSON of up to 256 KiB.</param>
    /// <param name="key">Identifies the signal if the caller sends it again; null if it does not.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="ActorRefusedException">It was not started, has ended, or has too many unread signals.</exception>
    /// <exception cref="RaftClientException">The type says whether the workflow has the signal.</exception>
    Task SignalAsync(object signal, IdempotencyKey? key = null, CancellationToken cancellationToken = default);

    /// <summary>
    /// Cancels the workflow: its waits throw, it begins no further step, and it undoes its work. It is done nevertheless if its
    /// last step was under way. Cancelling again changes nothing.
    /// </summary>
    /// <param name="cancellationToken">Stops waiting for the commit.</param>
    /// <exception cref="ActorRefusedException">It was not started, or is done or terminated.</exception>
    Task CancelAsync(CancellationToken cancellationToken = default);

    /// <summary>Returns how far the workflow is; null if it was not started, or has expired.</summary>
    /// <param name="cancellationToken">Stops waiting.</param>
    Task<WorkflowInfo?> GetStatusAsync(CancellationToken cancellationToken = default);
}

/// <summary>How far a workflow is.</summary>
public enum WorkflowStatus
{
    /// <summary>Its method works or waits.</summary>
    Running,

    /// <summary>It was refused or cancelled, and has yet to finish its undo actions.</summary>
    Undoing,

    /// <summary>It can't go on until a deploy or an operator resumes it.</summary>
    Paused,

    /// <summary>Its method has returned.</summary>
    Done,

    /// <summary>It was refused or cancelled, and has run its undo actions.</summary>
    Undone,

    /// <summary>An operator has ended it without undoing anything.</summary>
    Terminated,
}

/// <summary>The status of a workflow.</summary>
/// <param name="Status">How far it is.</param>
/// <param name="Reason">Why it is not running or done, or for which child its cancellation waits; otherwise null.</param>
/// <param name="StartedAt">When it was started.</param>
/// <param name="EndedAt">When it has ended; null if it has not.</param>
public sealed record WorkflowInfo(WorkflowStatus Status, string? Reason, DateTimeOffset StartedAt, DateTimeOffset? EndedAt);
