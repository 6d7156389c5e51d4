namespace Raft.ReplicatedActors;

/// <summary>Stands for the class that implements an interface, where <see cref="IActorClient"/> needs a class.</summary>
/// <typeparam name="TInterface">The interface.</typeparam>
internal abstract class ActorOf<TInterface> : ReplicatedActor<object>;

/// <summary>What the program has named when it called an actor.</summary>
/// <typeparam name="TActor">The type argument of a method of <see cref="IActorClient"/>.</typeparam>
internal static class Callee<TActor>
{
    /// <summary>A class of actors, or an interface.</summary>
    public static readonly Type Type =
        typeof(TActor).IsGenericType && typeof(TActor).GetGenericTypeDefinition() == typeof(ActorOf<>)
            ? typeof(TActor).GenericTypeArguments[0]
            : typeof(TActor);
}
