using System.ComponentModel;
using Raft.ReplicatedActors.Topics;
using Raft.ReplicatedActors.Typed;

[assembly: ActorProxy(typeof(ITopic<>), typeof(ITopicProxy<>))]

namespace Raft.ReplicatedActors.Topics;

/// <summary>
/// A name to which any actor or client publishes events. It is an actor: clients watch it, and actors subscribe to it. They get
/// each event once, and all in the same order. A class that derives from <see cref="Topic{TEvent}"/> implements it.
/// </summary>
/// <typeparam name="TEvent">The class of the events, or a base class or interface of several.</typeparam>
public interface ITopic<TEvent> : IActor
{
    /// <summary>
    /// Publishes an event. A handler's event is committed with its command; any other caller waits until the event is durable.
    /// Nobody waits for the subscribers.
    /// </summary>
    /// <param name="value">The event, of at most 128 KiB.</param>
    /// <param name="cancellationToken">Stops waiting, not the event.</param>
    /// <exception cref="ActorRefusedException">The topic has too many events that it has not passed on yet.</exception>
    [OneWay]
    Task PublishAsync(TEvent value, CancellationToken cancellationToken = default);

    /// <summary>
    /// Removes the topic; from a handler, after that one's events. Watchers still get its last events, and the next event begins
    /// a new topic.
    /// </summary>
    /// <param name="cancellationToken">Stops waiting, not the deletion.</param>
    /// <exception cref="ActorRefusedException">It has explicit subscribers, or events that it has not passed on yet.</exception>
    [OneWay, FreesSpace]
    Task DeleteAsync(CancellationToken cancellationToken = default);
}

/// <summary>What the source generator would make for <see cref="ITopic{TEvent}"/>. It is for generated code.</summary>
/// <typeparam name="TEvent">The type of the events.</typeparam>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ITopicProxy<TEvent> : ActorProxy<ITopic<TEvent>>, ITopic<TEvent>
{
    Task ITopic<TEvent>.PublishAsync(TEvent value, CancellationToken cancellationToken) =>
        OneWay(new PublishAsyncCall(value), cancellationToken);

    Task ITopic<TEvent>.DeleteAsync(CancellationToken cancellationToken) => OneWay(new DeleteAsyncCall(), cancellationToken);

    /// <summary>An event on its way to a topic.</summary>
    /// <param name="Value">The event.</param>
    [StoredName(IPublishCall.Name)]
    public sealed record PublishAsyncCall(TEvent Value) : ICommand, IPublishCall
    {
        object? IPublishCall.Event => Value;
    }

    /// <summary>The deletion of a topic.</summary>
    [StoredName(nameof(ITopic<>.DeleteAsync))]
    public sealed record DeleteAsyncCall : ICommand;
}
