using System.Reflection;
using Raft.ReplicatedActors.Typed;

namespace Raft.ReplicatedActors.Kinds;

/// <summary>The classes of actors that the source generator has found.</summary>
internal static class DeclaredActors
{
    /// <summary>Returns those of an assembly and of its references, without generic ones, in a fixed order.</summary>
    public static IEnumerable<Type> In(Assembly assembly)
    {
        var all = new List<Assembly> { assembly };
        for (var i = 0; i < all.Count; i++)
            all.AddRange(
                [.. all[i].GetCustomAttributes<ActorAssemblyAttribute>().Select(one => Assembly.Load(one.Name)).Except(all)]);
        return all.SelectMany(one => one.GetCustomAttributes<ActorClassAttribute>())
            .Select(one => one.Actor)
            .Where(actor => !actor.ContainsGenericParameters)
            .OrderBy(actor => actor.FullName, StringComparer.Ordinal);
    }
}
