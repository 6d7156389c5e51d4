using System.Diagnostics;
using Raft.Actors.Clients;
using Raft.Actors.Formatting;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Requests;

namespace Raft.ReplicatedActors.Clients.Stateless;

#pragma warning disable CA1001 // The source of the token has no timer, and an abandoned worker may use it at any time.

/// <summary>One call of a stateless worker, which the calling code creates. The lock of its pools guards what they set.</summary>
internal abstract class WorkerCall : RunningWorker
{
    /// <summary>The number of workers that can wait for each other in a row.</summary>
    public const int MaxDepth = 32;

    private volatile WorkerPhase _phase;

    protected WorkerCall(KeyPools pools, string name)
    {
        (Pools, Name, Node) = (pools, name, new(this));
        Handler = RunningHandler.Current is { IsEnded: false } handler ? handler : null;
        Depth = Current is WorkerCall { IsEnded: false } outer ? outer.Depth + 1 : 0;
    }

    public KeyPools Pools { get; }

    public string Name { get; }

    /// <summary>The handler of which it is a part; null for none.</summary>
    public IHandlerScope? Handler { get; }

    /// <summary>The number of workers that wait for it in a row.</summary>
    public int Depth { get; }

    /// <summary>Whether its caller keeps an actor or a worker busy, for which the objects of its pool may be waiting.</summary>
    public bool IsNested => Handler is not null || Depth > 0;

    /// <summary>Whether it stays in its caller's synchronization context. Otherwise it runs in the thread pool.</summary>
    public bool KeepsContext => Handler is not null || Pools.Host.Simulation is not null;

    public override bool IsEnded => _phase is WorkerPhase.Ended or WorkerPhase.Abandoned;

    public WorkerPhase Phase { get => _phase; set => _phase = value; }

    /// <summary>Its place among the waiting or the running calls.</summary>
    public LinkedListNode<WorkerCall> Node { get; }

    public KeyPool Pool { get; set; } = null!;

    /// <summary>Ends when it may run; null if it has not had to wait.</summary>
    public TaskCompletionSource? Turn { get; set; }

    /// <summary>Null until it runs, and until it has created an object if the pool had none.</summary>
    public WorkerInstance? Instance { get; set; }

    /// <summary>Whether it runs beyond the pool's limit, with an object that ends with it.</summary>
    public bool IsExtra { get; set; }

    /// <summary>Whether its object may hold what a failure or an undone transaction has left, so that it ends with it.</summary>
    public bool IsSpoiled { get; protected set; }

    /// <summary>Its unanswered calls of actors and workers.</summary>
    public int Waits { get; set; }

    /// <summary>How often its pools have found it running.</summary>
    public int Looks { get; set; }

    /// <summary>Tells the caller and the worker that the time is up.</summary>
    public abstract void TimeOut();

    protected override string Class => Pools.Kind.Name;

    public override void RequireCaller()
    {
        if (Phase == WorkerPhase.Abandoned)
            throw new OperationCanceledException($"{Class} has exceeded its time, so it can't call actors.");
        if (Phase == WorkerPhase.Ended)
            throw new InvalidOperationException(
                $"The stateless worker {Class} has returned, so work that it has left running can't use its Actors: await "
                + "that work, or leave it to a BackgroundService.");
        if (Handler is { IsEnded: true } ended)
            throw new InvalidOperationException(
                $"{ended.ActorClass.Name}.{ended.Signature} has ended, so its stateless worker {Class} can't call actors: await "
                + "the worker in it.");
    }

    protected override void OnWaitBegun()
    {
        if (Handler is { IsInTransaction: true }) IsSpoiled = true;
        Pools.CountWait(this, 1);
    }

    protected override void OnWaitEnded() => Pools.CountWait(this, -1);
}

internal enum WorkerPhase
{
    New,
    Waiting,
    Running,
    Ended,

    /// <summary>It has exceeded its time, and its pool goes on without its object.</summary>
    Abandoned,
}

/// <inheritdoc/>
/// <param name="pools">The pools of the worker's class.</param>
/// <param name="name">The worker's key.</param>
/// <param name="method">The method.</param>
/// <param name="message">Its message, which shares nothing mutable with the caller.</param>
internal sealed class WorkerCall<TResult>(KeyPools pools, string name, WorkerMethod<TResult> method, object message)
    : WorkerCall(pools, name)
{
    private readonly TaskCompletionSource<TResult> _answer = new();
    private readonly CancellationTokenSource? _cancellation = method.TakesToken ? new() : null;
    private bool _hasBegun;

    public WorkerMethod Method => method;

    public required WorkerCaller Caller { get; init; }

    private WorkerHost Host => Pools.Host;

    private WorkerKind Kind => Pools.Kind;

    private string Key => ActorKey.Of(Kind.Name, Name);

    /// <summary>Returns the call as filters see it.</summary>
    public ActorMessage Describe(object body) => new(Kind.Class, Name, body) { Method = method.Declared };

    /// <summary>Runs the call now, or when it is its turn.</summary>
    /// <param name="span">The caller's span; null if it is not traced.</param>
    /// <exception cref="OverloadedException">Too many calls wait.</exception>
    /// <exception cref="ActorRefusedException">Too many workers would wait in a row.</exception>
    public Task<TResult> Start(Activity? span)
    {
        if (Depth >= MaxDepth)
            throw Outcomes.CallRefused($"More than {MaxDepth} stateless workers would wait in a row, the last one for "
                + $"{Kind.Name}.{method.Declared.Name}: end the recursion.").ToException();

        // The user of a web request can't be looked up once its caller has stopped waiting.
        var request = RequestValues.Parse(RequestContext.Capture());
        Pools.Enter(this);
        _ = RunAsync(request, span);
        return _answer.Task;
    }

    public override void TimeOut()
    {
        var why = $"{Kind.Name} did not handle {method.Declared.Name} within {Readable.Duration(Host.TimeLimit)} "
            + "(HandlerTimeout).";
        Host.OnFailure(new TimeoutException(why), Key);
        Cancel();
        _answer.SetException(new ActorFailedException(why));
    }

    private async Task RunAsync(RequestValues? request, Activity? caller)
    {
        await (Turn?.Task ?? Task.CompletedTask).ConfigureAwait(
            KeepsContext ? ConfigureAwaitOptions.ContinueOnCapturedContext : ConfigureAwaitOptions.ForceYielding);
        Current = this;
        RequestContext.Exchange(request);
        var span = Host.Meter.BeginHandling(Kind, method, Name, caller);
        var (result, failure) = (default(TResult)!, default(Exception));
        try
        {
            using var scope = Host.Log.BeginScope(Host.Meter.LogScopeOf(Kind, method, Name));
            using var link = _cancellation is null ? null : Handler?.CancellationToken.Register(Cancel);
            if (Turn is not null) Handler?.CancellationToken.ThrowIfCancellationRequested();
            if (Instance is null) (Instance = Kind.Create(Host.Services)).Worker.Attach(Name, Host.Actors());
            var own = Host.Filters.IsEmpty
                ? await HandleAsync().ConfigureAwait(true)
                : await FilterAsync().ConfigureAwait(true);

            // The object's next call may change what this one has returned.
            result = WorkerMethod<TResult>.CopyResult(Host.Codec, own, Caller.Client);
        }
        catch (Exception e)
        {
            // The user's code may throw anything.
            failure = FailureOf(e);
            IsSpoiled |= _hasBegun;
        }

        Host.Meter.EndSpan(span, failure);
        if (!Pools.Leave(this)) return;
        if (failure is null) _answer.SetResult(result);
        else _answer.SetException(failure);
    }

    private ValueTask<TResult> HandleAsync()
    {
        _hasBegun = true;
        return method.RunAsync(Instance!.Worker, message, _cancellation?.Token);
    }

    private Task<TResult> FilterAsync() =>
        Host.Filters.IncomingAsync(Describe(message) with { Sender = Caller.Actor }, () => HandleAsync().AsTask());

    /// <summary>Returns what the caller of an actor would get. A call of the worker ends as if its caller had made it.</summary>
    private Exception FailureOf(Exception thrown)
    {
        if (thrown is ActorRefusedException or ActorFailedException or RaftClientException || method.Declares(thrown))
            return thrown;
        if (!IsEnded && Handler is not { IsEnded: true }) Host.OnFailure(thrown, Key);
        if (thrown is ActorDefinitionException) return new ActorFailedException(thrown.Message);
        var outcome = Outcomes.Failed(
            $"{Kind.Name} failed ({thrown.GetType().Name}). The log of the process that has called it has the exception.");
        outcome.Thrown = HandlerExceptions.Describe(thrown);
        return new ActorFailedException(outcome.Failed, thrown) { Outcome = outcome };
    }

    private void Cancel()
    {
        try
        {
            _cancellation?.Cancel();
        }
        catch (AggregateException e)
        {
            Host.OnFailure(e, Key);
        }
    }
}
