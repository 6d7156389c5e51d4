using System.Reflection;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using Raft.ReplicatedActors.States;
using Raft.ReplicatedActors.Typed;

namespace Raft.ReplicatedActors.Kinds;

/// <summary>
/// Tells whether a query can reach code that sets members by reflection. It only saves a <see cref="MemberSnapshot"/> that could
/// find nothing, and which takes time for each member of the state.
/// </summary>
internal static class MapperUse
{
    /// <summary>A handler that uses more methods counts as unknown.</summary>
    private const int MaxMethods = 500;

    private static readonly string[] Computing =
    [
        "System.Buffers", "System.Collections", "System.Globalization", "System.Linq", "System.Numerics", "System.Runtime",
        "System.Text", "System.Threading", "Microsoft.Extensions.Logging",
    ];

    public static bool IsRuledOut(MethodInfo handler) => IsRuledOut(handler, []);

    private static bool IsRuledOut(MethodBase method, HashSet<MethodBase> seen)
    {
        if (!seen.Add(method)) return true;
        var machine = method.GetCustomAttribute<StateMachineAttribute>()?.StateMachineType;
        var code = MethodCode.Of(machine?.GetMethod(nameof(IAsyncStateMachine.MoveNext), Fields.Own) ?? method);
        return seen.Count <= MaxMethods && code.Count > 0 && code.TrueForAll(one => one.Member switch
        {
            FieldInfo field => IsInert(field),
            MethodBase used => IsKnown(used.DeclaringType!) || (!IsUnknown(used) && IsRuledOut(used, seen)),
            _ => true,
        });
    }

    /// <summary>Any other object was reached through an argument, the state, or a field that is examined too.</summary>
    private static bool IsInert(FieldInfo field)
    {
        var (owner, type) = (field.DeclaringType!, field.FieldType);
        return owner.Name.StartsWith('<') || IsKnown(owner) || type == typeof(TimeProvider)
            || type.IsAssignableTo(typeof(ILogger)) || (field.IsStatic
                ? (type.IsSealed || Immutability.IsCollection(type)) && Immutability.IsDeep(type)
                : !owner.IsAssignableTo(typeof(ReplicatedActor)) || StateAliases.HoldsNothing(type));
    }

    private static bool IsKnown(Type owner) => owner.Assembly == typeof(IActor).Assembly || owner.IsArray
        || (owner.IsInterface && owner.IsAssignableTo(typeof(IActor)))
        || (owner.Namespace is { } name
            && (name == "System" || Array.Exists(Computing, part => name.StartsWith(part, StringComparison.Ordinal))));

    /// <summary>A derived actor may override a method with one that uses its services.</summary>
    private static bool IsUnknown(MethodBase used) => Fields.IsOfDotNet(used.DeclaringType!)
        || (used is { IsVirtual: true, IsFinal: false, DeclaringType: { IsSealed: false } owner }
            && (owner.IsInterface || owner.IsAssignableTo(typeof(ReplicatedActor))));
}
