using Google.Protobuf;
using Raft.Actors.Clients;
using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Clients;
using Raft.ReplicatedActors.Clients.Searching;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Search;

namespace Raft.ReplicatedActors.Activations.Calls;

/// <summary>The calls of one asynchronous handler to other actors. Thread-safe.</summary>
/// <param name="job">The handler's job.</param>
internal sealed class HandlerCalls(HandlerJob job) : IActorClient, IActorCalls, IStateSource, IHandlerSearches
{
    /// <summary>The number of actors that can wait for each other in a row.</summary>
    public const int MaxChain = 32;

    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private volatile string? _obstacle;
    private RepeatableCalls? _repeatable;
    private MessageOrder? _order;
    private int _open;
    private bool _hasReturned;
    private volatile bool _isParallel;
    private volatile bool _savesAnswers;

    /// <summary>The keys of the actors whose answer it waits for, once for each call that holds up an actor.</summary>
    private List<string>? _awaiting;

    public ActorCatalog Catalog => job.Catalog;

    /// <summary>Why a call last had to be sent again, as a sentence; null if none had to.</summary>
    public string? Obstacle => _obstacle;

    /// <summary>
    /// Whether it has sent commands before its group's format allowed a record of the <see cref="CommandKeeper"/>.
    /// </summary>
    public bool IsUnrecorded { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    /// <summary>Only for the handler of a command.</summary>
    private RepeatableCalls Repeatable => _repeatable ?? LazyInitializer.EnsureInitialized(
        ref _repeatable, () => new RepeatableCalls((ActorJob)job, RequireOpen, job.PauseAsync));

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
        where TActor : ReplicatedActor => Outside.ListAsync<TActor>(prefix, after, Or(cancellationToken));

    public ValueTask<IKindStates> StatesOfAsync(Type actor, Type state, CancellationToken cancellationToken) =>
        Elsewhere().StatesOfAsync(actor, state, cancellationToken);

    public async Task<CoveredPages> SearchAsync(SearchStates question, Func<Task<CoveredPages>> ask)
    {
        var noted = job is ActorJob { IsEnded: false } ? Repeatable.BeginSearch(question) : null;
        job.SharedRead?.End();
        var endPause = job.Host.Runner.BeginPause();
        try
        {
            var pages = await ask().ConfigureAwait(false);
            if (noted is { Outcome.IsEmpty: false })
                return CoveredPages.Parser.ParseFrom(Outcome.Parser.ParseFrom(noted.Outcome).Result);
            if (noted is not null) Repeatable.Queries.End(noted, Outcomes.Done(pages.ToByteArray()));
            return pages;
        }
        finally
        {
            endPause();
        }
    }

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

    /// <summary>The handler has thrown.</summary>
    public void OnFailed(Exception failure)
    {
        if (job is ActorJob { MayBeRetried: true }) Repeatable.OnFailed(failure);
    }

    /// <summary>
    /// The handler and its filters have returned. Which one-way calls were sent ahead can depend on the order of parallel
    /// branches, so those that an earlier run may have sent must not leave with the commit again.
    /// </summary>
    public async ValueTask SendRemainingAsync()
    {
        if (job is ActorJob { Transaction: null, Recorded.Count: > 0 } sender
            && (sender.EarlierQueries is not null || job.Call.Awaited.Count > 0))
            await OrderOf(sender).SendAheadAsync(Repeatable.WasSentAhead).ConfigureAwait(true);

        // A task that the handler has left behind may be creating the order now, so this needs a full fence.
        Interlocked.Exchange(ref _hasReturned, true);
        if (Volatile.Read(ref _order) is { } order) await order.RequireAnswersAsync().ConfigureAwait(true);
    }

    /// <summary>The handler has returned or refused. Returns why it fails instead; null if it does not.</summary>
    public ActorDefinitionException? FindMistake() => Volatile.Read(ref _repeatable)?.FindMistake(_isParallel) is { } why
        ? new ActorDefinitionException($"{job.Call.Kind}.{job.Signature} {why} The awaited commands stay in effect.")
        : null;

    /// <summary>Returns what the next attempt must know of the calls of this one, which has ended.</summary>
    public IReadOnlyList<AwaitedCall> Awaited() => Repeatable.Awaited();

    /// <summary>Returns the commands that were sent. The job has ended, so no more are.</summary>
    public IReadOnlyList<SentCall> Close() => Volatile.Read(ref _repeatable)?.Close() ?? [];

    private async Task<ReadOnlyMemory<byte>> CallAsync(
        Call call, IdempotencyKey? key, ReadConsistency? consistency, bool keepsOrder, CancellationToken cancellationToken)
    {
        var isCommand = consistency is null;
        Accept(call, isCommand);
        var holdsUp = job is ActorJob && (isCommand || job.Joined is not null);
        var awaited = holdsUp ? ActorKey.Of(call.Kind, call.Name) : null;
        Note(awaited, isBegun: true);

        // A one-way call that is sent ahead is a part of the command that follows it.
        var count = keepsOrder || !isCommand ? 1 : 0;
        if (Interlocked.Add(ref _open, count) > 1) _isParallel = true;
        try
        {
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
            Interlocked.Add(ref _open, -count);
            Note(awaited, isBegun: false);
        }
    }

    private MessageOrder OrderOf(ActorJob sender) => LazyInitializer.EnsureInitialized(ref _order, () => new MessageOrder(
        sender,
        message =>
        {
            if (sender.Transaction is null) Repeatable.OnSendingAhead(message);
            return CallAsync(message, key: null, consistency: null, keepsOrder: false, CancellationToken.None);
        },
        async time =>
        {
            _obstacle = "Its call waited for earlier messages to the same actor.";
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

    private async Task<ReadOnlyMemory<byte>> SendOutsideAsync(
        Call call, IdempotencyKey? key, ReadConsistency? consistency, CancellationToken cancellationToken)
    {
        var isCommand = consistency is null;
        using var linked = cancellationToken.CanBeCanceled
            ? CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, job.CancellationToken)
            : null;
        var stop = linked?.Token ?? job.CancellationToken;
        var hold = job.Host.Hold;

        // The filters of a repeated command may send commands too, but they commit nothing that a backup must wait for.
        while (isCommand && job is ActorJob && hold.Enter(job) is { } opened)
            await job.PauseUntilAsync(opened).ConfigureAwait(true);
        RequireOpen();
        try
        {
            var answer = job.SharedRead is { } shared ? shared.AskAsync(job, call, consistency!.Value, stop)
                : job is not ActorJob ? job.Host.Calls().SendAsync(call, key, consistency, stop)
                : consistency is not null ? AskAsync(call, consistency, stop)
                : key is not null ? SendCommandAsync(call, key, stop)
                : Repeatable.MatcherOf(call).SendAsync(call, numbered => SendCommandAsync(numbered, key: null, stop));
            return Outcomes.ResultOf(await answer.ConfigureAwait(true));
        }
        finally
        {
            if (job is ActorJob && hold.Thawed is { IsCompleted: false } frozen)
                await job.PauseUntilAsync(frozen).ConfigureAwait(true);
        }
    }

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
        try
        {
            var result = await SendAsync<TActor>(name, message, key, consistency, stop).ConfigureAwait(true);
            return typeof(T) == typeof(NoResult) ? default! : Catalog.Shapes.Results.Read<T>(result, message);
        }
        catch (Exception e) when (Outcomes.Of(e) is { } outcome && !outcome.IsFinal())
        {
            var own = e is ActorFailedException failed
                ? Catalog.KindOf(Callee<TActor>.Type).ExceptionOf(failed, message.GetType())
                : null;
            Volatile.Read(ref _repeatable)?.OnRaised(outcome, own ?? e);
            if (own is null) throw;
            throw own;
        }
    }

    /// <summary>A query outside a transaction reads committed state and waits for no handler, so it closes no cycle.</summary>
    private void Accept(Call call, bool isCommand)
    {
        RequireOpen();

        // The ids of a handler's calls count them, and the run on a new leader may have an activation that the first one lacked.
        if (isCommand && job.IsActivating)
            throw new ActorDefinitionException(
                $"{job.Call.Kind}.OnActivateAsync can't await the command {call.Type}: make it [ReadOnly] or [OneWay].");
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

    /// <summary>A query is sent although its answer is known: returning at once would reorder parallel branches.</summary>
    private async Task<Outcome> AskAsync(Call query, ReadConsistency? consistency, CancellationToken stop)
    {
        var noted = Repeatable.BeginQuery(query);
        var (outcome, _) = await SendUntilAnsweredAsync(query, key: null, consistency, stop).ConfigureAwait(true);
        if (noted is { Outcome.IsEmpty: false }) return Outcome.Parser.ParseFrom(noted.Outcome);
        if (noted is not null) Repeatable.Queries.End(noted, outcome);
        return outcome;
    }

    private async Task<Outcome> SendCommandAsync(Call call, IdempotencyKey? key, CancellationToken stop)
    {
        var (index, noted) = key is null ? Repeatable.Register(call) : default;
        if (noted is { Outcome.IsEmpty: false }) return Repeatable.Recall(call, noted);
        var saved = Repeatable.SaveQueriesAsync(call, noted, SaveAfterAsync);
        var opened = CommandKeeper.IsNeededBy((ActorJob)job, _savesAnswers) ? Repeatable.OpenOnce(OpenAsync) : Task.CompletedTask;
        await saved.ConfigureAwait(true);
        await opened.ConfigureAwait(true);
        var (outcome, mayBeOnItsWay) = await SendUntilAnsweredAsync(call, key, consistency: null, stop).ConfigureAwait(true);
        Repeatable.OnAnswered(call, mayBeOnItsWay ? null : index, noted, outcome);
        return outcome;
    }

    /// <summary>
    /// Sends a call until it is answered or the handler's time is up. Its failure would fail the handler, and so spend an
    /// attempt of the message or reminder that drove it. The receiver recognises a command by its id or its key.
    /// </summary>
    /// <returns>The answer, and whether another copy may still arrive, so that the receiver must not forget the call.</returns>
    private async Task<(Outcome Outcome, bool MayBeOnItsWay)> SendUntilAnsweredAsync(
        Call call, IdempotencyKey? key, ReadConsistency? consistency, CancellationToken stop)
    {
        var mayBeOnItsWay = false;
        for (var pause = FirstPause; ; pause = 2 * pause < MaxPause ? 2 * pause : MaxPause)
        {
            try
            {
                stop.ThrowIfCancellationRequested();
                return (await job.Host.Calls().SendAsync(call, key, consistency, stop).ConfigureAwait(true), mayBeOnItsWay);
            }
            catch (Exception e) when (Outcomes.Of(e) is { } outcome)
            {
                return (outcome, mayBeOnItsWay);
            }
            catch (RaftClientException e) when (e is not (RequestRefusedException or OutcomeUnknownException { IsFinal: true }))
            {
                mayBeOnItsWay |= e is not (OverloadedException or NoSpaceException);
                _obstacle = $"Its call of {call.Type} was held up: {e.Message}";
            }

            await job.PauseAsync(pause, stop).ConfigureAwait(true);
            RequireOpen();
        }
    }

    private async Task SaveAfterAsync(Task previous, List<AwaitedCall> answers)
    {
        _savesAnswers = true;
        await previous.ConfigureAwait(true);
        await CommitAsync("the answers to its queries", (caller, then) => caller.Sequencer.Queries.Save(caller, answers, then))
            .ConfigureAwait(true);
    }

    private Task OpenAsync()
    {
        IsUnrecorded = !((ActorJob)job).Sequencer.KeepsRows;
        return IsUnrecorded
            ? Task.CompletedTask
            : CommitAsync("its command", static (caller, then) => caller.Sequencer.Commands.Open(caller, then));
    }

    private async Task CommitAsync(string what, Action<ActorJob, Action<bool>> append)
    {
        while (true)
        {
            var (caller, settled) = ((ActorJob)job, new TaskCompletionSource<bool>());
            void OnSettled(bool isSaved) => job.Host.Runner.Resume(() => settled.SetResult(isSaved));
            job.Scheduler.Turns.Post(() => append(caller, OnSettled));
            await job.PauseUntilAsync(settled.Task).ConfigureAwait(true);
            if (await settled.Task.ConfigureAwait(true)) return;
            RequireOpen();
            _obstacle = $"Its group had no room for {what}.";
            await job.PauseAsync(FirstPause, job.CancellationToken).ConfigureAwait(true);
        }
    }
}
