using System.Reflection;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using Raft.ReplicatedActors.States;
using Raft.ReplicatedActors.Typed;

namespace Raft.ReplicatedActors.Kinds;

/// <summary>
/// Tells from its code whether a handler can learn anything from outside the actors. It can do so only through a service, a
/// static field, or a part of .NET that does more than compute. At run time, such a call may leave no trace.
/// </summary>
internal static class HandlerInputs
{
    /// <summary>A handler that uses more methods counts as unknown.</summary>
    private const int MaxMethods = 500;

    private static readonly string[] Computing =
    [
        "System.Buffers", "System.Collections", "System.Globalization", "System.Linq", "System.Numerics", "System.Runtime",
        "System.Text", "System.Threading", "Microsoft.Extensions.Logging",
    ];

    private static readonly Type[] OfProcess = [typeof(AppContext), typeof(AppDomain), typeof(Console), typeof(Environment)];

    /// <summary>Whether its code proves that it uses only its arguments, its state, the clock and other actors.</summary>
    public static bool AreOnlyActors(MethodInfo handler) => AreOnlyActors(handler, []);

    private static bool AreOnlyActors(MethodBase method, HashSet<MethodBase> seen)
    {
        if (!seen.Add(method)) return true;
        var machine = method.GetCustomAttribute<StateMachineAttribute>()?.StateMachineType;
        var code = MethodCode.Of(machine?.GetMethod(nameof(IAsyncStateMachine.MoveNext), Fields.Own) ?? method);
        return seen.Count <= MaxMethods && code.Count > 0 && code.TrueForAll(one => one.Member switch
        {
            FieldInfo field => IsInert(field),
            MethodBase used => IsKnown(used.DeclaringType!) || (!IsUnknown(used) && AreOnlyActors(used, seen)),
            _ => true,
        });
    }

    /// <summary>Any other object was reached through an argument, the state, or a field that is examined too.</summary>
    private static bool IsInert(FieldInfo field)
    {
        var (owner, type) = (field.DeclaringType!, field.FieldType);
        if (owner.Name.StartsWith('<') || IsKnown(owner) || type == typeof(TimeProvider) || type.IsAssignableTo(typeof(ILogger)))
            return true;
        return field.IsStatic
            ? field.IsInitOnly && (type.IsSealed || Immutability.IsCollection(type)) && Immutability.IsDeep(type)
            : !owner.IsAssignableTo(typeof(ReplicatedActor)) || StateAliases.HoldsNothing(type);
    }

    private static bool IsKnown(Type owner) => owner.Assembly == typeof(IActor).Assembly || owner.IsArray
        || (owner.IsInterface && owner.IsAssignableTo(typeof(IActor)))
        || (owner.Namespace is { } name && !OfProcess.Contains(owner)
            && (name == "System" || Array.Exists(Computing, part => name.StartsWith(part, StringComparison.Ordinal))));

    /// <summary>A derived actor may override a method with one that uses its services.</summary>
    private static bool IsUnknown(MethodBase used) => Fields.IsOfDotNet(used.DeclaringType!)
        || (used is { IsVirtual: true, IsFinal: false, DeclaringType: { IsSealed: false } owner }
            && (owner.IsInterface || owner.IsAssignableTo(typeof(ReplicatedActor))));
}
