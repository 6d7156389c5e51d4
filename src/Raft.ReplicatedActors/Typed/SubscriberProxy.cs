using Raft.ReplicatedActors.Typed;

[assembly: ActorProxy(typeof(IActorSubscriber<>), typeof(IActorSubscriberProxy<>))]

namespace Raft.ReplicatedActors.Typed;

/// <summary>What the source generator would make for <see cref="IActorSubscriber{TEvent}"/>. It is for generated code.</summary>
/// <typeparam name="TEvent">The class of the events.</typeparam>
[System.ComponentModel.EditorBrowsable(System.ComponentModel.EditorBrowsableState.Never)]
public sealed class IActorSubscriberProxy<TEvent> : ActorProxy<IActorSubscriber<TEvent>>, IActorSubscriber<TEvent>
{
    /// <inheritdoc/>
    public Task OnEventAsync(TEvent value) => OneWay(new OnEventAsyncCall(value), CancellationToken.None);

    /// <summary>An event on its way to a subscriber.</summary>
    /// <param name="Value">The event.</param>
    [StoredName(nameof(OnEventAsync))]
    public sealed record OnEventAsyncCall(TEvent Value) : ICommand;
}
