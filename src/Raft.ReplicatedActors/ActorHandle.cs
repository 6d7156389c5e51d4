using Raft.Actors.Protocol;

namespace Raft.ReplicatedActors;

/// <summary>An actor, by its name. It need not exist: it does as soon as it gets a command.</summary>
/// <typeparam name="TActor">The class of the actor.</typeparam>
/// <param name="client">Sends the messages.</param>
/// <param name="name">The actor's name.</param>
public readonly struct ActorHandle<TActor>(IActorClient client, string name)
    where TActor : ReplicatedActor
{
    /// <summary>The actor's name.</summary>
    public string Name => name;

    /// <inheritdoc cref="IActorClient.AskAsync{TActor,TResult}(string,ICommand{TResult},IdempotencyKey?,CancellationToken)"/>
    public Task<TResult> AskAsync<TResult>(
        ICommand<TResult> command, IdempotencyKey? key = null, CancellationToken cancellationToken = default) =>
        client.AskAsync<TActor, TResult>(name, command, key, cancellationToken);

    /// <summary>Sends a command without a result, and waits until the actor has handled it.</summary>
    /// <inheritdoc cref="IActorClient.TellAsync{TActor}"/>
    public Task TellAsync(ICommand command, IdempotencyKey? key = null, CancellationToken cancellationToken = default) =>
        client.TellAsync<TActor>(name, command, key, cancellationToken);

    /// <inheritdoc cref="IActorClient.QueryAsync{TActor,TAnswer}"/>
    public Task<TAnswer> AskAsync<TAnswer>(
        IQuery<TAnswer> query,
        ReadConsistency consistency = ReadConsistency.Linearizable,
        CancellationToken cancellationToken = default) =>
        client.QueryAsync<TActor, TAnswer>(name, query, consistency, cancellationToken);

    /// <inheritdoc cref="IActorClient.ReadAsync{TActor,TAnswer}"/>
    public Task<ActorReading<TAnswer>> ReadAsync<TAnswer>(IQuery<TAnswer> query, CancellationToken cancellationToken = default) =>
        client.ReadAsync<TActor, TAnswer>(name, query, cancellationToken);

    /// <inheritdoc cref="IActorClient.WatchAsync{TActor,TEvent}"/>
    public ActorSubscription<TEvent> WatchAsync<TEvent>(
        EventPosition? after = null, CancellationToken cancellationToken = default)
    {
        var (actors, actor) = (client, name);
        return new ActorSubscription<TEvent>(
            Callee<TActor>.Type,
            position => actors.WatchAsync<TActor, TEvent>(actor, position, cancellationToken),
            (position, stop) => actors.GetPositionAsync<TActor>(actor, position, stop),
            after);
    }
}

/// <summary>Finds actors by their names.</summary>
public static class ActorClientExtensions
{
    /// <summary>Returns an actor. This sends nothing.</summary>
    /// <typeparam name="TActor">The class of the actor.</typeparam>
    /// <param name="actors">Sends the messages.</param>
    /// <param name="name">The actor's name: any text of 1 to 255 characters.</param>
    /// <exception cref="ArgumentException">The name is empty or too long.</exception>
    public static ActorHandle<TActor> Get<TActor>(this IActorClient actors, string name)
        where TActor : ReplicatedActor
    {
        return ActorName.ProblemOf(name) is { } problem
            ? throw ActorName.Invalid(problem, nameof(name))
            : new ActorHandle<TActor>(actors, name);
    }
}
