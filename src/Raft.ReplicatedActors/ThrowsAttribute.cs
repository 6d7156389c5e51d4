namespace Raft.ReplicatedActors;

/// <summary>
/// Lets callers catch an exception of a handler as it is, in place of an <see cref="ActorFailedException"/>. It has its message,
/// its <see cref="Exception.Data"/> and the fields of its class. Put it on a method of an actor's interface, on the whole
/// interface, or on a command or query.
/// </summary>
/// <param name="exception">The class of the exception. Those that derive from it count too.</param>
[AttributeUsage(
    AttributeTargets.Method | AttributeTargets.Interface | AttributeTargets.Class | AttributeTargets.Struct,
    AllowMultiple = true)]
public sealed class ThrowsAttribute(Type exception) : Attribute
{
    /// <summary>The class of the exception.</summary>
    public Type Exception => exception;
}
