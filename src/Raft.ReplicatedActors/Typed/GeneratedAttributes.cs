using System.ComponentModel;

namespace Raft.ReplicatedActors.Typed;

/// <summary>For generated code: names the proxy of an actor's interface.</summary>
/// <param name="actor">The interface.</param>
/// <param name="proxy">The proxy. Its nested types are the messages of the interface's own methods.</param>
[AttributeUsage(AttributeTargets.Assembly, AllowMultiple = true), EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ActorProxyAttribute(Type actor, Type proxy) : Attribute
{
    /// <summary>The interface.</summary>
    public Type Actor => actor;

    /// <summary>The proxy.</summary>
    public Type Proxy => proxy;
}

/// <summary>For generated code: names a class of actors in this assembly.</summary>
/// <param name="actor">The class.</param>
/// <param name="synchronous">Its methods that never wait. An actor runs such commands without waiting for each commit.</param>
[AttributeUsage(AttributeTargets.Assembly, AllowMultiple = true), EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ActorClassAttribute(Type actor, params string[] synchronous) : Attribute
{
    /// <summary>The class.</summary>
    public Type Actor => actor;

    /// <summary>The names of the methods that never wait. A name stands for all its overloads.</summary>
    public IReadOnlyList<string> Synchronous => synchronous;
}

/// <summary>For generated code: names a referenced assembly with actors, since the compiler drops an unused reference.</summary>
/// <param name="name">The name of the assembly.</param>
[AttributeUsage(AttributeTargets.Assembly, AllowMultiple = true), EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ActorAssemblyAttribute(string name) : Attribute
{
    /// <summary>The name of the assembly.</summary>
    public string Name => name;
}

/// <summary>For generated code: names a handler that always assigns a member of the state, and so creates its actor.</summary>
/// <param name="actor">The class.</param>
/// <param name="handler">The name of the method; for a record, as in <c>Handle(Deposit)</c>.</param>
[AttributeUsage(AttributeTargets.Assembly, AllowMultiple = true), EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ActorSetterAttribute(Type actor, string handler) : Attribute
{
    /// <summary>The class.</summary>
    public Type Actor => actor;

    /// <summary>The name of the method.</summary>
    public string Handler => handler;
}

/// <summary>For generated code: names a handler that awaits nothing but calls of actors.</summary>
/// <param name="actor">The class.</param>
/// <param name="handler">The name of the method; for a record, as in <c>Handle(Deposit)</c>.</param>
/// <param name="awaited">The names of the interfaces that it calls, any of which may be a stateless worker's.</param>
[AttributeUsage(AttributeTargets.Assembly, AllowMultiple = true), EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ActorRelayAttribute(Type actor, string handler, params string[] awaited) : Attribute
{
    /// <summary>The names of the interfaces that it calls.</summary>
    public IReadOnlyList<string> Awaited => awaited;

    /// <summary>The class.</summary>
    public Type Actor => actor;

    /// <summary>The name of the method.</summary>
    public string Handler => handler;
}

/// <summary>For generated code: names a handler that would lose data, so that its commands fail.</summary>
/// <param name="actor">The class.</param>
/// <param name="handler">The name of the method; for a record, as in <c>Handle(Deposit)</c>.</param>
/// <param name="message">What is wrong and what to do, as a sentence.</param>
[AttributeUsage(AttributeTargets.Assembly, AllowMultiple = true), EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ActorMistakeAttribute(Type actor, string handler, string message) : Attribute
{
    /// <summary>The class.</summary>
    public Type Actor => actor;

    /// <summary>The name of the method.</summary>
    public string Handler => handler;

    /// <summary>What is wrong and what to do.</summary>
    public string Message => message;
}
