using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Clients;
using Raft.ReplicatedActors.Clients.Stateless;
using Raft.ReplicatedActors.Kinds;

namespace Raft.ReplicatedActors.Workflows.Runs;

/// <summary>Makes the calls of a workflow's method steps of its history.</summary>
/// <param name="run">The run.</param>
/// <param name="catalog">The program's actors.</param>
internal sealed class WorkflowCalls(WorkflowRun run, ActorCatalog catalog) : IActorClient, IHasCatalog
{
    private const string InStep = "do that in a Step, through an injected IActorClient";

    public WorkflowRun Run => run;

    public ActorCatalog Catalog => catalog;

    public Task<TResult> AskAsync<TActor, TResult>(
        string name, ICommand<TResult> command, IdempotencyKey? key, CancellationToken cancellationToken)
        where TActor : ReplicatedActor => ResultAsync<TResult>(CallAsync<TActor>(name, command, key, consistency: null), command);

    public Task TellAsync<TActor>(string name, ICommand command, IdempotencyKey? key, CancellationToken cancellationToken)
        where TActor : ReplicatedActor => CallAsync<TActor>(name, command, key, consistency: null);

    public Task<TAnswer> QueryAsync<TActor, TAnswer>(
        string name, IQuery<TAnswer> query, ReadConsistency consistency, CancellationToken cancellationToken)
        where TActor : ReplicatedActor => ResultAsync<TAnswer>(CallAsync<TActor>(name, query, key: null, consistency), query);

    public Task<ActorReading<TAnswer>> ReadAsync<TActor, TAnswer>(
        string name, IQuery<TAnswer> query, CancellationToken cancellationToken)
        where TActor : ReplicatedActor => throw run.Refuse("uses ReadAsync: call the query itself");

    public IAsyncEnumerable<ActorEvent<TEvent>> WatchAsync<TActor, TEvent>(
        string name, EventPosition? after, CancellationToken cancellationToken)
        where TActor : ReplicatedActor => throw run.Refuse("watches an actor: let the actor send it a signal");

    public Task<EventPosition> GetPositionAsync<TActor>(string name, EventPosition? after, CancellationToken cancellationToken)
        where TActor : ReplicatedActor => throw run.Refuse("watches an actor: let the actor send it a signal");

    public IAsyncEnumerable<string> ListAsync<TActor>(string prefix, string after, CancellationToken cancellationToken)
        where TActor : ReplicatedActor => throw run.Refuse($"lists actors: {InStep}");

    public IBroadcast<TMessage> GetBroadcast<TMessage>(string name)
        where TMessage : notnull => throw run.Refuse($"uses a broadcast: {InStep}");

    public Task RaiseVersionAsync(CancellationToken cancellationToken) => throw run.Refuse($"raises the version: {InStep}");

    private Task<HistoryEntry> CallAsync<TActor>(string name, object message, IdempotencyKey? key, ReadConsistency? consistency)
    {
        run.Entered();
        if (catalog.FindWorker(Callee<TActor>.Type) is { } worker) throw run.Refuse(StatelessWorkers.OutsideStep(worker));
        if (key is not null) throw run.Refuse("gives a call an idempotency key: leave it out, since each takes effect once");
        var kind = catalog.KindOf(Callee<TActor>.Type);
        return run.BeginAsync(new CallStep(kind, catalog.CallOf(kind, name, message, key: null).InRequest(), consistency));
    }

    private async Task<T> ResultAsync<T>(Task<HistoryEntry> call, object message)
    {
        var ended = await call.ConfigureAwait(true);
        if (ended.Value is null)
            throw run.Refuse($"expects a result of {StoredName.Of(message.GetType()).Short}, which had none");
        return await run.ReadAsync<T>(ended.Value, message).ConfigureAwait(true);
    }
}
