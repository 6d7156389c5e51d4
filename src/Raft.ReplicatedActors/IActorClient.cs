using Raft.Actors.Clients;
using Raft.Actors.Protocol;

namespace Raft.ReplicatedActors;

/// <summary>
/// Sends messages to replicated actors, from any process of the service. Thread-safe. Tests of code that uses it can fake it.
/// </summary>
/// <example>
/// <code>
/// var balance = await actors.Get&lt;Account&gt;("ann").AskAsync(new Deposit(5));
/// </code>
/// </example>
public interface IActorClient
{
    /// <summary>
    /// Sends a command to an actor. The actor handles it once, and its new state is on the disks of a majority when the task
    /// ends.
    /// </summary>
    /// <typeparam name="TActor">The class of the actor.</typeparam>
    /// <typeparam name="TResult">The type of the result.</typeparam>
    /// <param name="name">The name of the actor.</param>
    /// <param name="command">The command.</param>
    /// <param name="key">Identifies the command if the caller sends it again; null if it does not.</param>
    /// <param name="cancellationToken">Stops waiting, not the command.</param>
    /// <exception cref="ActorRefusedException">The actor refused; its state is unchanged.</exception>
    /// <exception cref="ActorFailedException">The handler threw an exception; the state is unchanged.</exception>
    /// <exception cref="ActorDefinitionException">The actor does not handle the command.</exception>
    /// <exception cref="RaftClientException">The type says whether the actor has handled the command.</exception>
    Task<TResult> AskAsync<TActor, TResult>(
        string name, ICommand<TResult> command, IdempotencyKey? key, CancellationToken cancellationToken)
        where TActor : ReplicatedActor;

    /// <inheritdoc cref="AskAsync{TActor,TResult}(string,ICommand{TResult},IdempotencyKey?,CancellationToken)"/>
    Task TellAsync<TActor>(string name, ICommand command, IdempotencyKey? key, CancellationToken cancellationToken)
        where TActor : ReplicatedActor;

    /// <summary>Reads from an actor. The query changes nothing and is not written to the log.</summary>
    /// <typeparam name="TActor">The class of the actor.</typeparam>
    /// <typeparam name="TAnswer">The type of the answer.</typeparam>
    /// <param name="name">The name of the actor.</param>
    /// <param name="query">The query.</param>
    /// <param name="consistency">How recent the answer must be.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="ActorRefusedException">The actor refused.</exception>
    /// <exception cref="ActorFailedException">The handler threw an exception.</exception>
    /// <exception cref="ActorDefinitionException">The actor does not handle the query.</exception>
    /// <exception cref="RaftClientException">No node answered.</exception>
    Task<TAnswer> QueryAsync<TActor, TAnswer>(
        string name, IQuery<TAnswer> query, ReadConsistency consistency, CancellationToken cancellationToken)
        where TActor : ReplicatedActor;

    /// <summary>
    /// Makes all groups use the program's version: commands and actors with a newer <see cref="SinceAttribute"/> work from here
    /// on, and handlers see it in <see cref="ActorContext.Version"/>. Call it when all nodes run the new program: a node with
    /// an older one stops. It can't be undone.
    /// </summary>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="RaftClientException">Some groups may have the new version; call it again.</exception>
    Task RaiseVersionAsync(CancellationToken cancellationToken = default);
}
