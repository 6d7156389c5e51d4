namespace Raft.ReplicatedActors.Typed;

/// <summary>
/// Makes a method of an actor's interface a query. It sees the committed state, waits for no command, and is not written to the
/// log. Nothing that it changes is stored.
/// </summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class ReadOnlyAttribute : Attribute;

/// <summary>
/// Makes a method of an actor's interface a durable message, like one of <see cref="ActorContext.Tell"/>. An actor that calls it
/// does not wait: the message leaves when the caller's command is committed, and takes effect once. Any other caller waits until
/// the actor has handled it, because nothing would send it again.
/// </summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class OneWayAttribute : Attribute;
