using Google.Protobuf;
using Raft.Actors.Clients;
using Raft.Actors.Protocol;
using Raft.Actors.Telemetry;
using Raft.ReplicatedActors.Broadcasts;
using Raft.ReplicatedActors.Clients.Searching;
using Raft.ReplicatedActors.Clients.Stateless;
using Raft.ReplicatedActors.Events;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Search;
using Raft.ReplicatedActors.Typed;

namespace Raft.ReplicatedActors.Clients;

/// <summary>Sends each message to the group that has the actor.</summary>
/// <param name="catalog">The program's actors.</param>
/// <param name="router">Reaches the groups.</param>
/// <param name="meter">Measures the calls.</param>
/// <param name="count">Knows which groups have the number of groups that this process has.</param>
internal sealed class ActorClient(ActorCatalog catalog, Router router, CallMeter meter, GroupCount count)
    : IActorClient, IActorCalls, ICallSender, IHasCatalog
{
    /// <summary>A smaller message is not near any sensible limit.</summary>
    private const int LargeBytes = 512;

    private static readonly TimeSpan StartPause = TimeSpan.FromMilliseconds(100);

    private volatile bool _hasReachedLeader;

    public ActorWatches Watches { get; init; } = new(int.MaxValue, () => TimeSpan.Zero);

    public ActorFilters Filters { get; init; } = ActorFilters.None;

    /// <summary>Null if the client belongs to no process.</summary>
    public BroadcastPort? Broadcasts { get; init; }

    /// <summary>The slot of all actors that this client is used for; null if the catalog knows their slots.</summary>
    public int? Located { get; init; }

    /// <summary>The client for all kinds, which references in results get; null if it is this one.</summary>
    public IActorClient? Whole { get; init; }

    public ActorCatalog Catalog => catalog;

    public Router Router => router;

    public CallMeter Meter => meter;

    public StatelessWorkers? Workers { get; init; }

    /// <summary>Whether the process has just started, so that a call goes on waiting for the other nodes.</summary>
    public Func<bool> IsStarting { get; init; } = static () => false;

    /// <summary>Whether it is the application's client, which may serve other callers while a handler runs.</summary>
    public bool IsInjected { get; private set; } = true;

    /// <summary>The same client for handlers and filters, and for the references in what they read.</summary>
    public ActorClient OfHandlers
    {
        get
        {
            if (field is not null) return field;
            var copy = (ActorClient)MemberwiseClone();
            copy.IsInjected = false;
            return field = copy;
        }
    }

    /// <summary>The handler that uses this client; null if there is none.</summary>
    private IHandlerScope? Handler => RunningHandler.Current is { } running && running.Owns(this) ? running : null;

    /// <summary>A handler's calls continue in the synchronization context of its runner.</summary>
    private bool InHandler => OfHandler is not null;

    /// <summary>What sends the calls of the asynchronous handler that uses this client; null if there is none.</summary>
    private IActorCalls? OfHandler => (IActorCalls?)Handler?.Calls;

    public Task<TResult> AskAsync<TActor, TResult>(
        string name, ICommand<TResult> command, IdempotencyKey? key, CancellationToken cancellationToken)
        where TActor : ReplicatedActor => AwaitAsync<TActor, TResult>(name, command, key, consistency: null, cancellationToken);

    public Task TellAsync<TActor>(string name, ICommand command, IdempotencyKey? key, CancellationToken cancellationToken)
        where TActor : ReplicatedActor => AwaitAsync<TActor, NoResult>(name, command, key, consistency: null, cancellationToken);

    public Task<TAnswer> QueryAsync<TActor, TAnswer>(
        string name, IQuery<TAnswer> query, ReadConsistency consistency, CancellationToken cancellationToken)
        where TActor : ReplicatedActor => AwaitAsync<TActor, TAnswer>(name, query, key: null, consistency, cancellationToken);

    /// <summary>A node of an earlier release names no position: its group has had no event yet.</summary>
    public async Task<ActorReading<TAnswer>> ReadAsync<TActor, TAnswer>(
        string name, IQuery<TAnswer> query, CancellationToken cancellationToken)
        where TActor : ReplicatedActor
    {
        var kind = catalog.KindOf(Callee<TActor>.Type);
        using var wait = RunningWorker.BeginWait(IsInjected);
        Handler?.OnCallThrough(this, isMessage: false);
        if (OfHandler?.JoinsReading(kind, name) == true)
        {
            var answer = await QueryAsync<TActor, TAnswer>(name, query, ReadConsistency.Linearizable, cancellationToken)
                .ConfigureAwait(true);
            var end = Watches.GetPositionAsync(CursorOf<TActor>(name, after: null), AskingFor<TActor>(name), cancellationToken);
            return new(answer, await end.ConfigureAwait(true));
        }

        var call = catalog.CallOf(kind, name, query, key: null);
        OfHandler?.ContinueReading(call);
        call.ReadActors.Add(ActorKey.Of(call.Kind, call.Name));
        try
        {
            var outcome = await Filters.OutgoingAsync(
                kind.Describe(name, query),
                () => MeasureAsync(
                    call.InRequest(), key: null, ReadConsistency.Linearizable, static (done, _) => done, cancellationToken),
                isInHandler: false).ConfigureAwait(false);
            return new(Read<TAnswer>(Outcomes.ResultOf(outcome), query), outcome.Position?.ToPosition() ?? default);
        }
        catch (ActorFailedException e) when (kind.ExceptionOf(e, query.GetType()) is { } own)
        {
            throw FailureTexts.OfCallee(own, kind, name);
        }
    }

    public IAsyncEnumerable<ActorEvent<TEvent>> WatchAsync<TActor, TEvent>(
        string name, EventPosition? after, CancellationToken cancellationToken)
        where TActor : ReplicatedActor => Watches.WatchAsync<TActor, TEvent>(
            () => CursorOf<TActor>(name, after), catalog.Codec, Watching<TActor>(name), cancellationToken);

    public Task<EventPosition> GetPositionAsync<TActor>(string name, EventPosition? after, CancellationToken cancellationToken)
        where TActor : ReplicatedActor =>
        Watches.GetPositionAsync(CursorOf<TActor>(name, after), Watching<TActor>(name), cancellationToken);

    public IAsyncEnumerable<string> ListAsync<TActor>(string prefix, string after, CancellationToken cancellationToken)
        where TActor : ReplicatedActor => ActorListing.ListAsync(
            router,
            FilteredReads.Listing(Filters, catalog.KindOf(Callee<TActor>.Type).Actor, prefix, Asking),
            new ListActors { Kind = catalog.KindOf(Callee<TActor>.Type).Name, Prefix = prefix, After = after },
            cancellationToken);

    public async ValueTask<IKindStates> StatesOfAsync(Type actor, Type state, CancellationToken cancellationToken)
    {
        var kind = catalog.KindOf(actor);
        if (kind.Factory.StateType != state)
            throw new ActorDefinitionException($"The state of {kind.Name} is {kind.Factory.StateType.Name}, not {state.Name}.");
        await AwaitLeaderAsync(slot: 0, cancellationToken).ConfigureAwait(false);
        return new KindStates(router, catalog.Shapes.StatesOf(kind))
        {
            Guard = (Filters, kind.Actor),
            Client = this,
            HotReload = catalog.HotReload,
        };
    }

    public IBroadcast<TMessage> GetBroadcast<TMessage>(string name)
        where TMessage : notnull => new Broadcast<TMessage>(this, Broadcasts, name, IsInjected);

    public async Task RaiseVersionAsync(CancellationToken cancellationToken)
    {
        Handler?.RequireNoTransaction("raising the version", "do that from outside the actors");
        await ConfirmAsync(group: 0, cancellationToken).ConfigureAwait(false);
        var command = catalog.NewCommand();
        command.RaiseVersion = new Empty();
        async Task<(int, GroupSlots?)> RaiseAsync(int group)
        {
            var applied = await router.ClientOf(group).ProposeAsync(command.ToByteArray(), cancellationToken)
                .ConfigureAwait(false);
            return (group, GroupSlots.Parser.ParseFrom(Outcome.Parser.ParseFrom(applied.Result.Span).Result));
        }

        // Slots that move afterwards take the version along.
        await router.CoverAsync([SlotRange.All(router.Groups)], RaiseAsync, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Gives the program's version to the groups that have none. Without it, a group without actors would get its version from
    /// the first program that uses it. During an upgrade that may be the new one, and nodes with the old one would stop.
    /// </summary>
    /// <exception cref="ActorRefusedException">The groups were made with other options.</exception>
    public async Task StartAsync()
    {
        if (!count.IsKnown) await StartAsync(group: 0).ConfigureAwait(false);
        await Task.WhenAll(Enumerable.Range(0, router.Groups).Select(StartAsync)).ConfigureAwait(false);
    }

    private async Task StartAsync(int group)
    {
        while (true)
        {
            try
            {
                await ConfirmAsync(group, CancellationToken.None).ConfigureAwait(false);
                return;
            }
            catch (RaftClientException)
            {
                // The client has waited for a leader, but a group that is full or overloaded refuses at once.
                await router.PauseAsync(StartPause).ConfigureAwait(false);
            }
        }
    }

    /// <summary>
    /// Makes sure that a group has this process's number of groups, and starts the group if it has none. The first group is asked
    /// first, because every number includes it: a group beyond the right number is empty and would agree to any.
    /// </summary>
    /// <exception cref="ActorRefusedException">The groups were made with another number.</exception>
    private async ValueTask ConfirmAsync(int group, CancellationToken cancellationToken)
    {
        await count.RequireAsync(cancellationToken).ConfigureAwait(false);
        if (group > 0) await ConfirmAsync(group: 0, cancellationToken).ConfigureAwait(false);
        if (group >= router.Groups || count.Agrees(group)) return;
        var command = catalog.NewCommand();
        command.Start = new Empty();
        var applied = await router.ClientOf(group).ProposeAsync(command.ToByteArray(), cancellationToken).ConfigureAwait(false);
        _ = Outcomes.ResultOf(applied.Result);
        count.OnStored(group, catalog.Groups);
    }

    /// <summary>
    /// Sends a command of another actor. Its receiver recognises it if it comes again. If it is too large for the log, the
    /// receiver gets it without its content and refuses it, so that the sender gets its <c>ifRefused</c>, once.
    /// </summary>
    /// <returns>What the actor answered.</returns>
    /// <exception cref="ActorRefusedException">The group would refuse the command before the actor has it.</exception>
    public async Task<Outcome> SendAsync(ActorCommand command, CancellationToken cancellationToken)
    {
        if (command.Call.Barrier is { } earlier) return await PassAsync(earlier, cancellationToken).ConfigureAwait(false);
        var slot = SlotOf(command.Call);
        await ConfirmAsync(Slot.FirstOwnerOf(slot), cancellationToken).ConfigureAwait(false);
        Applied<ReadOnlyMemory<byte>> applied;
        try
        {
            applied = await ProposeAsync(slot, command, key: null, cancellationToken).ConfigureAwait(false);
        }
        catch (RequestRefusedException e) when (command.Call.IfRefused is not null && Redirects.Of(e) is null)
        {
            command.Call.FullType = "";
            (command.Call.Type, command.Call.Message) = ($"{command.Call.Type} {Outcomes.TooLarge}", ByteString.Empty);
            applied = await router.ProposeAsync(slot, command, key: null, cancellationToken).ConfigureAwait(false);
        }

        return Outcome.Parser.ParseFrom(applied.Result.Span);
    }

    public async Task<ActorWaits> GetWaitsAsync(string key)
    {
        var (kind, name) = ActorKey.Parse(key);
        var query = new ActorQuery { Waits = new DescribeActor { Kind = kind, Name = name } }.ToByteArray();
        var asked = router.QueryAsync(catalog.SlotOf(kind, name), query, ReadConsistency.Linearizable, CancellationToken.None);
        return ActorWaits.Parser.ParseFrom((await asked.ConfigureAwait(false)).Answer.Span);
    }

    /// <summary>Sends a command whose loss only costs time.</summary>
    public async Task ReportAsync(int group, ActorCommand report)
    {
        try
        {
            await router.ClientOf(group).ProposeAsync(report.ToByteArray(), CancellationToken.None).ConfigureAwait(false);
        }
        catch (Exception e) when (e is RaftClientException or ObjectDisposedException)
        {
            // The group has no leader, or the process stops.
        }
    }

    /// <summary>Asks the group that a sender has left, which alone knows for sure, even after a restore.</summary>
    /// <exception cref="ActorRefusedException">It has yet to deliver the effect.</exception>
    private async Task<Outcome> PassAsync(EarlierEffect earlier, CancellationToken cancellationToken)
    {
        var command = catalog.NewCommand();
        command.RequireDelivered = earlier.Id;
        var applied = await router.ClientOf(earlier.Group).ProposeAsync(command.ToByteArray(), cancellationToken)
            .ConfigureAwait(false);
        return Outcomes.Done(Outcomes.ResultOf(applied.Result));
    }

    private async Task<T> AwaitAsync<TActor, T>(
        string name, object message, IdempotencyKey? key, ReadConsistency? consistency, CancellationToken cancellationToken)
        where TActor : ReplicatedActor
    {
        if (catalog.FindWorker(Callee<TActor>.Type) is { } worker)
            return await Workers!.CallAsync<T>(worker, name, message, key, new(this, IsInjected), cancellationToken)
                .ConfigureAwait(InHandler || Workers.IsSimulated);
        using var wait = RunningWorker.BeginWait(IsInjected);
        try
        {
            var result = await CallAsync<TActor>(name, message, key, consistency, cancellationToken).ConfigureAwait(InHandler);
            return typeof(T) == typeof(NoResult) ? default! : Read<T>(result, message);
        }
        catch (ActorFailedException e) when (catalog.KindOf(Callee<TActor>.Type).ExceptionOf(e, message.GetType()) is { } own)
        {
            throw FailureTexts.OfCallee(own, catalog.KindOf(Callee<TActor>.Type), name);
        }
        catch (Exception e) when (e is ActorFailedException or ActorRefusedException && Handler is not null)
        {
            FailureTexts.OfCallee(e, catalog.KindOf(Callee<TActor>.Type), name);
            throw;
        }
    }

    /// <summary>Within a handler, the call is one of that handler.</summary>
    private Task<ReadOnlyMemory<byte>> CallAsync<TActor>(
        string name, object message, IdempotencyKey? key, ReadConsistency? consistency, CancellationToken cancellationToken)
        where TActor : ReplicatedActor
    {
        if (SynchronizationContext.Current is IReplayedCode code)
            throw code.Refuse("calls an actor through an injected IActorClient, outside a step: use its own Get or Actors");
        var kind = catalog.KindOf(Callee<TActor>.Type);
        var call = catalog.CallOf(kind, name, message, key);
        if (consistency is null) IdempotencyGuard.RequireNoDroppedKey();
        var handler = Handler;
        handler?.OnCallThrough(this, isMessage: false);
        var calls = (IActorCalls?)handler?.Calls ?? this;
        return Filters.IsEmpty
            ? calls.CallAsync(call.InRequest(), key, consistency, cancellationToken)
            : calls.CallThroughAsync(Filters, kind.Describe(name, message), call, key, consistency, cancellationToken);
    }

    /// <summary>Sends a command, or a query if there is a consistency, and measures it.</summary>
    public Task<ReadOnlyMemory<byte>> CallAsync(
        Call call, IdempotencyKey? key, ReadConsistency? consistency, CancellationToken cancellationToken) =>
        MeasureAsync(call, key, consistency, static (_, result) => result, cancellationToken);

    Task<Outcome> ICallSender.SendAsync(
        Call call, IdempotencyKey? key, ReadConsistency? consistency, CancellationToken stop, LocalSender? local) =>
        MeasureAsync(call, key, consistency, static (outcome, _) => outcome, stop, local);

    private async Task<T> MeasureAsync<T>(
        Call call,
        IdempotencyKey? key,
        ReadConsistency? consistency,
        Func<Outcome, ReadOnlyMemory<byte>, T> pick,
        CancellationToken cancellationToken,
        LocalSender? local = null)
    {
        var kind = catalog.Find(call.Kind)!;
        var isSlotGuessed = !count.IsKnown;
        var slot = SlotOf(call);
        var started = meter.Begin(kind, call, router.Routes.Owners.OwnerOf(slot), isCommand: consistency is null);
        if (consistency is not null && started.Span is { } span) call.Trace = Spans.ParentOf(span).Value;
        T result;
        try
        {
            if (!_hasReachedLeader && consistency != ReadConsistency.Stale && IsStarting())
                await AwaitLeaderAsync(slot, cancellationToken).ConfigureAwait(false);
            if (isSlotGuessed) slot = await SlotOfAsync(call, cancellationToken).ConfigureAwait(false);
            await ConfirmAsync(Slot.FirstOwnerOf(slot), cancellationToken).ConfigureAwait(false);
            var mayStayHere = consistency == ReadConsistency.Linearizable && !kind.IsQueriedOnLeader;
            var answer = consistency is { } recent
                ? (await QueryAsync(slot, call, recent, mayStayHere, cancellationToken).ConfigureAwait(false)).Answer
                : local is not null ? await local(CommandOf(call)).ConfigureAwait(false)
                : (await ProposeAsync(slot, CommandOf(call), key, cancellationToken).ConfigureAwait(false)).Result;
            var outcome = Outcomes.Parse(answer);
            if (mayStayHere && outcome.Setback == Setback.Unsupported)
            {
                // During a deploy, the leader's build may have written what this one can't read.
                var ofLeader = QueryAsync(slot, call, ReadConsistency.Linearizable, mayStayHere: false, cancellationToken);
                outcome = Outcomes.Parse((await ofLeader.ConfigureAwait(false)).Answer);
            }

            if (key is not null && !outcome.Requester.IsEmpty && outcome.Requester != Outcomes.RequesterOf(call))
                await AuthorizeAsync(slot, call, cancellationToken).ConfigureAwait(false);
            if (!outcome.ParkedAs.IsEmpty)
                outcome = await ConfirmAnswerAsync(slot, call, key, outcome, cancellationToken).ConfigureAwait(false);
            result = pick(outcome, Outcomes.ResultOf(outcome));
        }
        catch (RequestRefusedException e) when (e.Message.EndsWith(Outcomes.KeyIsUnused, StringComparison.Ordinal))
        {
            var misread = Outcomes.Unreadable(e.Message).ToException();
            meter.End(started, misread);
            throw misread;
        }
        catch (Exception e)
        {
            meter.End(started, e);
            throw;
        }

        meter.End(started, failure: null);
        return result;
    }

    /// <summary>A command that has ended half done stays with the operator unless its caller gets the error.</summary>
    /// <returns>The error, or the answer of the command if an operator has had it finished.</returns>
    /// <exception cref="OutcomeUnknownException">The operator has it, and so may resend it.</exception>
    private async Task<Outcome> ConfirmAnswerAsync(
        int slot, Call call, IdempotencyKey? key, Outcome outcome, CancellationToken stop)
    {
        var told = new ResolveMessage { Id = outcome.ParkedAs, IsDiscarded = true, IsTold = true };
        var command = CommandOf(new Call { Kind = call.Kind, Name = call.Name, Resolve = told });
        try
        {
            var applied = await router.ProposeAsync(slot, command, key: null, stop).ConfigureAwait(false);
            var resolved = ResolvedMessage.Parser.ParseFrom(Outcomes.Parse(applied.Result).Result);
            if (resolved.IsFound) return outcome;

            // A key's record keeps the last answer: the error again, unless the command was resent.
            if (key is not null && resolved is { IsPending: false, Answer.IsEmpty: false })
                return Outcomes.Parse(resolved.Answer.Memory);
        }
        catch (RaftClientException)
        {
            // The error below says more.
        }

        throw new OutcomeUnknownException(
            $"{call.Type} has ended half done and is parked, so an operator may finish it. {outcome.Refused}{outcome.Failed}");
    }

    /// <summary>
    /// A repeated key is answered without the handler, and so without the filters that stand before it. Those of a transaction
    /// run as one, so that their calls keep their locks, unless the leader has an earlier release.
    /// </summary>
    private async Task AuthorizeAsync(int slot, Call call, CancellationToken cancellationToken)
    {
        Outcome? outcome = null;
        var run = FilterRuns.Of(call);
        if (catalog.Find(call.Kind)!.Find(call.Type, call.FullType) is { IsTransaction: true })
        {
            var applied = await ProposeAsync(slot, CommandOf(run), key: null, cancellationToken).ConfigureAwait(false);
            outcome = Outcomes.Parse(applied.Result);
        }

        if (outcome is null || FilterRuns.IsUnknown(run, outcome))
        {
            var query = new ActorQuery { Authorize = call }.ToByteArray();
            var asked = router.QueryAsync(slot, query, ReadConsistency.Linearizable, cancellationToken);
            outcome = Outcomes.Parse((await asked.ConfigureAwait(false)).Answer);
        }

        _ = Outcomes.ResultOf(outcome);
    }

    /// <summary>Once a group has had a leader, the other nodes are there, and elections take their usual time.</summary>
    private async Task AwaitLeaderAsync(int slot, CancellationToken cancellationToken)
    {
        var query = new ActorQuery { Slots = new Empty() }.ToByteArray();
        while (!_hasReachedLeader && IsStarting())
        {
            try
            {
                await router.ClientOf(Slot.FirstOwnerOf(slot)).QueryAsync(query, ReadConsistency.Linearizable, cancellationToken)
                    .ConfigureAwait(false);
                _hasReachedLeader = true;
            }
            catch (RaftUnavailableException)
            {
                // The client has waited for a leader.
            }
        }
    }

    /// <summary>A message that fits the limit of size by itself must not be refused because of its shape.</summary>
    private static async Task<T> SendLargeAsync<T>(Call call, Func<Task<T>> send)
    {
        try
        {
            return await send().ConfigureAwait(false);
        }
        catch (RequestRefusedException e) when (!call.Shape.IsEmpty && Redirects.Of(e) is null)
        {
            (call.Shape, call.ResultShape) = (ByteString.Empty, 0);
            call.IfRefused?.Shape = ByteString.Empty;
            if (call.Source.Length == 0) call.ShapeId = 0;
            return await send().ConfigureAwait(false);
        }
    }

    private static bool IsLarge(Call call) => call.Message.Length + call.Shape.Length >= LargeBytes || call.IfRefused is not null;

    private Task<Answered<ReadOnlyMemory<byte>>> QueryAsync(
        int slot, Call call, ReadConsistency consistency, bool mayStayHere, CancellationToken cancellationToken)
    {
        Task<Answered<ReadOnlyMemory<byte>>> Ask() => new Route(router, router.Retry, slot) { MayStayHere = mayStayHere }
            .QueryAsync(Written.From(new ActorQuery { Call = call }), consistency, cancellationToken);
        return IsLarge(call) ? SendLargeAsync(call, Ask) : Ask();
    }

    private ActorCommand CommandOf(Call call)
    {
        var command = catalog.NewCommand();
        command.Call = call;
        return command;
    }

    private Task<Applied<ReadOnlyMemory<byte>>> ProposeAsync(
        int slot, ActorCommand command, IdempotencyKey? key, CancellationToken cancellationToken) =>
        key is null && IsLarge(command.Call)
            ? SendLargeAsync(command.Call, () => router.ProposeAsync(slot, command, key, cancellationToken))
            : router.ProposeAsync(slot, command, key, cancellationToken);

    private EventCursor CursorOf<TActor>(string name, EventPosition? after) =>
        new(catalog.KindOf(Callee<TActor>.Type).Name, name, after);

    private AskGroup Watching<TActor>(string name)
    {
        var ask = FilteredReads.Watching(Filters, catalog.KindOf(Callee<TActor>.Type).Actor, name, AskingFor<TActor>(name));
        return (query, stop) =>
        {
            if (!IsInjected) RunningWorker.RequireNone("watch an actor");
            Handler?.RequireNoTransaction("a watch", "watch outside of it, or have it ask the actor with ReadAsync");
            return ask(query, stop);
        };
    }

    private AskGroup AskingFor<TActor>(string name)
    {
        var actor = new Call { Kind = catalog.KindOf(Callee<TActor>.Type).Name, Name = name };
        int? known = count.IsKnown ? SlotOf(actor) : null;
        return async (query, stop) =>
        {
            var slot = known ?? await SlotOfAsync(actor, stop).ConfigureAwait(false);
            await ConfirmAsync(Slot.FirstOwnerOf(slot), stop).ConfigureAwait(false);
            return (await router.QueryAsync(slot, query, ReadConsistency.Linearizable, stop).ConfigureAwait(false)).Answer;
        };
    }

    private AskGroup Asking(int group) => async (query, stop) =>
    {
        Handler?.RequireNoTransaction("a list of actors", "keep the names, or their number, in an actor that it calls");
        await ConfirmAsync(group, stop).ConfigureAwait(false);
        return (await router.ClientOf(group).QueryAsync(query, ReadConsistency.Linearizable, stop).ConfigureAwait(false)).Answer;
    };

    private async Task<int> SlotOfAsync(Call call, CancellationToken cancellationToken)
    {
        await count.RequireAsync(cancellationToken).ConfigureAwait(false);
        return SlotOf(call);
    }

    /// <summary>With another number of groups than the data has, the first group refuses.</summary>
    /// <exception cref="ActorDefinitionException">This process would look for such actors in the wrong groups.</exception>
    private int SlotOf(Call call) => catalog.Find(call.Kind)?.Misplaced is { } problem
        ? throw new ActorDefinitionException(problem)
        : Located ?? (catalog.SlotOf(call.Kind, call.Name) % SlotRange.All(router.Groups).End);

    private T Read<T>(ReadOnlyMemory<byte> result, object message)
    {
        var outer = ReferenceConverter.Exchange(Whole ?? this);
        try
        {
            return catalog.Shapes.Results.Read<T>(result, message);
        }
        finally
        {
            ReferenceConverter.Exchange(outer);
        }
    }
}
