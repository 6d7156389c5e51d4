using System.Buffers;
using System.IO.Hashing;
using System.Text;
using Raft.Actors.Clients;
using Raft.Actors.Protocol;
using Raft.Actors.Telemetry;
using Raft.ReplicatedActors.Clients;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Activations;

/// <summary>The calls of one asynchronous handler to other actors. Thread-safe.</summary>
/// <param name="job">The handler's job.</param>
internal sealed class HandlerCalls(HandlerJob job) : IActorClient, IActorCalls
{
    /// <summary>The number of actors that can wait for each other in a row.</summary>
    public const int MaxChain = 32;

    /// <summary>The number of commands that one handler can await.</summary>
    public const int MaxCommands = 10_000;

    private readonly Lock _lock = new();
    private List<SentCall>? _sent;
    private Dictionary<(string Key, string Type), int>? _counts;

    /// <summary>Reads what is committed, also within a transaction.</summary>
    private IActorClient Outside => job.Place.Host.Calls() as IActorClient
        ?? throw new ActorDefinitionException("A simulated handler can't list or watch actors.");

    public Task<TResult> AskAsync<TActor, TResult>(
        string name, ICommand<TResult> command, IdempotencyKey? key, CancellationToken cancellationToken)
        where TActor : ReplicatedActor =>
        ReadAsync<TResult>(SendAsync<TActor>(name, command, key, consistency: null, cancellationToken));

    public Task TellAsync<TActor>(string name, ICommand command, IdempotencyKey? key, CancellationToken cancellationToken)
        where TActor : ReplicatedActor => SendAsync<TActor>(name, command, key, consistency: null, cancellationToken);

    public Task<TAnswer> QueryAsync<TActor, TAnswer>(
        string name, IQuery<TAnswer> query, ReadConsistency consistency, CancellationToken cancellationToken)
        where TActor : ReplicatedActor =>
        ReadAsync<TAnswer>(SendAsync<TActor>(name, query, key: null, consistency, cancellationToken));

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

    public Task RaiseVersionAsync(CancellationToken cancellationToken) =>
        throw new ActorDefinitionException("A handler can't raise the version: do that from outside the actors.");

    public async Task<ReadOnlyMemory<byte>> CallAsync(
        Call call, IdempotencyKey? key, ReadConsistency? consistency, CancellationToken cancellationToken)
    {
        var isCommand = consistency is null;
        Admit(call, isCommand);
        if (job is ActorJob { Transaction: { } transaction } caller)
            return Outcomes.ResultOf(await JoinAsync(caller, transaction, call, isCommand).ConfigureAwait(true));

        using var linked = cancellationToken.CanBeCanceled
            ? CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, job.CancellationToken)
            : null;
        var stop = linked?.Token ?? job.CancellationToken;
        var hold = job.Place.Host.Hold;
        while (isCommand && hold.Enter(job) is { } opened) await opened.ConfigureAwait(true);
        RequireOpen();
        try
        {
            return await (isCommand && key is null
                ? SendOnceAsync((ActorJob)job, call, stop)
                : job.Place.Host.Calls().CallAsync(call, key, consistency, stop)).ConfigureAwait(true);
        }
        finally
        {
            if (job is ActorJob) await hold.Thawed.ConfigureAwait(true);
        }
    }

    /// <summary>Returns the commands that were sent. The job has ended, so no more are.</summary>
    public IReadOnlyList<SentCall> Close()
    {
        lock (_lock) return _sent is null ? [] : [.. _sent];
    }

    /// <summary>What has no end of its own ends with the handler's time.</summary>
    private CancellationToken Or(CancellationToken given) => given.CanBeCanceled ? given : job.CancellationToken;

    private Task<ReadOnlyMemory<byte>> SendAsync<TActor>(
        string name, object message, IdempotencyKey? key, ReadConsistency? consistency, CancellationToken stop)
    {
        var call = job.Place.Catalog.KindOf(typeof(TActor)).CallOf(job.Place.Catalog.Codec, name, message);
        return job.Place.Host.Filters is { IsEmpty: false } filters
            ? this.CallThroughAsync(filters, new ActorMessage(typeof(TActor), name, message), call, key, consistency, stop)
            : CallAsync(call, key, consistency, stop);
    }

    private async Task<T> ReadAsync<T>(Task<ReadOnlyMemory<byte>> sent)
    {
        var result = await sent.ConfigureAwait(true);
        return job.Place.Catalog.Codec.Read<T>(new ReadOnlySequence<byte>(result));
    }

    /// <summary>A query outside a transaction reads committed state and waits for no handler, so it closes no cycle.</summary>
    private void Admit(Call call, bool isCommand)
    {
        RequireOpen();
        if (isCommand && job.IsQuery)
            throw new ActorDefinitionException($"{job.Call.Kind}.Handle({job.Call.Type}) is a query and can't send commands.");
        call.Chain.Add(job.Call.Chain);
        call.Chain.Add(job.Key);
        if (isCommand) call.Version = job.Version;
        var key = ActorKey.Of(call.Kind, call.Name);
        if ((isCommand || job is ActorJob { Transaction: not null }) && call.Chain.Contains(key))
            throw new ActorRefusedException(
                $"These actors would wait for each other: {string.Join(" → ", call.Chain)} → {key}. Use Tell for one call.");
        if (call.Chain.Count >= MaxChain)
            throw new ActorRefusedException(
                $"More than {MaxChain} actors would wait in a row: {string.Join(" → ", call.Chain.Take(4))} → … → {key}.");
    }

    private void RequireOpen()
    {
        if (job.IsEnded)
            throw new OperationCanceledException($"The handler of {job.Call.Type} has ended, so it can't call actors.");
    }

    private Task<Outcome> JoinAsync(ActorJob caller, Transaction transaction, Call call, bool isCommand)
    {
        var placement = job.Place.Catalog.Find(call.Kind)!.PlacementOf(call.Name);
        if (placement != transaction.Key)
            throw new ActorRefusedException(
                $"A transaction of the placement key '{transaction.Key}' can't call {ActorKey.Of(call.Kind, call.Name)}, which "
                + (placement is null ? "has none" : $"has the key '{placement}'")
                + ": use Tell, which is sent after the commit.");
        if (!transaction.TryCount())
            throw new ActorRefusedException($"A transaction can make at most {Transaction.MaxCalls} calls.");
        if (job.Span is { } span) call.Trace = Spans.ParentOf(span).Value;
        var answer = new TaskCompletionSource<Outcome>();
        job.Place.Turns.Post(() => caller.Decider.Join(caller, call, isCommand, answer));
        return answer.Task;
    }

    /// <summary>The receiver recognises the command by its id, so it is sent until the handler's time is up.</summary>
    private async Task<ReadOnlyMemory<byte>> SendOnceAsync(ActorJob caller, Call call, CancellationToken stop)
    {
        var (calls, number) = (job.Place.Host.Calls(), Register(caller, call));
        for (var isFirst = true; ; isFirst = false)
        {
            try
            {
                stop.ThrowIfCancellationRequested();
                var result = await calls.CallAsync(call, key: null, consistency: null, stop).ConfigureAwait(true);
                if (isFirst) OnAnswered(number);
                return result;
            }
            catch (Exception e) when (isFirst && e is ActorRefusedException or ActorFailedException)
            {
                OnAnswered(number);
                throw;
            }
            catch (RaftClientException e) when (e is RaftUnavailableException or OutcomeUnknownException { IsFinal: false })
            {
                // The client has waited for a leader, so no pause is needed.
            }
        }
    }

    /// <summary>
    /// The id counts the calls of each type to each actor separately, because concurrent calls may begin in another order when
    /// the handler runs again. The content is no part of it: it may have a new Guid or date.
    /// </summary>
    private int Register(ActorJob caller, Call call)
    {
        var (key, group) = (ActorKey.Of(call.Kind, call.Name), job.Place.Catalog.GroupOf(call.Kind, call.Name));
        lock (_lock)
        {
            RequireOpen();
            (_sent, _counts) = (_sent ?? [], _counts ?? []);
            if (_sent.Count == MaxCommands)
                throw new ActorRefusedException($"A handler can await at most {MaxCommands} commands: use Tell for more.");
            var count = _counts[(key, call.Type)] = _counts.GetValueOrDefault((key, call.Type)) + 1;
            var text = $"{count} {job.Key.Length} {key.Length} {call.Type.Length} {job.Key}{key}{call.Type}{caller.Identity}";
            var id = new Guid(XxHash128.Hash(Encoding.UTF8.GetBytes(text)), bigEndian: true);
            (call.CallId, call.IsRepeated) = (ActorKey.Bytes(id), job.IsRepeated);
            call.Caller = new Caller { Source = caller.Decider.Source, Term = caller.Decider.Term.Value };
            _sent.Add(new SentCall(id, group, call.Kind, call.Name, IsAnswered: false));
            return _sent.Count - 1;
        }
    }

    private void OnAnswered(int number)
    {
        lock (_lock) _sent![number] = _sent[number] with { IsAnswered = true };
    }
}

/// <summary>A command that a handler has sent.</summary>
/// <param name="Id">Its id.</param>
/// <param name="Group">The number of the receiver's group.</param>
/// <param name="Kind">The receiver's kind.</param>
/// <param name="Name">The receiver's name.</param>
/// <param name="IsAnswered">Whether its first attempt was answered, so that none is on its way.</param>
internal readonly record struct SentCall(Guid Id, int Group, string Kind, string Name, bool IsAnswered);
