using System.Collections;
using System.Collections.Concurrent;
using System.Reflection;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Raft.ReplicatedActors.States;

namespace Raft.ReplicatedActors.Kinds;

/// <summary>
/// Tells whether fields of an actor refer to a part of its state. If the state were read anew, a change through such a field
/// would go to the former copy and be lost. Thread-safe.
/// </summary>
/// <param name="state">The type of the state.</param>
internal sealed class StateAliases(Type state)
{
    /// <summary>A generic type can contain ever larger types of its own kind.</summary>
    private const int MaxTypes = 1000;

    /// <summary>How many objects behind the fields are looked at, nearest first. This bounds the cost of a command.</summary>
    private const int MaxHeld = 1000;

    private const int MaxParts = 1_000_000;

    private static readonly ConcurrentDictionary<Type, FieldInfo[]> References = new();

    private readonly Type[] _parts = ClassesIn(state);

    /// <summary>Whether the type of a field names a class that the state has too.</summary>
    public bool AreLikely(FieldInfo field) =>
        ClassesIn(field.FieldType).Any(held => _parts.Any(part => held.IsAssignableFrom(part) || part.IsAssignableFrom(held)));

    /// <summary>Whether one of the fields reaches a part of the state now. With too many objects to tell, they may.</summary>
    public bool Exist(FieldInfo[] fields, ReplicatedActor actor)
    {
        if (fields.Length == 0 || _parts.Length == 0) return false;
        var held = Held(fields, actor, out var isWhole);
        return !isWhole || (held.Count > 0 && (Reach([actor.CurrentState], MaxParts, out isWhole).Overlaps(held) || !isWhole));
    }

    /// <summary>Whether a value of this type has no part that can change.</summary>
    public static bool HoldsNothing(Type type) => type.IsPrimitive || type.IsPointer
        || (PlainTypes.IsScalar(type) && type != typeof(byte[]) && type != typeof(Memory<byte>)
            && !type.IsAssignableTo(typeof(JsonNode)));

    /// <summary>Returns the objects behind the fields that have a class of the state.</summary>
    private HashSet<object> Held(FieldInfo[] fields, ReplicatedActor actor, out bool isWhole)
    {
        var held = Reach([.. fields.Select(field => field.GetValue(actor))], MaxHeld, out isWhole);
        held.RemoveWhere(one => one is Array { Length: 0 } || !_parts.Any(part => part.IsInstanceOfType(one)));
        return held;
    }

    /// <summary>Code that goes through the actor gets its current state, so the walk ends there.</summary>
    private static HashSet<object> Reach(object?[] roots, int limit, out bool isWhole)
    {
        var (seen, open) = (new HashSet<object>(ReferenceEqualityComparer.Instance), new Queue<object?>(roots));
        isWhole = true;
        while (seen.Count < limit && open.TryDequeue(out var one))
        {
            if (one is null or ReplicatedActor || HoldsNothing(one.GetType()) || !seen.Add(one)) continue;
            foreach (var field in References.GetOrAdd(one.GetType(), ReferencesOf)) open.Enqueue(field.GetValue(one));
            if (one is not Array array || HoldsNothing(array.GetType().GetElementType()!)) continue;
            isWhole &= array.Length <= limit - open.Count;
            foreach (var element in array.Cast<object?>().Take(limit - open.Count)) open.Enqueue(element);
        }

        isWhole &= seen.Count < limit;
        return seen;
    }

    private static FieldInfo[] ReferencesOf(Type type) => Array.FindAll(
        [.. Fields.Of(type)], field => !HoldsNothing(field.FieldType) && (MayHoldData(field.DeclaringType!) || IsScope(field)));

    /// <summary>Whether it has the services that a scope has created.</summary>
    private static bool IsScope(FieldInfo field) =>
        field.DeclaringType!.IsAssignableTo(typeof(IServiceProvider)) && field.FieldType.IsAssignableTo(typeof(IDictionary));

    /// <summary>Other classes of the framework, such as a logger or a connection, lead to all objects of the process.</summary>
    private static bool MayHoldData(Type type) => type.Namespace is not { } name
        || !(Fields.IsOfDotNet(type) || name.StartsWith("Microsoft.", StringComparison.Ordinal))
        || type.IsGenericType || type.IsAssignableTo(typeof(IEnumerable)) || type.IsAssignableTo(typeof(Delegate))
        || name.StartsWith("Microsoft.Extensions.Caching", StringComparison.Ordinal);

    private static Type[] ClassesIn(Type root)
    {
        var (seen, open) = (new HashSet<Type>(), new Queue<Type>([root]));
        while (seen.Count < MaxTypes && open.TryDequeue(out var type))
        {
            if (HoldsNothing(type) || !seen.Add(type)) continue;
            var inner = type.IsArray ? [type.GetElementType()!]
                : type.IsAssignableTo(typeof(JsonNode)) ? [typeof(JsonNode)]
                : Fields.IsOfDotNet(type) ? type.GenericTypeArguments
                : Fields.Of(type).Select(field => field.FieldType)
                    .Concat(type.GetCustomAttributes<JsonDerivedTypeAttribute>().Select(derived => derived.DerivedType));
            foreach (var next in inner) open.Enqueue(next);
        }

        return [.. seen.Where(type => !type.IsValueType && type != typeof(object))];
    }
}
