using System.Collections;
using System.Collections.Concurrent;
using System.Reflection;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;

namespace Raft.ReplicatedActors.States;

/// <summary>When it matters whether two paths lead to one object of a type, or to two equal ones.</summary>
internal sealed class Identity
{
    private static readonly ConcurrentDictionary<Type, FieldInfo?> Wrapped = new();

    /// <param name="json">The contract of the declared type.</param>
    /// <param name="unstored">Its fields that a constructor restores.</param>
    public Identity(JsonTypeInfo json, FieldInfo[] unstored)
    {
        var type = json.Type;
        if (type.IsValueType) return;
        if (json.Kind == JsonTypeInfoKind.Object)
        {
            IsMutable = Fields.Of(type).Any(field => !field.IsInitOnly && !Fields.IsGivenUp(field))
                || unstored.Any(field => !field.FieldType.IsArray && IsMutableCollection(field.FieldType));
            IsEquality = type.GetMethod(nameof(Equals), [typeof(object)])?.DeclaringType == typeof(object);
        }
        else if (json.Kind != JsonTypeInfoKind.None || type.IsAssignableTo(typeof(JsonNode)))
        {
            // This leaves out byte[], which programs pass around as a value, such as a hash or a picture.
            IsCollection = !Immutability.IsCollection(type);
            IsMutable = IsCollection && !IsReadOnly(type);
            IsSet = type.GetInterfaces().Append(type)
                .Any(one => one.Name is "ISet`1" or "IReadOnlySet`1" or "IImmutableSet`1");
        }
    }

    /// <summary>Whether code can change a value through a member of this type.</summary>
    public bool IsMutable { get; }

    /// <summary>Whether it is a collection that may change, perhaps only through another member.</summary>
    public bool IsCollection { get; }

    /// <summary>Whether an object equals only itself, so that a set does not find its copy.</summary>
    public bool IsEquality { get; }

    public bool IsSet { get; }

    /// <summary>Returns the object whose changes a value shows, and whether its identity matters at this path.</summary>
    /// <param name="value">A value of the type.</param>
    /// <param name="isInSet">Whether it is an element of a set.</param>
    public (object Target, bool Matters) Of(object value, bool isInSet)
    {
        if (!IsCollection) return (value, IsMutable || (isInSet && IsEquality));
        var target = value;
        while (Wrapped.GetOrAdd(target.GetType(), WrappedBy)?.GetValue(target) is { } inner) target = inner;
        return (target, IsMutable && target == value && value is not (Array { Length: 0 } or JsonValue)
            && !Immutability.IsCollection(value.GetType()));
    }

    private static bool IsMutableCollection(Type type) => type != typeof(string) && type.IsAssignableTo(typeof(IEnumerable))
        && !Immutability.IsCollection(type) && !IsReadOnly(type);

    private static bool IsReadOnly(Type type) => Fields.IsOfDotNet(type)
        && (type.Name.Contains("ReadOnly", StringComparison.Ordinal) || type.Name is "IEnumerable" or "IEnumerable`1")
        && !type.IsArray;

    /// <summary>The field in which a view, such as a ReadOnlyCollection or the values of a dictionary, has its source.</summary>
    private static FieldInfo? WrappedBy(Type type) =>
        IsReadOnly(type) || (Fields.IsOfDotNet(type) && type.Name is "KeyCollection" or "ValueCollection")
            ? Fields.Of(type).FirstOrDefault(field => field.IsInitOnly && field.FieldType.IsAssignableTo(typeof(IEnumerable)))
            : null;
}
