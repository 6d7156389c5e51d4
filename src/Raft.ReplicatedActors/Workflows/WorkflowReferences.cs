using Raft.Actors.Clients;
using Raft.ReplicatedActors.Workflows.Runs;

namespace Raft.ReplicatedActors.Workflows;

/// <summary>Gets references to workflows, starts them, and waits for their results.</summary>
public static class WorkflowReferences
{
    /// <summary>Returns a workflow. This sends nothing.</summary>
    /// <typeparam name="TWorkflow">Its class.</typeparam>
    /// <param name="actors">Sends the calls.</param>
    /// <param name="id">Any text of 1 to 255 characters, such as the number of an order.</param>
    /// <exception cref="ArgumentException">It is not such a text.</exception>
    public static IWorkflow<TWorkflow> GetWorkflow<TWorkflow>(this IActorClient actors, string id)
        where TWorkflow : Workflow => ActorName.ProblemOf(id) is { } problem
        ? throw ActorName.Invalid(problem, nameof(id))
        : new WorkflowHandle<TWorkflow>(id, actors, context: null);

    /// <summary>
    /// Returns a workflow for a handler. A start, a signal and a cancellation are messages: they leave with the handler's commit,
    /// and awaiting them does not wait for the workflow.
    /// </summary>
    /// <typeparam name="TWorkflow">Its class.</typeparam>
    /// <param name="context">The handler's context.</param>
    /// <param name="id">The workflow's id.</param>
    /// <exception cref="ActorRefusedException">The id is empty or too long.</exception>
    public static IWorkflow<TWorkflow> GetWorkflow<TWorkflow>(this ActorContext context, string id)
        where TWorkflow : Workflow => ActorName.ProblemOf(id) is { } problem
        ? throw new ActorRefusedException(problem)
        : new WorkflowHandle<TWorkflow>(id, client: null, context);

    /// <summary>
    /// Starts a workflow, and returns when that is committed. Repeating it changes nothing until the workflow has expired.
    /// </summary>
    /// <typeparam name="TInput">The type of its input.</typeparam>
    /// <typeparam name="TResult">The type of its result.</typeparam>
    /// <param name="workflow">A reference.</param>
    /// <param name="input">The input, which is stored as JSON of up to 256 KiB.</param>
    /// <param name="cancellationToken">Stops waiting, not the workflow.</param>
    /// <exception cref="ActorRefusedException">It was started with another input.</exception>
    /// <exception cref="RaftClientException">It may have started; repeat the call.</exception>
    public static Task StartAsync<TInput, TResult>(
        this IWorkflow<Workflow<TInput, TResult>> workflow, TInput input, CancellationToken cancellationToken = default) =>
        HandleOf(workflow).StartAsync(input, cancellationToken);

    /// <inheritdoc cref="StartAsync{TInput, TResult}" path="/*[not(@name='TResult')]"/>
    public static Task StartAsync<TInput>(
        this IWorkflow<Workflow<TInput>> workflow, TInput input, CancellationToken cancellationToken = default) =>
        HandleOf(workflow).StartAsync(input, cancellationToken);

    /// <summary>Waits until a workflow has ended, also while it is paused, and returns its result.</summary>
    /// <typeparam name="TInput">The type of its input.</typeparam>
    /// <typeparam name="TResult">The type of its result.</typeparam>
    /// <param name="workflow">A reference.</param>
    /// <param name="cancellationToken">Stops waiting, not the workflow.</param>
    /// <exception cref="ActorRefusedException">It is undone, was not started, or has expired.</exception>
    /// <exception cref="ActorFailedException">An operator has terminated it.</exception>
    /// <exception cref="ActorDefinitionException">A handler or a workflow is calling.</exception>
    public static async Task<TResult> GetResultAsync<TInput, TResult>(
        this IWorkflow<Workflow<TInput, TResult>> workflow, CancellationToken cancellationToken = default)
    {
        var handle = HandleOf(workflow);
        return handle.Read<TResult>(await handle.WaitAsync(cancellationToken).ConfigureAwait(false));
    }

    /// <summary>Waits until a workflow has ended, also while it is paused.</summary>
    /// <inheritdoc cref="GetResultAsync{TInput, TResult}" path="/*[not(self::summary or @name='TResult')]"/>
    public static Task GetResultAsync<TInput>(
        this IWorkflow<Workflow<TInput>> workflow, CancellationToken cancellationToken = default) =>
        HandleOf(workflow).WaitAsync(cancellationToken);

    /// <summary>
    /// Starts a workflow and waits for its result. In another workflow it becomes that one's child, which needs an unused id and
    /// is cancelled with its parent.
    /// </summary>
    /// <typeparam name="TInput">The type of its input.</typeparam>
    /// <typeparam name="TResult">The type of its result.</typeparam>
    /// <param name="workflow">A reference.</param>
    /// <param name="input">The input.</param>
    /// <param name="cancellationToken">Stops waiting, not the workflow.</param>
    /// <exception cref="ActorRefusedException">It is undone, or was started with another input.</exception>
    /// <exception cref="ActorFailedException">An operator has terminated it. A parent gets a refusal instead.</exception>
    /// <exception cref="ActorDefinitionException">A handler is calling.</exception>
    public static Task<TResult> RunAsync<TInput, TResult>(
        this IWorkflow<Workflow<TInput, TResult>> workflow, TInput input, CancellationToken cancellationToken = default) =>
        HandleOf(workflow).RunAsync<TInput, TResult>(input, cancellationToken);

    /// <inheritdoc cref="RunAsync{TInput, TResult}" path="/*[not(@name='TResult')]"/>
    public static Task RunAsync<TInput>(
        this IWorkflow<Workflow<TInput>> workflow, TInput input, CancellationToken cancellationToken = default) =>
        HandleOf(workflow).RunAsync<TInput, bool>(input, cancellationToken);

    private static IWorkflowHandle HandleOf(IWorkflow<Workflow> workflow) => workflow as IWorkflowHandle
        ?? throw new ArgumentException("This is no reference to a workflow: pass the result of GetWorkflow.", nameof(workflow));
}
