using Microsoft.AspNetCore.Http;
using Raft.Actors.AspNetCore.Http;
using Raft.ReplicatedActors;

namespace Raft.Actors.AspNetCore;

/// <summary>Sends the events of replicated actors to browsers.</summary>
public static class ActorSubscriptionExtensions
{
    /// <summary>
    /// Answers a request with server-sent events. Each has its position as its id, and its data in the application's JSON. A
    /// browser that reconnects, to any process, continues after its <c>Last-Event-ID</c>.
    /// </summary>
    /// <remarks>
    /// An event of the class <typeparamref name="TEvent"/> has no name, so <c>onmessage</c> gets it; one of a derived class has
    /// that class's name. The event <c>position</c> opens the stream and keeps it alive. If events are lost, the stream ends with
    /// the event <c>lost</c>, and a request from that position gets 410.
    /// </remarks>
    /// <typeparam name="TEvent">The type of the events.</typeparam>
    /// <param name="subscription">The events for a request without <c>Last-Event-ID</c>.</param>
    public static IResult ToServerSentEvents<TEvent>(this ActorSubscription<TEvent> subscription)
    {
        ArgumentNullException.ThrowIfNull(subscription);
        return new ActorEventStream<TEvent>(subscription);
    }
}
