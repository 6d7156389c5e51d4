using System.Collections;
using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text;

namespace Raft.ReplicatedActors.States;

/// <summary>A hash of the data in a field that is not stored. It is comparable within one process only.</summary>
internal static class Fingerprint
{
    /// <summary>How far references are followed. They may form a cycle.</summary>
    private const int MaxDepth = 4;

    private static readonly ConcurrentDictionary<Type, FieldInfo[]?> Parts = new();

    /// <summary>Whether a field of this type holds data, unlike a lock, a delegate or a service.</summary>
    public static bool Sees(Type type) =>
        type.IsValueType || type == typeof(StringBuilder) || type.IsAssignableTo(typeof(IEnumerable));

    /// <param name="value">The data.</param>
    /// <param name="isOwn">Whether the fields of a class count, and not only the identity of its objects; null for all.</param>
    public static int Of(object? value, Predicate<Type>? isOwn = null) => Of(value, isOwn, MaxDepth);

    /// <summary>The same for a field that may be filled at its first use.</summary>
    public static int OfCache(object? value, Predicate<Type> isOwn) => value?.GetType() is { Name: "Lazy`1" } lazy
        ? Of(lazy.GetProperty(nameof(Lazy<>.IsValueCreated))!.GetValue(value))
        : Of(value, isOwn);

    private static int Of(object? value, Predicate<Type>? isOwn, int depth)
    {
        if (value is null) return 0;
        var type = value.GetType();
        if (type.IsPrimitive || value is string or Enum or decimal or DateTime or DateTimeOffset or Guid)
            return value.GetHashCode();
        if (value is StringBuilder text) return text.ToString().GetHashCode(StringComparison.Ordinal);
        if (depth == 0) return 1;

        var hash = 1;
        if (Parts.GetOrAdd(type, PartsOf) is not { } fields)
        {
            // The order of a hash table may differ in its copy.
            var factor = value is IList || type.Name is "Queue`1" or "Stack`1" or "LinkedList`1" ? 31 : 1;
            foreach (var item in (IEnumerable)value) hash = (hash * factor) + HashCode.Combine(Of(item, isOwn, depth - 1));
            return hash;
        }

        if (!type.IsValueType && isOwn?.Invoke(type) == false) return RuntimeHelpers.GetHashCode(value);
        foreach (var field in fields) hash = HashCode.Combine(hash, Of(field.GetValue(value), isOwn, depth - 1));
        return hash;
    }

    /// <summary>Null for a collection. A lazy sequence is none, because it may have no end.</summary>
    private static FieldInfo[]? PartsOf(Type type)
    {
        var isCollection = type.GetInterfaces().Any(one => one == typeof(ICollection)
            || one.Name == typeof(ICollection<>).Name || one.Name == typeof(IReadOnlyCollection<>).Name);
        if (isCollection && !type.IsValueType) return null;
        return [.. Fields.Of(type).Where(field =>
            (type.IsValueType || !Fields.IsOfDotNet(field.DeclaringType!)) && !Fields.IsGivenUp(field))];
    }
}
