namespace Raft.ReplicatedActors.Typed;

/// <summary>
/// The base of an actor's interface, whose key is a string. Callers need only the interface, and one class that derives from
/// <see cref="ReplicatedActor{TState}"/> implements it. Each method returns a task, and is a command unless it is
/// <see cref="ReadOnlyAttribute">read-only</see>.
/// </summary>
/// <remarks>
/// The log knows a method and its parameters by their names: keep the old one with <see cref="StoredNameAttribute"/> when you
/// rename it. A reference to an actor can be an argument, a result, or a part of a state.
/// </remarks>
/// <example>
/// <code>
/// public interface ICounter : IActor
/// {
///     Task&lt;int&gt; Add(int by);
/// }
///
/// public sealed class Counter : ReplicatedActor&lt;int&gt;, ICounter
/// {
///     public async Task&lt;int&gt; Add(int by) =&gt; State += by;
/// }
/// </code>
/// </example>
public interface IActor;

/// <summary>
/// The base of an actor's interface whose key is a <see cref="Guid"/>, a <c>long</c> or a string; or a compound key,
/// <c>(Guid, string)</c> or <c>(long, string)</c>.
/// </summary>
/// <typeparam name="TKey">
/// The type of the key. As the actor's name, it is written in its usual form, and a compound key with a slash between its parts.
/// </typeparam>
public interface IActor<TKey> : IActor;

/// <summary>An actor that can subscribe to the events of others, with <see cref="ActorCalls.SubscribeAsync"/>.</summary>
/// <typeparam name="TEvent">The class of the events. An actor can implement the interface for several.</typeparam>
public interface IActorSubscriber<TEvent> : IActor
{
    /// <summary>
    /// Handles an event like a durable message: once, and after the earlier ones of its publisher, which is
    /// <see cref="ActorContext.Sender"/>.
    /// </summary>
    /// <param name="value">The event.</param>
    [OneWay]
    Task OnEventAsync(TEvent value);
}
