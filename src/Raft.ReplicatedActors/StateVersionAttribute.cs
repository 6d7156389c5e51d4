using System.Reflection;

namespace Raft.ReplicatedActors;

/// <summary>
/// The version of an actor's state. Increase it when stored states need a migration, and add that with
/// <c>ReplicatedActorsOptions.Migrate</c>. A state without the attribute has version 1.
/// </summary>
/// <param name="version">The version, from 1 to 65,535.</param>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Interface, Inherited = false)]
public sealed class StateVersionAttribute(int version) : Attribute
{
    /// <summary>The version, from 1 to 65,535.</summary>
    public int Version => version;

    /// <exception cref="ActorDefinitionException">The version is out of range.</exception>
    internal static int Of(Type state) => (state.GetCustomAttribute<StateVersionAttribute>()?.Version ?? 1) switch
    {
        >= 1 and <= ushort.MaxValue and var known => known,
        var other => throw new ActorDefinitionException($"{state.Name} has [StateVersion({other})]; use 1 to {ushort.MaxValue}."),
    };
}
