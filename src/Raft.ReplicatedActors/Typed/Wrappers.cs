using Raft.ReplicatedActors.States;

namespace Raft.ReplicatedActors.Typed;

/// <summary>Tells a decorator, which passes its calls on to an actor, from a test's fake.</summary>
internal static class Wrappers
{
    /// <summary>Whether it holds a reference or what gives one, also in a further wrapper or in a function's closure.</summary>
    public static bool CanReachActors(object? wrapper) =>
        Reaches(wrapper, new HashSet<object>(ReferenceEqualityComparer.Instance));

    private static bool Reaches(object? holder, HashSet<object> seen) =>
        holder is not null && seen.Add(holder) && Fields.Of(holder.GetType()).Any(field => field.GetValue(holder) switch
        {
            ActorProxy or IActorClient or IServiceProvider => true,
            IActor inner => Reaches(inner, seen),
            Delegate function => Reaches(function.Target, seen),
            _ => false,
        });
}
