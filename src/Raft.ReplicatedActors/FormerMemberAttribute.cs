using System.Reflection;

namespace Raft.ReplicatedActors;

/// <summary>
/// Says that a name in stored data is gone on purpose. Without it, a build that has lost one name and gained another leaves such
/// data alone, because that may be a rename. The error has the line to add.
/// </summary>
/// <remarks>
/// On a stored type it names a member, whose data is dropped, or the former name of an element of a tuple. On a method of an
/// actor's interface it names a parameter, and on an actor's class an event.
/// </remarks>
/// <param name="name">The name, as it is stored.</param>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Struct | AttributeTargets.Method, AllowMultiple = true)]
public sealed class FormerMemberAttribute(string name) : Attribute
{
    /// <summary>The name, as it is stored.</summary>
    public string Name => name;

    internal static IEnumerable<string> Of(Type type) =>
        type.GetCustomAttributes<FormerMemberAttribute>(inherit: true).Select(one => one.Name);
}
