using System.Reflection;
using System.Runtime.CompilerServices;
using Raft.ReplicatedActors.States;

namespace Raft.ReplicatedActors.Kinds;

/// <summary>A timer gets the method of a class, and the attributes of that may be on an interface.</summary>
internal static class TimerMethods
{
    /// <summary>Whether it is a transaction of the actor, or a lambda that only calls one.</summary>
    public static bool RunsTransaction(Type actor, MethodInfo tick) => IsTransaction(actor, tick)
        || (tick.Name.StartsWith('<') && UserCode.OrDefault(() => CallsOf(tick)) is [var only] && IsTransaction(actor, only));

    private static bool IsTransaction(Type actor, MethodInfo method) => method.DeclaringType!.IsAssignableFrom(actor)
        && !method.DeclaringType.IsInterface
        && (method.IsDefined(typeof(TransactionAttribute)) || actor.GetInterfaces().Select(actor.GetInterfaceMap).Any(map =>
            map.TargetMethods.Zip(map.InterfaceMethods).Any(pair => pair.Second.IsDefined(typeof(TransactionAttribute))
                && pair.First.GetBaseDefinition().HasSameMetadataDefinitionAs(method.GetBaseDefinition()))));

    /// <summary>Returns the methods that it may await.</summary>
    private static MethodInfo[] CallsOf(MethodInfo lambda)
    {
        var machine = lambda.GetCustomAttribute<StateMachineAttribute>()?.StateMachineType;
        var code = MethodCode.Of(machine?.GetMethod(nameof(IAsyncStateMachine.MoveNext), Fields.Own) ?? lambda);
        return [.. code.Select(one => one.Member).OfType<MethodInfo>()
            .Where(used => used.ReturnType.GetMethod("GetAwaiter") is not null && !Fields.IsOfDotNet(used.DeclaringType!))];
    }
}
