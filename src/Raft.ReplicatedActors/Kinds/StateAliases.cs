using System.Collections;
using System.Collections.Concurrent;
using System.Reflection;
using Raft.ReplicatedActors.States;

namespace Raft.ReplicatedActors.Kinds;

/// <summary>Tells whether a field of an actor refers to a part of its state.</summary>
internal static class StateAliases
{
    /// <summary>A generic type can contain ever larger types of its own kind.</summary>
    private const int MaxTypes = 1000;

    /// <summary>Fields that reach more objects count as referring to the state, which bounds the cost of a command.</summary>
    private const int MaxHeld = 1000;

    private const int MaxParts = 1_000_000;

    private static readonly ConcurrentDictionary<Type, FieldInfo[]> References = new();

    /// <summary>Whether one of the fields reaches a part of the state now; true if there are too many objects to tell.</summary>
    public static bool Exist(FieldInfo[] fields, ReplicatedActor actor)
    {
        if (fields.Length == 0 || Reach([.. fields.Select(field => field.GetValue(actor))], MaxHeld) is not { } held)
            return fields.Length > 0;
        held.RemoveWhere(one => one is Array { Length: 0 } || (Fields.IsOfDotNet(one.GetType()) && one is not IEnumerable));
        return held.Count > 0 && Reach([actor.CurrentState], MaxParts)?.Overlaps(held) != false;
    }

    /// <summary>Whether the types allow it.</summary>
    public static bool ArePossible(Type field, Type state)
    {
        var parts = ClassesIn(state);
        return ClassesIn(field).Any(held => parts.Any(part => held.IsAssignableFrom(part) || part.IsAssignableFrom(held)));
    }

    /// <summary>Returns the objects that the roots reach; null if there are more than the limit.</summary>
    private static HashSet<object>? Reach(object?[] roots, int limit)
    {
        var (seen, open) = (new HashSet<object>(ReferenceEqualityComparer.Instance), new Stack<object?>(roots));
        while (open.TryPop(out var one))
        {
            if (one is null || HoldsNothing(one.GetType()) || !seen.Add(one)) continue;
            if (one is not Array array)
            {
                foreach (var field in References.GetOrAdd(one.GetType(), ReferencesOf)) open.Push(field.GetValue(one));
            }
            else if (!HoldsNothing(array.GetType().GetElementType()!))
            {
                if (array.Length > limit) return null;
                foreach (var element in array) open.Push(element);
            }

            if (seen.Count > limit) return null;
        }

        return seen;
    }

    private static FieldInfo[] ReferencesOf(Type type) => [.. Fields.Of(type).Where(field => !HoldsNothing(field.FieldType))];

    private static bool HoldsNothing(Type type) =>
        type.IsPrimitive || type.IsPointer || type == typeof(string) || (type.IsValueType && PlainTypes.IsScalar(type));

    private static Type[] ClassesIn(Type root)
    {
        var (seen, open) = (new HashSet<Type>(), new Queue<Type>([root]));
        while (seen.Count < MaxTypes && open.TryDequeue(out var type))
        {
            if (PlainTypes.IsScalar(type) || !seen.Add(type)) continue;
            var inner = type.IsArray ? [type.GetElementType()!]
                : Fields.IsOfDotNet(type) ? type.GenericTypeArguments
                : Fields.Of(type).Select(field => field.FieldType);
            foreach (var next in inner) open.Enqueue(next);
        }

        return [.. seen.Where(type => !type.IsValueType && type != typeof(object))];
    }
}
