using System.Reflection;

namespace Raft.ReplicatedActors;

/// <summary>
/// The name by which the log knows an actor, a command, a query, an event or an emitted effect; or an actor's interface, one of
/// its methods or their parameters. Without it that is the name in the code. Set it to the old name when you rename one. A
/// generic type keeps its type arguments after the name.
/// </summary>
/// <param name="name">The name.</param>
[AttributeUsage(
    AttributeTargets.Class | AttributeTargets.Struct | AttributeTargets.Interface | AttributeTargets.Method
    | AttributeTargets.Parameter,
    Inherited = false)]
public sealed class StoredNameAttribute(string name) : Attribute
{
    /// <summary>The name.</summary>
    public string Name => name;

    /// <summary>Returns <see cref="StoredName.Short"/>, without working out the other names.</summary>
    internal static string Of(Type type) => type.GetCustomAttribute<StoredNameAttribute>()?.Name ?? type.Name;
}
