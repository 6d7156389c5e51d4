using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Activations.Cycles;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Activations.Records;
using Raft.ReplicatedActors.Broadcasts;
using Raft.ReplicatedActors.Clients;
using Raft.ReplicatedActors.Clients.Searching;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Search;
using Raft.ReplicatedActors.Typed;

namespace Raft.ReplicatedActors.Activations.Calls;

/// <summary>The calls of one asynchronous handler to other actors. Thread-safe.</summary>
/// <param name="job">The handler's job.</param>
internal sealed class HandlerCalls(HandlerJob job) : IActorClient, IActorCalls, IStateSource, IHandlerSearches, IHasCatalog
{
    /// <summary>The number of actors that can wait for each other in a row.</summary>
    public const int MaxChain = 32;

    private readonly Lock _lock = new();
    private CallAttempts? _attempts;
    private RecordedCalls? _recorded;
    private MessageOrder? _order;
    private bool _hasReturned;
    private int _queries;
    private Call? _lastQuery;

    /// <summary>The keys of the actors whose answer it waits for, once for each call that holds up an actor.</summary>
    private List<string>? _awaiting;

    public ActorCatalog Catalog => job.Catalog;

    /// <summary>Whether a query that holds up no actor is unanswered. <see cref="Awaiting"/> has the other calls.</summary>
    public bool AwaitsQuery => Volatile.Read(ref _queries) > 0;

    /// <summary>The newest such query; null once it is answered.</summary>
    public Call? LastQuery => Volatile.Read(ref _lastQuery);

    /// <inheritdoc cref="CallAttempts.Obstacle"/>
    public string? Obstacle => _attempts?.Obstacle;

    /// <summary>Null if the calls are no steps: in a query, a transaction, or an activation, which other runs may lack.</summary>
    public RecordedCalls? Recorded => job is ActorJob { Record: { } record, Transaction: null, IsActivating: false } sender
        ? _recorded ?? LazyInitializer.EnsureInitialized(ref _recorded, () => new RecordedCalls(sender, record, Attempts))
        : null;

    /// <summary>A <c>Once</c> stores its own value, and its function does not run again.</summary>
    private RecordedCalls? RecordedReads => job.IsEnded || OnceScope.Of(job) is not null ? null : Recorded;

    /// <summary>Only for the handler of a command.</summary>
    private CallAttempts Attempts =>
        _attempts ?? LazyInitializer.EnsureInitialized(ref _attempts, () => new CallAttempts((ActorJob)job, RequireOpen));

    private bool MissesCommands => job is ActorJob { Record.Missing: > 0, Transaction: null, Recorded.Count: > 0 };

    private IActorClient Outside => Elsewhere() as IActorClient
        ?? throw new ActorDefinitionException("A simulated handler can't list or watch actors.");

    public Task<TResult> AskAsync<TActor, TResult>(
        string name, ICommand<TResult> command, IdempotencyKey? key, CancellationToken cancellationToken)
        where TActor : ReplicatedActor =>
        AwaitAsync<TActor, TResult>(name, command, key, consistency: null, cancellationToken);

    public Task TellAsync<TActor>(string name, ICommand command, IdempotencyKey? key, CancellationToken cancellationToken)
        where TActor : ReplicatedActor => AwaitAsync<TActor, NoResult>(name, command, key, consistency: null, cancellationToken);

    public Task<TAnswer> QueryAsync<TActor, TAnswer>(
        string name, IQuery<TAnswer> query, ReadConsistency consistency, CancellationToken cancellationToken)
        where TActor : ReplicatedActor =>
        AwaitAsync<TActor, TAnswer>(name, query, key: null, consistency, cancellationToken);

    public Task<ActorReading<TAnswer>> ReadAsync<TActor, TAnswer>(
        string name, IQuery<TAnswer> query, CancellationToken cancellationToken)
        where TActor : ReplicatedActor => Outside.ReadAsync<TActor, TAnswer>(name, query, cancellationToken);

    public IAsyncEnumerable<ActorEvent<TEvent>> WatchAsync<TActor, TEvent>(
        string name, EventPosition? after, CancellationToken cancellationToken)
        where TActor : ReplicatedActor => Outside.WatchAsync<TActor, TEvent>(name, after, Or(cancellationToken));

    public Task<EventPosition> GetPositionAsync<TActor>(string name, EventPosition? after, CancellationToken cancellationToken)
        where TActor : ReplicatedActor => Outside.GetPositionAsync<TActor>(name, after, cancellationToken);

    public IAsyncEnumerable<string> ListAsync<TActor>(string prefix, string after, CancellationToken cancellationToken)
        where TActor : ReplicatedActor
    {
        var (outside, stop) = (Outside, Or(cancellationToken));
        return RecordedReads is { } recorded
            ? recorded.ListAsync(Catalog.KindOf(Callee<TActor>.Type).Name, prefix, after, List)
            : List(after);

        IAsyncEnumerable<string> List(string last) => outside.ListAsync<TActor>(prefix, last, stop);
    }

    public ValueTask<IKindStates> StatesOfAsync(Type actor, Type state, CancellationToken cancellationToken) =>
        Elsewhere().StatesOfAsync(actor, state, cancellationToken);

    public async Task<CoveredPages> SearchAsync(SearchStates question, Func<Task<CoveredPages>> ask)
    {
        job.SharedRead?.End();
        var endPause = job.Host.Runner.BeginPause();
        try
        {
            return await (RecordedReads?.SearchAsync(question, ask) ?? ask()).ConfigureAwait(false);
        }
        finally
        {
            endPause();
        }
    }

    public IBroadcast<TMessage> GetBroadcast<TMessage>(string name)
        where TMessage : notnull => new Broadcast<TMessage>(this, port: null, name, isInjected: false);

    public Task RaiseVersionAsync(CancellationToken cancellationToken) =>
        throw new ActorDefinitionException("A handler can't raise the version: do that from outside the actors.");

    public Task<ReadOnlyMemory<byte>> CallAsync(
        Call call, IdempotencyKey? key, ReadConsistency? consistency, CancellationToken cancellationToken) =>
        CallAsync(call, key, consistency, keepsOrder: consistency is null, cancellationToken);

    public bool JoinsReading(ActorKind kind, string name)
    {
        if (job.Joined is not { } transaction) return false;
        transaction.AcceptReading(job, kind, name);
        return true;
    }

    public void ContinueReading(Call query)
    {
        if (job.Call.ReadActors.Count == 0) return;
        var key = ActorKey.Of(query.Kind, query.Name);
        if (job.Call.ReadActors.Contains(key))
            throw new ActorDefinitionException(
                $"{job.Call.Kind}.{job.Signature} asks {key} within a ReadAsync of that actor, and could see events after the "
                + "position that ReadAsync returns: have the first query pass on what is needed of its state.");
        query.ReadActors.Add(job.Call.ReadActors);
    }

    /// <summary>Returns the keys of the actors that must answer before the handler can go on.</summary>
    public IReadOnlyList<string> Awaiting()
    {
        lock (_lock) return [.. _awaiting?.Distinct() ?? []];
    }

    /// <summary>The handler and its filters have returned.</summary>
    public async ValueTask SendRemainingAsync()
    {
        if (MissesCommands) await SendRecordedAheadAsync().ConfigureAwait(true);

        // A task that the handler has left behind may be creating the order now, so this needs a full fence.
        Interlocked.Exchange(ref _hasReturned, true);
        if (Volatile.Read(ref _order) is { } order) await order.RequireAnswersAsync().ConfigureAwait(true);
    }

    /// <summary>
    /// Which one-way calls were sent ahead can depend on the order of parallel branches. Those that an earlier run has sent must
    /// neither leave with the commit again, nor hold up a new command.
    /// </summary>
    private Task SendRecordedAheadAsync() => OrderOf((ActorJob)job).SendAheadAsync(Recorded!.WasSent);

    private async Task<ReadOnlyMemory<byte>> CallAsync(
        Call call, IdempotencyKey? key, ReadConsistency? consistency, bool keepsOrder, CancellationToken cancellationToken)
    {
        var isCommand = consistency is null;
        Accept(call, isCommand);
        var holdsUp = job is ActorJob && (isCommand || job.Joined is not null);
        var awaited = holdsUp ? ActorKey.Of(call.Kind, call.Name) : null;
        Note(awaited, isBegun: true);
        if (!holdsUp) NoteQuery(call, isBegun: true);
        try
        {
            if (keepsOrder && MissesCommands) await SendRecordedAheadAsync().ConfigureAwait(true);
            if (keepsOrder && job is ActorJob sender && MessageOrder.IsNeeded(sender, awaited!))
                await OrderOf(sender).WaitAsync(awaited!).ConfigureAwait(true);
            return job.Joined is { } transaction
                ? await transaction.CallAsync((ActorJob)job, call, key, isCommand, cancellationToken).ConfigureAwait(true)
                : await SendOutsideAsync(call, key, consistency, cancellationToken).ConfigureAwait(true);
        }
        catch (Exception e) when (job.IsEnded && !cancellationToken.IsCancellationRequested)
        {
            job.ReportLate($"Its call of {call.Type} has failed, and nobody waits for it: {e.Message}");
            throw;
        }
        finally
        {
            Note(awaited, isBegun: false);
            if (!holdsUp) NoteQuery(call, isBegun: false);
        }
    }

    private MessageOrder OrderOf(ActorJob sender) => LazyInitializer.EnsureInitialized(ref _order, () => new MessageOrder(
        sender,
        message => CallAsync(message, key: null, consistency: null, keepsOrder: false, CancellationToken.None),
        async time =>
        {
            Attempts.Obstacle = "Its call waited for earlier messages to the same actor.";
            await job.PauseAsync(time, job.CancellationToken).ConfigureAwait(true);
            RequireOpen();
        },
        RequireRunning));

    private void Note(string? awaited, bool isBegun)
    {
        if (awaited is null) return;
        lock (_lock)
        {
            if (isBegun) (_awaiting ??= []).Add(awaited);
            else _awaiting!.Remove(awaited);
        }
    }

    private void NoteQuery(Call query, bool isBegun)
    {
        Interlocked.Add(ref _queries, isBegun ? 1 : -1);
        if (isBegun) Volatile.Write(ref _lastQuery, query);
        else Interlocked.CompareExchange(ref _lastQuery, null, query);
    }

    private async Task<ReadOnlyMemory<byte>> SendOutsideAsync(
        Call call, IdempotencyKey? key, ReadConsistency? consistency, CancellationToken cancellationToken)
    {
        using var linked = cancellationToken.CanBeCanceled
            ? CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, job.CancellationToken)
            : null;
        var stop = linked?.Token ?? job.CancellationToken;
        RequireOpen();
        var answer = job.SharedRead is { } shared ? shared.AskAsync(job, call, consistency!.Value, stop)
            : job is not ActorJob ? job.Host.Calls().SendAsync(call, key, consistency, stop)
            : Recorded is not { } recorded ? AskAsync(call, consistency, stop)
            : consistency is null ? recorded.SendAsync(call, key, stop)
            : recorded.AskAsync(call, () => AskAsync(call, consistency, stop));
        return Outcomes.ResultOf(await answer.ConfigureAwait(true));
    }

    private async Task<Outcome> AskAsync(Call query, ReadConsistency? consistency, CancellationToken stop) =>
        (await Attempts.SendAsync(query, key: null, consistency, stop).ConfigureAwait(true)).Outcome;

    private ICallSender Elsewhere()
    {
        job.SharedRead?.End();
        return job.Host.Calls();
    }

    private static Exception Refusal(string why) => Outcomes.CallRefused(why).ToException();

    /// <summary>What has no end of its own ends with the handler's time.</summary>
    private CancellationToken Or(CancellationToken given) => given.CanBeCanceled ? given : job.CancellationToken;

    private Task<ReadOnlyMemory<byte>> SendAsync<TActor>(
        string name, object message, IdempotencyKey? key, ReadConsistency? consistency, CancellationToken stop)
    {
        var kind = job.Catalog.KindOf(Callee<TActor>.Type);
        var call = job.Catalog.CallOf(kind, name, message, key);
        return job.Host.Filters is { IsEmpty: false } filters
            ? this.CallThroughAsync(filters, kind.Describe(name, message), call, key, consistency, stop)
            : CallAsync(call.InRequest(), key, consistency, stop);
    }

    private async Task<T> AwaitAsync<TActor, T>(
        string name, object message, IdempotencyKey? key, ReadConsistency? consistency, CancellationToken stop)
    {
        if (Catalog.FindWorker(Callee<TActor>.Type) is { } worker)
            return await RunAsync<T>(worker, name, message, key, stop).ConfigureAwait(true);
        using var wait = RunningWorker.BeginWait(isInjected: false);
        try
        {
            var result = await SendAsync<TActor>(name, message, key, consistency, stop).ConfigureAwait(true);
            return typeof(T) == typeof(NoResult) ? default! : Catalog.Shapes.Results.Read<T>(result, message);
        }
        catch (ActorFailedException e) when (Catalog.KindOf(Callee<TActor>.Type).ExceptionOf(e, message.GetType()) is { } own)
        {
            throw FailureTexts.OfCallee(own, Catalog.KindOf(Callee<TActor>.Type), name);
        }
        catch (Exception e) when (e is ActorFailedException or ActorRefusedException)
        {
            FailureTexts.OfCallee(e, Catalog.KindOf(Callee<TActor>.Type), name);
            throw;
        }
    }

    /// <summary>A stateless worker is a part of the handler, so only its own calls are steps. It may read elsewhere.</summary>
    private Task<T> RunAsync<T>(WorkerKind worker, string name, object message, IdempotencyKey? key, CancellationToken stop)
    {
        RequireOpen();
        var actor = new ActorAddress(job.Call.Kind, job.Call.Name);
        return Elsewhere().Workers!.CallAsync<T>(worker, name, message, key, new(Client: null, IsInjected: false, actor), stop);
    }

    /// <summary>A query outside a transaction reads committed state and waits for no handler, so it closes no cycle.</summary>
    private void Accept(Call call, bool isCommand)
    {
        RequireOpen();
        OnceScope.Refuse(job, "calls an actor");

        // The run on a new leader may have an activation that the first one lacked.
        if (isCommand && job.IsActivating)
            throw new ActorDefinitionException($"{job.Call.Kind}.OnActivateAsync can't " + (call.Type == ChangeSubscription.Name
                ? "subscribe or unsubscribe: do that in a command. A subscription is stored, so it outlasts the activation."
                : $"await the command {call.Type}: make it [ReadOnly] or [OneWay]."));
        if (isCommand && job.IsQuery)
            throw new ActorDefinitionException($"{job.Call.Kind}.{job.Handler.Signature} is a query and can't send commands.");
        ContinueReading(call);
        call.Chain.Add(job.Call.Chain);
        call.Chain.Add(job.Key);
        if (isCommand) call.Version = job.Version;
        var key = ActorKey.Of(call.Kind, call.Name);
        if ((isCommand || job.Joined is not null) && call.Chain.Contains(key))
            throw WaitCycles.Refusal([.. call.Chain, key]).ToException();
        if (call.Chain.Count >= MaxChain)
            throw Refusal(
                $"More than {MaxChain} actors would wait in a row: "
                + $"{string.Join(" → ", call.Chain.Take(4))} → … → {key}.");
    }

    private void RequireOpen()
    {
        if (job.IsEnded) throw LateCall();
    }

    private void RequireRunning()
    {
        if (Volatile.Read(ref _hasReturned)) throw LateCall();
    }

    private OperationCanceledException LateCall()
    {
        var why = $"The handler of {job.Call.Type} has ended, so it can't call actors.";
        job.ReportLate(why);
        return new OperationCanceledException(why);
    }
}
