using System.Reflection;

namespace Raft.ReplicatedActors;

/// <summary>
/// Code around the calls of all actors, for logging, validation or authorization. Register it as a singleton; the filter that was
/// registered first is the outermost. Each method calls <c>proceed</c> once, or throws to stop the call. It may replace the
/// exception of a call by another, but can't hide it.
/// </summary>
/// <example>
/// <code>builder.Services.AddSingleton&lt;IActorFilter, Audit&gt;();</code>
/// </example>
public interface IActorFilter
{
    /// <summary>Runs in the caller's process, around a command or query that somebody awaits, a watch or a listing.</summary>
    /// <param name="message">The message and its receiver.</param>
    /// <param name="proceed">Sends the message, and ends when the caller can have the result.</param>
    Task OnOutgoingAsync(ActorMessage message, Func<Task> proceed) => proceed();

    /// <summary>
    /// Runs around a handler and within its time limit, also for messages of actors and reminders, and before a watch or
    /// a listing is answered. An exception counts as the
    /// handler's: the state is unchanged, and an <see cref="ActorRefusedException"/> reaches the caller. Commands skip it
    /// while a member of their group runs a release without filters.
    /// </summary>
    /// <param name="message">The message and its receiver.</param>
    /// <param name="proceed">Runs the handler. Its outcome is not committed yet when it ends.</param>
    Task OnIncomingAsync(ActorMessage message, Func<Task> proceed) => proceed();
}

/// <summary>A command or query on its way to an actor.</summary>
/// <param name="Actor">The class of the actor; in a client that knows only its interface, that interface.</param>
/// <param name="Name">The name of the actor; for a listing or a search, the prefix.</param>
/// <param name="Body">The command or query.</param>
public sealed record ActorMessage(Type Actor, string Name, object Body)
{
    /// <summary>
    /// The method of the actor's interface, whose arguments are the properties of the body; null for a record. For a watch or a
    /// listing it is <c>WatchAsync</c> or <c>ListAsync</c> of <see cref="IActorClient"/>. For a search it is <c>States</c>, and
    /// the body is a <c>StateSearch</c>.
    /// </summary>
    public MethodInfo? Method { get; init; }

    /// <summary>
    /// For an incoming message of an actor: that actor. <c>RequestContext.User</c> says on whose behalf it acts.
    /// </summary>
    public ActorAddress? Sender { get; init; }

    /// <summary>
    /// The actors that the filter may call. Within a handler its calls are the handler's, and so a part of its transaction. A
    /// unit test sets it to a fake.
    /// </summary>
    public IActorClient Actors { get; init; } = null!;
}
