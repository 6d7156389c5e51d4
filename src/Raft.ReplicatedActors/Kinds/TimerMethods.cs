using System.Reflection;

namespace Raft.ReplicatedActors.Kinds;

/// <summary>A timer gets the method of a class, and the attributes of that may be on an interface.</summary>
internal static class TimerMethods
{
    public static bool IsTransaction(Type actor, MethodInfo method) => method.DeclaringType!.IsAssignableFrom(actor)
        && !method.DeclaringType.IsInterface
        && (method.IsDefined(typeof(TransactionAttribute)) || actor.GetInterfaces().Select(actor.GetInterfaceMap).Any(map =>
            map.TargetMethods.Zip(map.InterfaceMethods).Any(pair => pair.Second.IsDefined(typeof(TransactionAttribute))
                && pair.First.GetBaseDefinition().HasSameMetadataDefinitionAs(method.GetBaseDefinition()))));
}
