using Raft.Actors.Clients;
using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Clients.Stateless;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Requests;
using Raft.ReplicatedActors.Search;

namespace Raft.ReplicatedActors.Clients;

/// <summary>The calls of a program or of a handler, behind the filters. Thread-safe.</summary>
internal interface IActorCalls
{
    /// <summary>Sends a command or a query.</summary>
    /// <param name="call">The message.</param>
    /// <param name="key">The idempotency key that the handler gave to a command, if any.</param>
    /// <param name="consistency">How recent the answer to a query must be; null for a command.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>What <see cref="Outcomes.ResultOf(ReadOnlyMemory{byte})"/> returns or throws for the answer.</returns>
    /// <exception cref="RaftClientException">The group did not answer.</exception>
    Task<ReadOnlyMemory<byte>> CallAsync(
        Call call, IdempotencyKey? key, ReadConsistency? consistency, CancellationToken cancellationToken);

    /// <summary>Whether the query of a <c>ReadAsync</c> becomes a part of a transaction.</summary>
    /// <exception cref="ActorDefinitionException">The caller has one, which can't take it.</exception>
    bool JoinsReading(ActorKind kind, string name) => false;

    /// <summary>Passes on to a query which actors a <c>ReadAsync</c> is reading.</summary>
    /// <exception cref="ActorDefinitionException">The query is for one of them.</exception>
    void ContinueReading(Call query)
    {
    }
}

/// <summary>Sends the calls of handlers to the groups of their actors. Thread-safe.</summary>
internal interface ICallSender : IStateSource
{
    CallMeter Meter { get; }

    /// <summary>Null only where the catalog has no stateless workers.</summary>
    StatelessWorkers? Workers => null;

    /// <summary>Does what <see cref="IActorCalls.CallAsync"/> does, but returns a result with its whole answer.</summary>
    Task<Outcome> SendAsync(
        Call call, IdempotencyKey? key, ReadConsistency? consistency, CancellationToken stop, LocalSender? local = null);

    /// <summary>Asks the leader of an actor's group what the actor waits for.</summary>
    /// <param name="key">The actor's key.</param>
    /// <exception cref="RaftClientException">The group did not answer.</exception>
    Task<ActorWaits> GetWaitsAsync(string key);
}

/// <summary>Takes a command to its leader in place of a client, and returns the answer.</summary>
internal delegate Task<ReadOnlyMemory<byte>> LocalSender(ActorCommand command);

/// <summary>Calls with the application's filters around them, and with the caller's context.</summary>
internal static class FilteredCalls
{
    /// <summary>Apart from its callers, so that a call without filters allocates no closure.</summary>
    public static Task<ReadOnlyMemory<byte>> CallThroughAsync(
        this IActorCalls calls,
        ActorFilters filters,
        ActorMessage message,
        Call call,
        IdempotencyKey? key,
        ReadConsistency? consistency,
        CancellationToken cancellationToken)
    {
        var activating = RunningHandler.Current is { IsActivating: true } running ? running : null;
        Task<ReadOnlyMemory<byte>> SendAsync()
        {
            // A filter may have held the call up until the activation is over.
            activating?.RequireNoTransaction("a call that OnActivateAsync has left running", "await it there");
            return calls.CallAsync(call.InRequest(), key, consistency, cancellationToken);
        }

        return filters.OutgoingAsync(message, SendAsync, isInHandler: calls is not ActorClient);
    }

    /// <summary>Gives a call the request context, which an outgoing filter may have changed.</summary>
    public static Call InRequest(this Call call)
    {
        call.Request = RequestContext.Capture();
        return call;
    }
}
