using Akka.Actor;

namespace Raft.Actors.Configuration;

/// <summary>Objects that exist once in each ActorSystem.</summary>
internal static class SystemExtensions
{
    /// <summary>Returns the system's extension of a type. The first call creates it.</summary>
    public static T GetOrAdd<T>(this ActorSystem system, Func<ExtendedActorSystem, T> create)
        where T : class, IExtension =>
        system.HasExtension<T>() ? system.GetExtension<T>() : (T)system.RegisterExtension(new Provider<T>(create));

    private sealed class Provider<T>(Func<ExtendedActorSystem, T> create) : ExtensionIdProvider<T>
        where T : IExtension
    {
        public override T CreateExtension(ExtendedActorSystem system) => create(system);
    }
}
