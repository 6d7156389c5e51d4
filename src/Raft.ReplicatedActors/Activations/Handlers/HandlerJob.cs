using System.Collections.Concurrent;
using System.Diagnostics;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Activations.Calls;
using Raft.ReplicatedActors.Activations.Decisions;
using Raft.ReplicatedActors.Activations.Rows;
using Raft.ReplicatedActors.Activations.Subscriptions;
using Raft.ReplicatedActors.Activations.Transactions;
using Raft.ReplicatedActors.Clients;
using Raft.ReplicatedActors.Collections;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Requests;
using Raft.ReplicatedActors.States;
using Raft.ReplicatedActors.Storage;

namespace Raft.ReplicatedActors.Activations.Handlers;

#pragma warning disable CA1001 // The source of the token has no timer, and an abandoned handler may use it at any time.

/// <summary>
/// One run of a handler. The turn prepares it, a runner runs it, and it ends once: when the handler returns, or when the turn
/// abandons it. Only the one who ends it writes what came out, so an abandoned handler can change nothing. Everything around
/// a handler continues in the runner's synchronization context, by which a simulation keeps it on its thread.
/// </summary>
/// <param name="scheduler">Where it runs.</param>
/// <param name="call">The message.</param>
/// <param name="key">The actor's key.</param>
/// <param name="found">The actor's class and the handler; null if there is none, and then the job never runs.</param>
internal abstract class HandlerJob(
    HandlerScheduler scheduler, Call call, string key, (ActorKind Kind, MessageHandler Handler)? found)
    : IHandlerScope, IHasRows, ILimitsValues, IHasCatalog
{
    private const int Open = 0;
    private const int Returned = 1;
    private const int Abandoned = 2;

    /// <summary>Takes the place of a context that the handler has not used, so that none is created too late.</summary>
    private static readonly ActorContext Unused = new("");

    private ConcurrentDictionary<string, bool>? _onces;
    private int _state;
    private volatile bool _hasBegun;
    private CancellationTokenSource? _cancellation;
    private HandlerCalls? _calls;
    private RowSession? _rows;
    private ActorInstance? _given;
    private ActorContext? _context;
    private ReplicatedActor? _actor;

    /// <summary>The state as a query, the command of a new actor, or a deletion has found it.</summary>
    private StateWatch _found;
    private volatile bool _isActivating;
    private volatile ActorDefinitionException? _droppedCall;
    private bool _hasReportedLate;
    private long _elementBytes;
    private long _recordBytes;

    public HandlerScheduler Scheduler => scheduler;

    public ActorCatalog Catalog => scheduler.Catalog;

    public ActorHost Host => scheduler.Host;

    public Call Call => call;

    public string Key => key;

    public bool HasHandler => found is not null;

    public ActorKind Kind => found!.Value.Kind;

    public MessageHandler Handler => found!.Value.Handler;

    /// <summary>Whether the client has sent the message before, perhaps to a process that died of it.</summary>
    public bool IsRepeated { get; init; }

    /// <summary>The id under which the log notes the attempts of the command; empty if it does not.</summary>
    public Guid AttemptId { get; set; }

    public bool IsMarked => AttemptId != Guid.Empty;

    /// <summary>Called if the handler returns after the job was abandoned, from any thread.</summary>
    public Action? OnLateReturn { get; set; }

    /// <summary>Whether no caller would learn of a failure.</summary>
    public virtual bool IsDurable => false;

    /// <summary>Whether what the handler stores and sends gets its shape.</summary>
    public virtual bool RecordsShapes => false;

    /// <summary>Whether it only asks the filters, without an object of the actor.</summary>
    public virtual bool RunsOnlyFilters => false;

    /// <summary>Whether it is abandoned and its time is up.</summary>
    public bool IsTimedOut { get; set; }

    /// <summary>Null unless it is a query that may await others, or that another one awaits.</summary>
    public SharedRead? SharedRead { get; init; }

    /// <summary>The transaction that the job has begun, or is a part of.</summary>
    public Transaction? Transaction { get; set; }

    /// <summary>What a call joins. Whether an object is new must not matter, so an activation joins no transaction.</summary>
    public Transaction? Joined => IsActivating ? null : Transaction;

    public bool IsInTransaction => Joined is not null;

    /// <summary>The version of the group.</summary>
    public int Version { get; set; }

    public bool IsQuery => !Handler.IsCommand;

    public bool IsActivating => _isActivating;

    public Type ActorClass => Kind.Actor;

    public string Signature => Handler.Signature;

    public bool Exists => Before is not null;

    public bool IsDeleting { get; private set; }

    public bool WantsTimers { get; set; }

    public Action<Exception> OnLateWork => Host.OnLateWork;

    public ActorAddress? Sender => (call.Chain.Count > 0 ? call.Chain[^1] : call.Sender) is { Length: > 0 } sender
        && ActorKey.Parse(sender) is var (kind, name)
            ? new ActorAddress(kind, name)
            : null;

    public ActorContext Context
    {
        get
        {
            var context = Volatile.Read(ref _context) ?? LazyInitializer.EnsureInitialized(ref _context, NewContext);
            if (context != Unused) return context;
            var why = $"The handler of the actor '{call.Name}' has ended, so its context can't be used: await the task in it.";
            ReportLate(why);
            throw new InvalidOperationException(why);
        }
    }

    /// <summary>What the handler has asked for so far; null if it has no context.</summary>
    public RecordedActions? Recorded => Volatile.Read(ref _context)?.Recorded;

    /// <summary>Once the job has ended: whether the handler may have seen the date.</summary>
    public bool HadContext => Handler.NeedsContext || (_context is not null && _context != Unused);

    public bool UsesOnce { get; set; }

    public DateTimeOffset UtcNow { get; set; }

    /// <summary>The actor that the handler sees; null if it does not exist.</summary>
    public ActorRecord? Before { get; private set; }

    public RowSession Rows => _rows ??= new RowSession(scheduler, Kind, Before, this);

    IRowScope IHasRows.Rows => Rows;

    public bool MayHaveRows => _rows is not null || Before?.Rows is not null;

    /// <summary>Whether an operator gives the actor a state. That meets neither filters nor the actor's activation.</summary>
    public bool IsImport => found?.Handler == OwnHandler.Importing;

    /// <summary>When the turn has started the job; null if it has not. Unlike its time limit, this never moves.</summary>
    public TimeSpan? StartedAt { get; set; }

    /// <summary>How long it took until the turn learned of its end; null if it has not run.</summary>
    public TimeSpan? Duration { get; set; }

    /// <summary>Once the job has ended: the exception of its handler, for operators; null if there was none.</summary>
    public string? Error { get; protected set; }

    /// <inheritdoc cref="Handled.Explanation"/>
    public string? Explanation { get; protected set; }

    /// <summary>Whether the runner has called <see cref="Run"/>.</summary>
    public bool HasBegun => _hasBegun;

    public bool IsEnded => Volatile.Read(ref _state) != Open;

    /// <summary>Whether the job has ended without waiting for the handler.</summary>
    public bool IsAbandoned => Volatile.Read(ref _state) == Abandoned;

    /// <summary>The answer, once the job has ended.</summary>
    public Outcome Outcome { get; protected set; } = null!;

    /// <summary>Once the job has ended: the actor's object, if it can be used again.</summary>
    public ActorInstance? Kept { get; protected set; }

    /// <summary>The calls of an asynchronous handler; null for another one.</summary>
    public HandlerCalls? Calls => Volatile.Read(ref _calls);

    IActorClient? IHandlerScope.Calls => Calls;

    /// <summary>The exception may end in a task that nobody awaits, so the handler fails with it too.</summary>
    public IActorClient Actors
    {
        get
        {
            if (Calls is { } calls) return calls;
            var why = $"{Kind.Name}.{Signature} awaits nothing, so it can't call actors or use Context.Actors. Make it return a "
                + "task and await the call; or use Context.Tell, with a name or with an interface from Context.Get.";
            if (IsEnded) ReportLate(why);
            throw _droppedCall = new ActorDefinitionException(why);
        }
    }

    public CancellationToken CancellationToken
    {
        get
        {
            var source = LazyInitializer.EnsureInitialized(ref _cancellation, static () => new CancellationTokenSource());
            return IsAbandoned ? new CancellationToken(canceled: true) : source.Token;
        }
    }

    /// <summary>Whether the handler, a filter around it, or its wait for the actor's former object may await.</summary>
    public bool MayAwait => Handler.IsAsynchronous || HasFilters || FollowsDeactivation;

    /// <summary>The handler's span, once it runs; null if it is not traced.</summary>
    public Activity? Span { get; private set; }

    /// <summary>The caller's span; null if there is none.</summary>
    protected virtual TraceParent? Trace => call.Trace.Length > 0 ? new TraceParent(call.Trace) : null;

    /// <summary>Whether the handler runs even if the state can't be read, since it may delete the actor without a look.</summary>
    protected virtual bool MayDelete => false;

    private bool HasFilters => !scheduler.Host.Filters.IsEmpty && !Handler.IsUnfiltered && !SubscriptionEnds.IsOne(call);

    private bool FollowsDeactivation => !IsQuery && Kind.Factory.Hooks.HasDeactivation;

    /// <summary>Gives the job what it works on, before it starts.</summary>
    /// <param name="before">The actor; null if it does not exist.</param>
    /// <param name="instance">An object of the actor, which the job owns from now on; null for a new one.</param>
    public void Give(ActorRecord? before, ActorInstance? instance) => (Before, _given) = (before, instance);

    /// <summary>Runs the handler up to its end or its first wait. Never throws.</summary>
    /// <returns>A task that ends with the handler and does not fail; null if the handler has returned.</returns>
    public Task? Run()
    {
        var instance = _given;
        _hasBegun = true;
        if (IsEnded)
        {
            scheduler.End(instance);
            return null;
        }

        SharedRead?.OnBeginning(Handler.Method);
        if (!IsImport && (MayAwait || RunsOnlyFilters || Trace is not null || HandlerAmbience.IsNeededBy(this)))
            return RunAsync(instance) is { IsCompleted: false } waiting ? waiting : null;
        Handled handled;
        IDisposable? logScope = null;
        var outer = RequestContext.Exchange(null);
        try
        {
            logScope = HandlerAmbience.BeginLogScope(this);
            RunningHandler.Current = this;
            var actor = Activate(ref instance);
            Begin(instance!);
            handled = Finish(instance!, Handler.Handle(scheduler.Catalog.Codec, actor, call.Message.Memory, ContextIfNeeded()));
        }
        catch (Exception e)
        {
            // The user's code may throw anything.
            handled = HandlerFailure.Of(this, e);
        }

        // What the handler has set must not reach the next one on this thread.
        RequestContext.Exchange(outer);
        RunningHandler.Current = null;
        logScope?.Dispose();
        Return(handled, instance);
        return null;
    }

    /// <summary>Whether the handler has used too much stack, which is likely to end this process.</summary>
    public bool IsTooDeep { get; set; }

    /// <summary>Ends the job as a failure instead of running it. For a runner.</summary>
    /// <param name="why">A sentence for the caller.</param>
    public void Fail(string why)
    {
        scheduler.End(_given);
        Return(new Handled(Outcomes.Failed(why)), instance: null);
    }

    /// <summary>Stops waiting for the handler: the job fails, and its token is cancelled. Thread-safe.</summary>
    /// <param name="why">A sentence for the caller.</param>
    /// <returns>False if the job had ended.</returns>
    public bool Abandon(string why)
    {
        if (Interlocked.CompareExchange(ref _state, Abandoned, Open) != Open) return false;
        if (Volatile.Read(ref _cancellation) is not null) scheduler.Host.Runner.Resume(Cancel);
        End(new Handled(Outcomes.Failed(why)), instance: null);
        return true;
    }

    public bool Owns(IActorClient client) =>
        scheduler.Catalog == ((client as ActorClient)?.Catalog ?? (client as HandlerCalls)?.Catalog) && (!IsEnded || IsAbandoned);

    /// <summary>
    /// The application's client may be in a worker that the handler or a filter has started, and serve other callers. Their work
    /// must not be undone with the handler's, nor be read with its confirmation.
    /// </summary>
    public void OnCallThrough(IActorClient client, bool isMessage)
    {
        const string Instead = "get the actor from Context, in a filter from message.Actors, or in a stateless worker from "
            + "Actors; start a service's worker outside of handlers";
        if (client is ActorClient) SharedRead?.End();
        if (client is not ActorClient { IsInjected: true }) return;
        RequireNoTransaction("a call through an injected IActorClient", Instead);
        if (isMessage)
            throw new ActorDefinitionException(
                $"{call.Kind}.{Signature} can't make a one-way call through an injected IActorClient: {Instead}.");
    }

    public void RequireNoTransaction(string what, string instead)
    {
        if (Joined is not null && Volatile.Read(ref _state) != Returned)
            throw new ActorDefinitionException(
                $"{call.Kind}.{Signature} runs in a transaction, and {what} can't be a part of one: {instead}.");
    }

    /// <summary>An abandoned handler is reported as that.</summary>
    public void ReportLate(string why)
    {
        if (!IsAbandoned && Transaction is not { Yields: true } && !Interlocked.Exchange(ref _hasReportedLate, true))
            OnLateWork(LateWork.Here($"{call.Kind}.{Signature} has left work running. {why}"));
    }

    public abstract CommandContext NewCommandContext();

    /// <summary>Only its name can tell which value a later run means.</summary>
    public async Task<T> OnceAsync<T>(string name, Func<Task<T>> function)
    {
        if (OnceScope.Of(this) is not null) return await function().ConfigureAwait(true);
        RequireNoTransaction("Context.Once", "get the value before it, and pass it as an argument");
        var names = LazyInitializer.EnsureInitialized(ref _onces);
        if (!names.TryAdd(name, true))
            throw new ActorDefinitionException(
                $"{call.Kind}.{Signature} uses the name '{name}' for two calls of Context.Once: give each its own.");
        try
        {
            var value = Calls?.Recorded?.OnceAsync(name, function) ?? new OnceScope(this, Source: null).RunAsync(function);
            return await value.ConfigureAwait(true);
        }
        catch (Exception)
        {
            names.TryRemove(name, out _);
            throw;
        }
    }

    /// <summary>Once the job has ended: why it has no result, for operators; null if it has one.</summary>
    public string? DescribeFailure() => Outcome.HasResult
        ? null
        : Explanation ?? (Outcome.Thrown is { } passed ? $"{passed.Type}: {passed.Message}" : Outcome.Refused + Outcome.Failed);

    public void DiscardRows() => _rows = null;

    /// <summary>Holds memory for the elements that the handler has read, unless there is too little. Thread-safe.</summary>
    public bool TryHoldElements(long bytes) =>
        bytes <= Host.Heap.Max + Host.Heap.MaxWeight && scheduler.Memory.TryHold(ref _elementBytes, bytes, isAwaited: true);

    /// <summary>Each answer is in its record as an object and as bytes, and in the entry that saves it.</summary>
    public bool TryHoldRecord(long bytes)
    {
        if (bytes <= Changes.Slack) return true;
        var weight = Math.Min(bytes * (HeapBudget.ObjectPerByte + 2), Host.Heap.Max);
        var isHeld = scheduler.Memory.TryGrow(this, ref _recordBytes, weight);

        // The turn may have ended the job meanwhile, and found nothing to release.
        if (IsEnded) scheduler.Memory.Close(ref _recordBytes);
        return isHeld || IsEnded;
    }

    public void ReleaseElements()
    {
        if (_recordBytes > 0) scheduler.Memory.Close(ref _recordBytes);
        if (_rows is not null || _elementBytes > 0) scheduler.Memory.Close(ref _elementBytes);
    }

    /// <summary>A state that is beyond a lowered limit can still be read, and shrink.</summary>
    void ILimitsValues.RequireRoom(long bytes)
    {
        var (limit, text) = scheduler.Memory.Lowered(Changes.MaxBytes, name: "");
        if (limit < Changes.MaxBytes && bytes > Math.Max(limit, Before?.State.Length ?? 0) + Changes.Slack)
            throw new ActorDefinitionException(
                $"{call.Kind}.{Signature} has a state, message or result beyond {text}; its state is unchanged. Make it smaller, "
                + "or give all nodes more memory.");
    }

    public void OnDeleting()
    {
        if (!IsDeleting) (_found, IsDeleting) = (StateWatch.Begin(this, _actor!), true);
    }

    /// <summary>Whether the actor does not exist, and the handler has left its state alone.</summary>
    public bool HasNewState(ReplicatedActor actor) => Before is null && !IsDeleting && _found.IsUnchanged(this, actor);

    public long IdOf(ChangePublishers subscription) => Publishers.IdOf(this, subscription);

    public bool HasSubscriber(long id) => Subscribers.Has(this, id);

    RecordedAction IHandlerScope.Record(ActorAction action) => new WrittenAction(this, action);

    /// <summary>Returns what a handler that has not thrown leaves behind. This runs on its thread, and may throw.</summary>
    protected abstract Handled Succeed(ReplicatedActor actor, ActorContext? context, ReadOnlyMemory<byte> result);

    /// <summary>Keeps what came out, and tells the turn. Called once, from any thread.</summary>
    /// <param name="handled">What came out.</param>
    /// <param name="instance">The actor's object, if it can be used again.</param>
    protected abstract void End(Handled handled, ActorInstance? instance);

    /// <summary>Gives an object the state that the handler must see.</summary>
    /// <exception cref="ActorFailedException">This build can't read it.</exception>
    protected virtual void Load(ActorInstance instance, ActorRecord stored) => this.LoadState(instance.Actor, stored);

    protected ActorDefinitionException ChangedByQuery() => new(
        $"{Kind.Name}.{Signature} is a query, and has changed the state"
        + (ChangedMember.Of(this, _actor!) is { } member ? $" at {member}" : "")
        + ", which would be lost: make it a command, work on a copy, or mark a member that only caches with [JsonIgnore].");

    private async Task RunAsync(ActorInstance? instance)
    {
        Handled handled;
        IDisposable? logScope = null;
        try
        {
            Span = HandlerAmbience.Enter(this, Trace);
            logScope = HandlerAmbience.BeginLogScope(this);

            // What a filter calls around a synchronous handler is a part of its transaction too.
            if (Handler.IsAsynchronous || (Transaction is not null && HasFilters))
                Interlocked.Exchange(ref _calls, new HandlerCalls(this));
            if (!RunsOnlyFilters) Activate(ref instance);
            var result = !HasFilters
                ? await HandleAsync(instance).ConfigureAwait(true)
                : await FilterAsync(instance).ConfigureAwait(true);
            if (instance is not null && Calls is { } calls) await calls.SendRemainingAsync().ConfigureAwait(true);
            handled = instance is null ? new Handled(Outcomes.Done(result)) : Finish(instance, result);
        }
        catch (Exception e)
        {
            // The user's code may throw anything.
            handled = HandlerFailure.Of(this, e);
        }

        // The actor's next handler may start from here.
        HandlerAmbience.Leave();
        logScope?.Dispose();
        HandlerAmbience.EndSpan(this, handled.Outcome);
        Return(handled, instance);
    }

    private Task<ReadOnlyMemory<byte>> FilterAsync(ActorInstance? instance) => scheduler.Host.Filters.IncomingAsync(
        new ActorMessage(Kind.Actor, call.Name, Handler.Decode(scheduler.Catalog.Codec, call.Message.Memory))
        {
            Method = Handler.Declared,
            Sender = Sender,
        },
        () => HandleAsync(instance).AsTask());

    private async ValueTask<ReadOnlyMemory<byte>> HandleAsync(ActorInstance? instance)
    {
        if (this is ActorJob { FirstLocks.Count: > 0 }) await Transaction!.LockFirstAsync().ConfigureAwait(true);
        if (instance is null) return default;
        if (FollowsDeactivation && instance.Key is null)
        {
            await scheduler.Deactivations.WaitAsync(this).ConfigureAwait(true);
            instance.Key = key;
        }

        if (!instance.IsActivated && Kind.Factory.Hooks.HasActivation) await RunActivationAsync(instance).ConfigureAwait(true);
        Begin(instance);
        instance.NeedsDeactivation = Kind.Factory.Hooks.HasDeactivation;
        return await Handler.HandleAsync(scheduler.Catalog.Codec, instance.Actor, call.Message.Memory, ContextIfNeeded())
            .ConfigureAwait(true);
    }

    private async Task RunActivationAsync(ActorInstance instance)
    {
        // Its timers must not act for whoever happens to call first.
        RequestContext.Clear();

        // It may ask an outside service.
        SharedRead?.End();
        var restore = IsQuery && Before is null ? instance.Actor.LendNewState(Catalog.Codec) : null;
        (_isActivating, instance.Actor.HasUsedState) = (true, false);
        await instance.Actor.ActivateAsync(CancellationToken).ConfigureAwait(true);
        (_isActivating, instance.HasRunActivation) = (false, true);
        if (IsQuery && instance.Actor.HasUsedState && Kind.Factory.NeedsServices) instance.FilledFrom = Before?.State;
        // A query sees only what is committed, whether its object is new or not.
        (instance.Loaded, instance.WantsTimers) = (null, WantsTimers);
        if (IsQuery && Before is { } before) Load(instance, before);
        else if (instance.Actor.HasUsedState) restore?.Invoke();
    }

    /// <summary>The activation is over, and the handler is next. An immutable state is compared by its members instead.</summary>
    private void Begin(ActorInstance instance)
    {
        instance.TakeInherited();
        if (!IsQuery) return;
        _found = instance.Loaded is null ? StateWatch.Begin(this, instance.Actor) : StateWatch.OfAssignments(instance.Actor);
    }

    /// <summary>The state is out of the handler's reach before it is written, so that no later change goes unnoticed.</summary>
    private Handled Finish(ActorInstance instance, ReadOnlyMemory<byte> result)
    {
        instance.Actor.Enter(null);
        if (_droppedCall is { } dropped) throw dropped;
        if ((IsQuery || IsDeleting) && _found.IsChanged(this, instance.Actor))
            throw IsQuery ? ChangedByQuery() : ActorContext.ChangedAfterDeletion($"{Kind.Name}.{Signature} changes the state");
        var handled = Succeed(instance.Actor, TakeContext(), result);
        Catalog.RequireUnedited();
        instance.IsActivated = true;
        instance.NewState = Before is null && handled.Change?.StateCase == ActorChange.StateOneofCase.None ? _found.Hash : null;
        return handled;
    }

    /// <summary>A new actor gets a new object, because its constructor may set the state.</summary>
    private ReplicatedActor Activate(ref ActorInstance? instance)
    {
        HandlerFailure.ThrowIfUnfit(this);
        if (Before is null && instance is { Inherited: null } && !KeepsNewState(instance))
        {
            scheduler.End(instance);
            instance = null;
        }

        instance ??= Kind.Factory.Create(scheduler.Host.Services);
        (_actor = instance.Actor).Enter(this);
        try
        {
            if (Before is { } before) Load(instance, before);
            else if (instance.NewState is null && !IsImport) Create(instance.Actor);
        }
        catch (ActorFailedException unreadable) when (MayDelete)
        {
            instance.Actor.Withhold(unreadable);
        }

        return instance.Actor;
    }

    /// <summary>An actor that only its fields remember keeps its object, unless late work has changed that one's state.</summary>
    private bool KeepsNewState(ActorInstance instance) =>
        instance.NewState is { } hash && !IsImport && (_found = StateWatch.Begin(this, instance.Actor)).Hash == hash;

    private void Create(ReplicatedActor actor)
    {
        actor.CopyNewState(Catalog.Codec);
        if (!IsQuery) _found = StateWatch.Begin(this, actor);
    }

    private ActorContext? ContextIfNeeded() => Handler.NeedsContext ? Context : null;

    private ActorContext NewContext() => new(call.Name, command: null, Version) { Scope = this };

    /// <summary>Returns the context of a handler that has returned; null if it has used none.</summary>
    private ActorContext? TakeContext() => Interlocked.CompareExchange(ref _context, Unused, null);

    private void Return(Handled handled, ActorInstance? instance)
    {
        if (!IsAbandoned) instance?.Actor.Enter(null);
        if (!handled.Outcome.Result.IsEmpty && !IsDurable)
            handled.Outcome.ResultShape = Catalog.Shapes.Results.TextFor(call, Handler);
        var next = instance is null || IsAbandoned || IsImport ? null
            : handled.Outcome.HasResult ? instance.Actor.Unreadable is null ? instance : null
            : IsQuery ? null
            : Undo(handled.Outcome, instance);
        next?.Bytes = this.Weigh(handled.State) + (_rows?.KeptBytes ?? 0) + next.Actor.CachedBytes;
        var isInTime = Interlocked.CompareExchange(ref _state, Returned, Open) == Open;
        if (next != instance) scheduler.End(instance);
        if (isInTime) End(handled, next);
        else scheduler.End(next);
        if (!isInTime) OnLateReturn?.Invoke();
    }

    /// <summary>The text of a refusal is the handler's own, so only the log says what was reset.</summary>
    private ActorInstance? Undo(Outcome outcome, ActorInstance instance)
    {
        var (next, reset) = Rollback.Of(this, instance);
        if (reset is not null) scheduler.OnFieldsReset(reset);
        if (reset is not null && outcome.HasFailed) outcome.Failed += $" {reset}";
        return next;
    }

    private void Cancel()
    {
        try
        {
            _cancellation!.Cancel();
        }
        catch (AggregateException e)
        {
            scheduler.OnFailure(e, key);
        }
    }
}
