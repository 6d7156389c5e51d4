using Raft.Actors.Clients;

namespace Raft.ReplicatedActors;

/// <summary>An event that an actor has published.</summary>
/// <typeparam name="TEvent">The type of the event.</typeparam>
/// <param name="Event">The event.</param>
/// <param name="Position">Watch after it to get the events that follow this one.</param>
public sealed record ActorEvent<TEvent>(TEvent Event, EventPosition Position);

/// <summary>The answer to a query, and the place among the actor's events at which it was true.</summary>
/// <typeparam name="TAnswer">The type of the answer.</typeparam>
/// <param name="Answer">The answer.</param>
/// <param name="Position">Watch after it to get exactly the events that the answer does not reflect.</param>
public sealed record ActorReading<TAnswer>(TAnswer Answer, EventPosition Position);

/// <summary>
/// A subscription can't continue without a gap: the actor has dropped events that follow the position, or the position is from
/// another history, such as the time before a restore. Read the actor's state again, and watch from there.
/// </summary>
/// <param name="message">Which actor and position, as a sentence.</param>
public sealed class EventsLostException(string message) : Exception(message);

/// <summary>The events of an actor. Nothing is sent until it is enumerated.</summary>
/// <typeparam name="TEvent">The type of the events.</typeparam>
public sealed class ActorSubscription<TEvent> : IAsyncEnumerable<ActorEvent<TEvent>>
{
    private readonly Func<EventPosition?, IAsyncEnumerable<ActorEvent<TEvent>>> _watch;
    private readonly Func<EventPosition?, CancellationToken, Task<EventPosition>> _find;
    private readonly EventPosition? _after;
    private readonly Type _actor;

    internal ActorSubscription(
        Type actor,
        Func<EventPosition?, IAsyncEnumerable<ActorEvent<TEvent>>> watch,
        Func<EventPosition?, CancellationToken, Task<EventPosition>> find,
        EventPosition? after) => (_actor, _watch, _find, _after) = (actor, watch, find, after);

    /// <summary>Returns the same subscription from another position.</summary>
    /// <param name="position">The position.</param>
    public ActorSubscription<TEvent> After(EventPosition position) => new(_actor, _watch, _find, position);

    /// <summary>
    /// Checks the subscription's position, or gets the present one if it has none. Pass the result to <see cref="After"/> to be
    /// sure of all events from this moment on, however late the enumeration begins.
    /// </summary>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="EventsLostException">The events after the position are lost.</exception>
    /// <exception cref="RaftClientException">No node answered, or this process has too many subscriptions.</exception>
    public Task<EventPosition> GetStartAsync(CancellationToken cancellationToken = default) => _find(_after, cancellationToken);

    /// <summary>
    /// Returns a name that tells the class of an event from the other classes of this subscription, for those who get it as text:
    /// <c>Created</c>, <c>Changed&lt;Order&gt;</c>, or <c>Shop.Orders.Created</c> if there are two of that name.
    /// </summary>
    /// <param name="value">The event.</param>
    public string NameOf(TEvent value)
    {
        ArgumentNullException.ThrowIfNull(value);
        var (type, name) = (value.GetType(), StoredName.Of(value.GetType()));
        var hasNamesake = ProgramTypes.Named(name.Short, _actor.Assembly, typeof(TEvent).Assembly, type.Assembly)
            .Where(other => !other.IsAbstract && other.IsAssignableTo(typeof(TEvent)))
            .Select(StoredName.Of)
            .Any(other => other.Local == name.Local && other.Full != name.Full);
        return hasNamesake ? name.Full : name.Local;
    }

    /// <inheritdoc/>
    public IAsyncEnumerator<ActorEvent<TEvent>> GetAsyncEnumerator(CancellationToken cancellationToken = default) =>
        _watch(_after).GetAsyncEnumerator(cancellationToken);
}
