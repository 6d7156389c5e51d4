using System.Globalization;
using Raft.Actors.Protocol;

namespace Raft.ReplicatedActors.Typed;

/// <summary>Gets references to actors by their interfaces, and says how they send.</summary>
public static class ActorReferences
{
    /// <summary>Returns an actor. This sends nothing: the actor exists as soon as it gets a command.</summary>
    /// <typeparam name="TActor">The interface of the actor.</typeparam>
    /// <param name="actors">Sends the calls.</param>
    /// <param name="key">
    /// Any text of 1 to 255 characters; or the Guid or integer of an <see cref="IActor{TKey}"/> as text.
    /// </param>
    /// <exception cref="ArgumentException">It is not such a key.</exception>
    // With a string, a class that implements an interface would make Get<TheClass> of ActorClientExtensions ambiguous.
    public static TActor Get<TActor>(this IActorClient actors, ReadOnlySpan<char> key)
        where TActor : IActor => Refer<TActor>(key.ToString(), new CallOptions { Client = actors });

    /// <summary>Returns an actor. This sends nothing: the actor exists as soon as it gets a command.</summary>
    /// <typeparam name="TActor">The interface of the actor.</typeparam>
    /// <param name="actors">Sends the calls.</param>
    /// <param name="key">The actor's key.</param>
    public static TActor Get<TActor>(this IActorClient actors, Guid key)
        where TActor : IActor<Guid> => actors.Get<TActor>(key.ToString());

    /// <inheritdoc cref="Get{TActor}(IActorClient, Guid)"/>
    public static TActor Get<TActor>(this IActorClient actors, long key)
        where TActor : IActor<long> => actors.Get<TActor>(key.ToString(CultureInfo.InvariantCulture));

    /// <summary>Returns another actor for a handler. Its calls behave as <see cref="ActorContext.Get"/> describes.</summary>
    /// <typeparam name="TActor">The interface of the actor.</typeparam>
    /// <param name="context">The handler's context.</param>
    /// <param name="key">The actor's key.</param>
    /// <exception cref="ActorRefusedException">It is not a key of such an actor.</exception>
    public static TActor Get<TActor>(this ActorContext context, string key)
        where TActor : IActor => Refusing<TActor>(key, new CallOptions { Context = context });

    /// <inheritdoc cref="Get{TActor}(ActorContext, string)" path="/*[not(self::exception)]"/>
    public static TActor Get<TActor>(this ActorContext context, Guid key)
        where TActor : IActor<Guid> => context.Get<TActor>(key.ToString());

    /// <inheritdoc cref="Get{TActor}(ActorContext, Guid)"/>
    public static TActor Get<TActor>(this ActorContext context, long key)
        where TActor : IActor<long> => context.Get<TActor>(key.ToString(CultureInfo.InvariantCulture));

    /// <summary>Lists the names of the actors with an interface, like <see cref="IActorClient.ListAsync"/>.</summary>
    /// <typeparam name="TActor">The interface.</typeparam>
    /// <param name="actors">Sends the queries.</param>
    /// <param name="prefix">The start of the names; empty for all.</param>
    /// <param name="after">The last name that the caller has; empty to begin with the first.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public static IAsyncEnumerable<string> ListAsync<TActor>(
        this IActorClient actors, string prefix = "", string after = "", CancellationToken cancellationToken = default)
        where TActor : IActor => actors.ListAsync<ActorOf<TActor>>(prefix, after, cancellationToken);

    /// <summary>Returns an actor's name, which is its key as text.</summary>
    /// <param name="actor">A reference, or <c>this</c> in an actor or a stateless worker.</param>
    /// <exception cref="ArgumentException">It is neither, but for example a fake.</exception>
    public static string GetName(this IActor actor) =>
        IdempotencyGuard.Behind(actor) is ReplicatedActor own ? own.Context.Name
        : IdempotencyGuard.Behind(actor) is StatelessWorker worker ? worker.Name
        : ProxyOf(actor).Name;

    /// <summary>Returns an actor's key.</summary>
    /// <typeparam name="TKey">The type of the key.</typeparam>
    /// <inheritdoc cref="GetName" path="/*[not(self::summary)]"/>
    public static TKey GetKey<TKey>(this IActor<TKey> actor)
        where TKey : IParsable<TKey> => TKey.Parse(actor.GetName(), CultureInfo.InvariantCulture);

    /// <summary>
    /// Returns a reference for one command that the caller may send again. It takes effect once, and each repetition gets the
    /// first result. Another command with the same key is refused. Within a transaction, or as a message, reminder or timer of an
    /// actor, the command throws an <see cref="ActorDefinitionException"/>.
    /// </summary>
    /// <typeparam name="TActor">The interface of the actor.</typeparam>
    /// <param name="actor">
    /// A reference. Outside a handler it can also be a test's fake, which ignores the key. If such an object passes a command on
    /// to a real actor, as a decorator does, that command throws an <see cref="ActorDefinitionException"/>.
    /// </param>
    /// <param name="key">Identifies the command; null for none.</param>
    /// <exception cref="ActorDefinitionException">
    /// It is not a reference, and either a handler passes it or its declared type is not an interface.
    /// </exception>
    public static TActor WithIdempotencyKey<TActor>(this TActor actor, IdempotencyKey? key)
        where TActor : IActor => actor is ActorProxy proxy ? (TActor)(object)proxy.With(proxy.Options with { Key = key })
        : key is null ? actor
        : IdempotencyGuard.Around(actor);

    /// <summary>Returns a reference whose read-only methods have another consistency than linearizable.</summary>
    /// <typeparam name="TActor">The interface of the actor.</typeparam>
    /// <param name="actor">A reference.</param>
    /// <param name="consistency">How recent the answers must be.</param>
    public static TActor WithConsistency<TActor>(this TActor actor, ReadConsistency consistency)
        where TActor : IActor =>
        actor is ActorProxy proxy ? (TActor)(object)proxy.With(proxy.Options with { Consistency = consistency }) : actor;

    /// <summary>Gets the events that an actor publishes, like <see cref="IActorClient.WatchAsync"/>.</summary>
    /// <typeparam name="TEvent">A class of events; or a base class, an interface or <see cref="object"/> for several.</typeparam>
    /// <param name="actor">A reference.</param>
    /// <param name="after">The position of the last event that the caller has; null for the events from now on.</param>
    /// <param name="cancellationToken">Ends the subscription.</param>
    public static ActorSubscription<TEvent> WatchAsync<TEvent>(
        this IActor actor, EventPosition? after = null, CancellationToken cancellationToken = default) =>
        ProxyOf(actor).Watch<TEvent>(after, cancellationToken);

    /// <summary>Calls a read-only method, and also gets the position from which to watch what happens next.</summary>
    /// <typeparam name="TActor">The interface of the actor.</typeparam>
    /// <typeparam name="TAnswer">The type of the answer.</typeparam>
    /// <param name="actor">A reference.</param>
    /// <param name="query">Calls the method, as in <c>room =&gt; room.History()</c>.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="ActorDefinitionException">The function does not call one read-only method.</exception>
    public static Task<ActorReading<TAnswer>> ReadAsync<TActor, TAnswer>(
        this TActor actor, Func<TActor, Task<TAnswer>> query, CancellationToken cancellationToken = default)
        where TActor : IActor
    {
        ArgumentNullException.ThrowIfNull(query);
        var proxy = ProxyOf(actor);
        proxy.RequireOneCall(query);
        return proxy.ReadAsync(
            proxy.MessageOf<TActor>(one => query(one)) as IQuery<TAnswer>
                ?? throw new ActorDefinitionException("ReadAsync needs a method that is marked [ReadOnly]."),
            cancellationToken);
    }

    internal static ActorProxy ProxyOf(IActor actor) => actor as ActorProxy ?? throw new ArgumentException(
        $"{actor?.GetType().Name ?? "Null"} is not a reference to an actor: pass the result of Get.", nameof(actor));

    /// <summary>Returns a reference for a handler or a workflow, whose key may stem from its caller.</summary>
    /// <exception cref="ActorRefusedException">It is not a key of such an actor.</exception>
    internal static TActor Refusing<TActor>(string key, CallOptions options)
    {
        try
        {
            return Refer<TActor>(key, options);
        }
        catch (ArgumentException e)
        {
            throw new ActorRefusedException((e.InnerException ?? e).Message);
        }
    }

    private static TActor Refer<TActor>(string key, CallOptions options) =>
        (TActor)(object)ActorInterface.Of(typeof(TActor)).Refer(key).With(options);
}
