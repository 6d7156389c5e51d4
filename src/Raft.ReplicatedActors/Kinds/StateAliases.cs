using Raft.ReplicatedActors.States;

namespace Raft.ReplicatedActors.Kinds;

/// <summary>Tells from their types whether a field of an actor can refer to a part of its state.</summary>
internal static class StateAliases
{
    /// <summary>A generic type can contain ever larger types of its own kind.</summary>
    private const int MaxTypes = 1000;

    public static bool ArePossible(Type field, Type state)
    {
        var parts = ClassesIn(state);
        return ClassesIn(field).Any(held => parts.Any(part => held.IsAssignableFrom(part) || part.IsAssignableFrom(held)));
    }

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
