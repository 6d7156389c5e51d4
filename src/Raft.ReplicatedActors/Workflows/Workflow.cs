using System.Globalization;
using Raft.ReplicatedActors.Typed;
using Raft.ReplicatedActors.Workflows.Runs;

namespace Raft.ReplicatedActors.Workflows;

/// <summary>
/// A process that finishes or undoes itself: one <c>async</c> method, which may run for months. Derive from
/// <see cref="Workflow{TInput, TResult}"/> or <see cref="Workflow{TInput}"/>.
/// </summary>
/// <remarks>
/// The method is replayed from its history after a failover or a long wait, so it must do the same each time. It may await only
/// actors and the members of this class. All else, such as HTTP or a clock, belongs in a <c>Step</c>. A refusal or a
/// cancellation that ends the method runs its <see cref="Undo"/> actions; any other exception pauses the workflow.
/// </remarks>
[RunsIn(typeof(WorkflowActor))]
public abstract class Workflow
{
    private WorkflowRun? _run;

    /// <summary>The id with which the workflow was started.</summary>
    protected string Id => Own.Id;

    /// <summary>The date of the last thing that has happened to the workflow. A replay sees the same.</summary>
    protected DateTimeOffset UtcNow => Entered.UtcNow;

    /// <summary>
    /// The version of the group when this run began. Branch on it to change the method while earlier runs are under way.
    /// </summary>
    protected int Version => Own.Version;

    /// <summary>Makes the calls of <see cref="Get{TActor}(string)"/>, and those of actors without an interface.</summary>
    protected IActorClient Actors => Entered.Calls;

    private WorkflowRun Own => _run ?? throw new InvalidOperationException(
        $"{GetType().Name} can use the members of a workflow only in Run: test it with Simulate.Actors.");

    private protected WorkflowRun Entered => Own.Entered();

    /// <summary>Returns a new id, which is not secret. A replay gets the same, also in a build that draws further ones.</summary>
    /// <param name="name">Tells it from the other ids. A run can use it once; in a loop, add the id of the item.</param>
    protected Guid NewGuid(string name) => Entered.NewGuid(name);

    /// <summary>
    /// Returns an actor. Each command takes effect once, and a failed one is retried by the <see cref="RetryPolicy"/> of the
    /// actor's class. A refusal is thrown.
    /// </summary>
    /// <typeparam name="TActor">The interface of the actor.</typeparam>
    /// <param name="key">The actor's key.</param>
    /// <exception cref="ActorRefusedException">It is not a key of such an actor.</exception>
    protected TActor Get<TActor>(string key)
        where TActor : IActor => ActorReferences.Refusing<TActor>(key, new CallOptions { Client = Actors });

    /// <inheritdoc cref="Get{TActor}(string)" path="/*[not(self::exception)]"/>
    protected TActor Get<TActor>(Guid key)
        where TActor : IActor<Guid> => Get<TActor>(key.ToString());

    /// <inheritdoc cref="Get{TActor}(Guid)"/>
    protected TActor Get<TActor>(long key)
        where TActor : IActor<long> => Get<TActor>(key.ToString(CultureInfo.InvariantCulture));

    /// <summary>Returns an actor with a compound key, whose calls behave as for <see cref="Get{TActor}(string)"/>.</summary>
    /// <typeparam name="TActor">The interface of the actor.</typeparam>
    /// <param name="id">The first part of its key.</param>
    /// <param name="text">The second part.</param>
    protected TActor Get<TActor>(Guid id, string text)
        where TActor : IActor<(Guid, string)> => Get<TActor>(CompoundKeys.NameOf(id, text));

    /// <inheritdoc cref="Get{TActor}(Guid, string)"/>
    protected TActor Get<TActor>(long id, string text)
        where TActor : IActor<(long, string)> => Get<TActor>(CompoundKeys.NameOf(id, text));

    /// <summary>Returns another workflow. <c>RunAsync</c> runs it as a child, which is cancelled with this one.</summary>
    /// <typeparam name="TWorkflow">Its class.</typeparam>
    /// <param name="id">Its id.</param>
    /// <exception cref="ActorRefusedException">The id is empty or too long.</exception>
    protected IWorkflow<TWorkflow> GetWorkflow<TWorkflow>(string id)
        where TWorkflow : Workflow => ActorName.ProblemOf(id) is { } problem
        ? throw new ActorRefusedException(problem)
        : Actors.GetWorkflow<TWorkflow>(id);

    /// <summary>
    /// Does something outside the actors, at least once, and records the result. A replay gets that without calling the function.
    /// </summary>
    /// <typeparam name="T">The type of the result, which is stored as JSON of up to 500 KiB.</typeparam>
    /// <param name="name">Identifies the step in the history, with 1 to 200 characters. A run can use it once.</param>
    /// <param name="function">
    /// Gets a key that is the same in each attempt, by which the provider can recognise a repetition, and a token. It throws
    /// <see cref="ActorRefusedException"/> if the provider has certainly not done it. After any other exception it is retried. It
    /// can't use the workflow's members, except for its id.
    /// </param>
    /// <param name="retry">When it is retried; the workflow pauses after the last attempt. By default, for about an hour.</param>
    /// <param name="timeout">How long an attempt may take, up to a day. By default <c>HandlerTimeout</c>.</param>
    /// <exception cref="ActorRefusedException">The function has thrown it.</exception>
    /// <exception cref="OperationCanceledException">The workflow was cancelled before the step began.</exception>
    protected Task<T> Step<T>(
        string name, Func<string, CancellationToken, Task<T>> function, RetryPolicy? retry = null, TimeSpan? timeout = null) =>
        FunctionStep.RunAsync(Entered, new StepName(name, Item: null), function, retry, timeout);

    /// <summary>Does something outside the actors that has no result.</summary>
    /// <inheritdoc cref="Step{T}(string, Func{string, CancellationToken, Task{T}}, RetryPolicy, TimeSpan?)"
    ///     path="/*[not(self::summary or self::typeparam)]"/>
    protected Task Step(
        string name, Func<string, CancellationToken, Task> function, RetryPolicy? retry = null, TimeSpan? timeout = null) =>
        FunctionStep.RunAsync(Entered, new StepName(name, Item: null), function, retry, timeout);

    /// <summary>Runs one of several steps with the same name, as in a loop.</summary>
    /// <typeparam name="T">The type of the result, which is stored as JSON of up to 500 KiB.</typeparam>
    /// <param name="name">What the steps have in common. Limits, spans and fakes go by it.</param>
    /// <param name="item">
    /// Tells this step from the others, with 1 to 200 characters. Use the id of what it acts on, and not a position in a list,
    /// which a deploy may reorder.
    /// </param>
    /// <param name="function">As for a single step.</param>
    /// <param name="retry">When it is retried; the workflow pauses after the last attempt. By default, for about an hour.</param>
    /// <param name="timeout">How long an attempt may take, up to a day. By default <c>HandlerTimeout</c>.</param>
    /// <exception cref="ActorRefusedException">The function has thrown it.</exception>
    /// <exception cref="OperationCanceledException">The workflow was cancelled before the step began.</exception>
    protected Task<T> Step<T>(
        string name, string item, Func<string, CancellationToken, Task<T>> function, RetryPolicy? retry = null,
        TimeSpan? timeout = null) => FunctionStep.RunAsync(Entered, new StepName(name, item ?? ""), function, retry, timeout);

    /// <summary>Runs one of several steps with the same name and without a result.</summary>
    /// <inheritdoc cref="Step{T}(string, string, Func{string, CancellationToken, Task{T}}, RetryPolicy, TimeSpan?)"
    ///     path="/*[not(self::summary or self::typeparam)]"/>
    protected Task Step(
        string name, string item, Func<string, CancellationToken, Task> function, RetryPolicy? retry = null,
        TimeSpan? timeout = null) => FunctionStep.RunAsync(Entered, new StepName(name, item ?? ""), function, retry, timeout);

    /// <summary>
    /// Notes how to undo what has just been done. If the method ends with a refusal or a cancellation, these actions run in
    /// reverse order, after all steps and calls have ended. They can't be cancelled.
    /// </summary>
    /// <param name="action">Calls actors or runs steps, as the method does.</param>
    protected void Undo(Func<Task> action) => Entered.AddUndo(action);

    /// <summary>Waits for some time, without using memory or a processor.</summary>
    /// <param name="time">The time; not negative.</param>
    /// <exception cref="OperationCanceledException">The workflow is cancelled.</exception>
    protected Task Delay(TimeSpan time) => Waits.DelayAsync(Entered, time);

    /// <summary>Waits until a date, which may have passed.</summary>
    /// <param name="date">The date, by the leader's clock.</param>
    /// <exception cref="OperationCanceledException">The workflow is cancelled.</exception>
    protected Task DelayUntil(DateTimeOffset date) => Waits.DelayAsync(Entered, date);

    /// <summary>Takes the oldest unread signal of exactly this class, and waits for one if there is none.</summary>
    /// <typeparam name="TSignal">The class of the signal.</typeparam>
    /// <exception cref="OperationCanceledException">The workflow is cancelled.</exception>
    protected Task<TSignal> Receive<TSignal>()
        where TSignal : notnull => Waits.ReceiveAsync<TSignal>(Entered, timeout: null)!;

    /// <summary>Takes the oldest unread signal of exactly this class; null if none comes in time.</summary>
    /// <typeparam name="TSignal">The class of the signal.</typeparam>
    /// <param name="timeout">How long to wait; not negative.</param>
    /// <exception cref="OperationCanceledException">The workflow is cancelled.</exception>
    protected Task<TSignal?> Receive<TSignal>(TimeSpan timeout)
        where TSignal : class => Waits.ReceiveAsync<TSignal>(Entered, timeout);

    /// <summary>Runs the method, and returns its result as it is stored.</summary>
    internal Task<string?> RunAsync(WorkflowRun run, string input)
    {
        _run = run;
        return RunAsync(input);
    }

    private protected abstract Task<string?> RunAsync(string input);
}

/// <summary>A workflow with a result.</summary>
/// <example>
/// <code>
/// public sealed class Checkout(IPayments payments) : Workflow&lt;Order, Receipt&gt;
/// {
///     protected override async Task&lt;Receipt&gt; Run(Order order)
///     {
///         // …
///         var charge = await Step("charge", (key, token) =&gt; payments.ChargeAsync(order.Total, key, token));
///         Undo(() =&gt; Step("refund", (key, token) =&gt; payments.RefundAsync(charge, key, token)));
///         return await Get&lt;IShipment&gt;(Id).Ship(charge);
///     }
/// }
/// </code>
/// </example>
/// <typeparam name="TInput">What it is started with.</typeparam>
/// <typeparam name="TResult">The type of its result, which is stored as JSON of up to 256 KiB.</typeparam>
public abstract class Workflow<TInput, TResult> : Workflow
{
    /// <summary>The process.</summary>
    /// <param name="input">What the workflow was started with.</param>
    protected abstract Task<TResult> Run(TInput input);

    /// <summary>
    /// Begins the method anew, without its history and its undo actions, so that a workflow can loop for ever. Unread signals
    /// stay. The task never ends.
    /// </summary>
    /// <param name="input">The input of the next run.</param>
    /// <exception cref="OperationCanceledException">The workflow is cancelled.</exception>
    protected Task<TResult> ContinueWith(TInput input) => Entered.ContinueAsync<TInput, TResult>(input);

    private protected sealed override async Task<string?> RunAsync(string input)
    {
        var run = Entered;
        var result = await Run(await run.ReadAsync<TInput>(input, "its input").ConfigureAwait(true)).ConfigureAwait(true);
        return run.Entered().Values.Write(result, "The result");
    }
}

/// <summary>A workflow without a result.</summary>
/// <typeparam name="TInput">What it is started with.</typeparam>
public abstract class Workflow<TInput> : Workflow
{
    /// <inheritdoc cref="Workflow{TInput, TResult}.Run"/>
    protected abstract Task Run(TInput input);

    /// <inheritdoc cref="Workflow{TInput, TResult}.ContinueWith"/>
    protected Task ContinueWith(TInput input) => Entered.ContinueAsync<TInput, bool>(input);

    private protected sealed override async Task<string?> RunAsync(string input)
    {
        await Run(await Entered.ReadAsync<TInput>(input, "its input").ConfigureAwait(true)).ConfigureAwait(true);
        return null;
    }
}
