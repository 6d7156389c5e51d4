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

    /// <summary>Asks a linearizable query, and also gets the position from which to watch what happens next.</summary>
    /// <inheritdoc cref="QueryAsync{TActor,TAnswer}" path="/*[not(self::summary or @name='consistency')]"/>
    Task<ActorReading<TAnswer>> ReadAsync<TActor, TAnswer>(
        string name, IQuery<TAnswer> query, CancellationToken cancellationToken)
        where TActor : ReplicatedActor => throw Lacks(nameof(ReadAsync));

    /// <summary>
    /// Gets the events that an actor publishes: committed ones only, in order, each once. It goes on by itself after a change of
    /// the leader or a restart of nodes. A slow reader delays nobody.
    /// </summary>
    /// <typeparam name="TActor">The class of the actor.</typeparam>
    /// <typeparam name="TEvent">
    /// A class of events; or a base class, an interface or <see cref="object"/> for several. Other events are skipped.
    /// </typeparam>
    /// <param name="name">The name of the actor, which need not exist yet.</param>
    /// <param name="after">
    /// The position of the last event that the caller has; null for the events from the start of the enumeration on.
    /// </param>
    /// <param name="cancellationToken">Ends the subscription, with an <see cref="OperationCanceledException"/>.</param>
    /// <exception cref="EventsLostException">The subscription can't continue without a gap.</exception>
    /// <exception cref="RaftClientException">
    /// The group did not answer for five minutes, or at the start of a subscription without a position; or this process has too
    /// many subscriptions.
    /// </exception>
    IAsyncEnumerable<ActorEvent<TEvent>> WatchAsync<TActor, TEvent>(
        string name, EventPosition? after, CancellationToken cancellationToken)
        where TActor : ReplicatedActor => throw Lacks(nameof(WatchAsync));

    /// <summary>Gets the position at which a subscription would begin.</summary>
    /// <typeparam name="TActor">The class of the actor.</typeparam>
    /// <param name="name">The name of the actor.</param>
    /// <param name="after">A position to check; null for the present one.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="EventsLostException">The events after the position are lost.</exception>
    /// <exception cref="RaftClientException">No node answered, or this process has too many subscriptions.</exception>
    Task<EventPosition> GetPositionAsync<TActor>(string name, EventPosition? after, CancellationToken cancellationToken)
        where TActor : ReplicatedActor => throw Lacks(nameof(GetPositionAsync));

    /// <summary>
    /// Lists the names of the actors of a class, in ordinal order. It fetches them in pages, each with a linearizable query. So
    /// it has every actor that exists from its start to its end, once; one that is created or deleted meanwhile may be missing.
    /// </summary>
    /// <typeparam name="TActor">The class of the actors.</typeparam>
    /// <param name="prefix">The start of the names; empty for all.</param>
    /// <param name="after">The last name that the caller has; empty to begin with the first.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="RaftClientException">A group did not answer.</exception>
    IAsyncEnumerable<string> ListAsync<TActor>(
        string prefix = "", string after = "", CancellationToken cancellationToken = default)
        where TActor : ReplicatedActor => throw Lacks(nameof(ListAsync));

    /// <summary>
    /// Makes all groups use the program's version: commands and actors with a newer <see cref="SinceAttribute"/> work from here
    /// on, and handlers see it in <see cref="ActorContext.Version"/>. Call it when all nodes run the new program: a node with
    /// an older one stops. It can't be undone.
    /// </summary>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="RaftClientException">Some groups may have the new version; call it again.</exception>
    Task RaiseVersionAsync(CancellationToken cancellationToken = default);

    /// <summary>Returns a broadcast, whose messages reach the watchers in all processes at most once.</summary>
    /// <typeparam name="TMessage">The type of its messages, which identifies it together with the name.</typeparam>
    /// <param name="name">Any text of 1 to 255 characters.</param>
    /// <exception cref="ArgumentException">It is not such a text.</exception>
    IBroadcast<TMessage> GetBroadcast<TMessage>(string name)
        where TMessage : notnull => throw Lacks(nameof(GetBroadcast));

    /// <summary>A fake that was written before a member existed still compiles.</summary>
    private NotSupportedException Lacks(string member) => new($"{GetType().Name} does not implement {member}.");
}
