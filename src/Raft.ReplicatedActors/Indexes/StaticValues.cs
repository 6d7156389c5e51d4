using System.Collections;
using System.Reflection;
using Raft.ReplicatedActors.Ordering;
using Raft.ReplicatedActors.States;

namespace Raft.ReplicatedActors.Indexes;

/// <summary>
/// Describes the static data that an indexed member reads, such as a table that the start fills, in the same way in each
/// process.
/// </summary>
/// <param name="read">The fields that its code reads.</param>
/// <param name="filled">The types of the collections that it writes. Those caches differ between processes.</param>
internal sealed class StaticValues(IReadOnlyList<FieldInfo> read, IReadOnlyList<Type> filled)
{
    private const int MaxDepth = 5;

    /// <summary>Runs the program's static initializers.</summary>
    public string Describe() => string.Join('\n', read.Where(field => field is { IsStatic: true, IsInitOnly: true })
        .Select(field => UserCode.OrDefault(() => TextOf(field.GetValue(null), MaxDepth))));

    private string? TextOf(object? value, int depth)
    {
        if (value is null || depth == 0) return null;
        var type = value.GetType();
        if (OrderedType.Of(type) is { } ordered) return ordered.KeyOf(value);
        if (value is IEnumerable items && type.GetInterface(typeof(IReadOnlyCollection<>).Name) is not null)
        {
            // Even the order of an array may come from hash codes.
            var texts = filled.Any(cache => cache.IsInstanceOfType(value))
                ? []
                : items.Cast<object?>().Select(item => TextOf(item, depth - 1));
            return $"[{string.Join(',', texts.Order(StringComparer.Ordinal))}]";
        }

        var fields = type.IsValueType && Fields.IsOfDotNet(type) && type.IsGenericType
            ? Fields.Of(type)
            : read.Where(field => !field.IsStatic && field.DeclaringType!.IsInstanceOfType(value));
        return $"({string.Join(',', fields.Select(field => TextOf(field.GetValue(value), depth - 1)))})";
    }
}
