using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using System.Text.RegularExpressions;

namespace Raft.ReplicatedActors.States;

/// <summary>
/// Proves from its definition that a type is read as it was written, so that its values need not be compared. It lists what is
/// safe: a type that it does not know is compared.
/// </summary>
internal static class PlainTypes
{
    private static readonly Type[] Scalars =
    [
        typeof(bool), typeof(char), typeof(sbyte), typeof(byte), typeof(short), typeof(ushort), typeof(int), typeof(uint),
        typeof(long), typeof(ulong), typeof(Int128), typeof(UInt128), typeof(Half), typeof(float), typeof(double),
        typeof(decimal), typeof(string), typeof(Guid), typeof(Uri), typeof(Version), typeof(DateTime), typeof(DateTimeOffset),
        typeof(DateOnly), typeof(TimeOnly), typeof(TimeSpan), typeof(byte[]), typeof(Memory<byte>), typeof(ReadOnlyMemory<byte>),
    ];

    /// <summary>Those that <see cref="CollectionShape"/> does not have.</summary>
    private static readonly Type[] Sequences =
    [
        typeof(List<>), typeof(IList<>), typeof(IReadOnlyList<>), typeof(IEnumerable<>), typeof(IReadOnlyCollection<>),
        typeof(Collection<>), typeof(ObservableCollection<>), typeof(LinkedList<>), typeof(Queue<>), typeof(Stack<>),
        typeof(ConcurrentQueue<>), typeof(ConcurrentStack<>), typeof(ImmutableArray<>), typeof(ImmutableList<>),
        typeof(IImmutableList<>), typeof(ImmutableQueue<>), typeof(IImmutableQueue<>), typeof(Memory<>), typeof(ReadOnlyMemory<>),
    ];

    private static readonly Type[] Tools =
        [typeof(Lock), typeof(SemaphoreSlim), typeof(ReaderWriterLockSlim), typeof(Lazy<>), typeof(Regex)];

    /// <summary>Whether reading only puts the written values back. Its members and elements need proofs of their own.</summary>
    public static bool IsRestored(StoredType type) => type.Converter is not null ? type.IsReference : type.Json.Kind switch
    {
        _ when !IsRead(type.Json.NumberHandling ?? type.Json.Options.NumberHandling) || !NamesItsTypes(type.Json) => false,
        JsonTypeInfoKind.None => type.HasRows || IsScalar(type.Type),
        JsonTypeInfoKind.Object => type.Type.IsAbstract || IsRestoredObject(type),
        _ => IsRestoredCollection(type) && (type.Key is not { } key || IsRestored(key)),
    };

    /// <summary>Whether JSON has it as one number or text, or it is JSON itself.</summary>
    public static bool IsScalar(Type type) => type.IsEnum || Scalars.Contains(type) || IsJson(type);

    public static bool IsJson(Type type) =>
        type == typeof(JsonElement) || type == typeof(JsonDocument) || type.IsAssignableTo(typeof(JsonNode));

    /// <summary>Whether a new object of this type is as good as a used one.</summary>
    public static bool IsTool(Type type) =>
        Tools.Contains(type.IsGenericType ? type.GetGenericTypeDefinition() : type) || type.IsSubclassOf(typeof(Regex));

    /// <summary>Reflection sees only the first element of such a buffer.</summary>
    public static bool IsBuffer(Type type) =>
        type.IsDefined(typeof(InlineArrayAttribute)) || type.IsDefined(typeof(UnsafeValueTypeAttribute));

    private static bool IsRead(JsonNumberHandling numbers) =>
        !numbers.HasFlag(JsonNumberHandling.WriteAsString) || numbers.HasFlag(JsonNumberHandling.AllowReadingFromString);

    private static bool NamesItsTypes(JsonTypeInfo json) => json.PolymorphismOptions is not { } polymorphism
        || (polymorphism.UnknownDerivedTypeHandling == JsonUnknownDerivedTypeHandling.FailSerialization
            && polymorphism.DerivedTypes.All(derived => derived.TypeDiscriminator is not null));

    private static bool IsRestoredCollection(StoredType type) => type.Type.IsSZArray
        || (type.Type.IsGenericType && Sequences.Contains(type.Type.GetGenericTypeDefinition()))
        || (type.Shape is { } shape && !(shape.NeedsConverter && type.Json.Options.ReferenceHandler is not null));

    private static bool IsRestoredObject(StoredType type) => type.Json is var json
        && !IsBuffer(type.Type) && !type.Type.IsAssignableTo(typeof(IJsonOnDeserialized))
        && type.Unstored.All(field => IsTool(field.FieldType) && Fields.IsPrivateReadOnly(field))
        && type.Members.All(member => member.Converter is null)
        && json.Properties.All(property => IsRestored(json, property)) && KeepsArguments(json);

    private static bool IsRestored(JsonTypeInfo owner, JsonPropertyInfo property)
    {
        if (property.IsExtensionData) return true;
        if (OrdinaryTypes.IsPopulated(owner, property) && property.Get is not null && !IsScalar(property.PropertyType))
            return false;
        if (!AllFields.IsStored(owner, property)) return true;
        var isOmitted = property.ShouldSerialize is not null
            || owner.Options.IgnoreReadOnlyProperties || owner.Options.IgnoreReadOnlyFields;
        return !isOmitted && IsRead(property.NumberHandling ?? default) && property.AttributeProvider switch
        {
            PropertyInfo member => Fields.Behind(property) is { } field
                && (property.Get!.Target is FieldInfo || Accessors.FieldOf(member.GetMethod, mayWrap: false) is not null)
                && (property.Set is null or { Target: FieldInfo } || Accessors.OnlyStores(member.SetMethod, field)),
            var member => member is FieldInfo,
        };
    }

    /// <summary>An argument that no stored member fills has its default value, whatever it was.</summary>
    private static bool KeepsArguments(JsonTypeInfo json)
    {
        if (json.CreateObject is not null) return true;
        var bound = json.Properties.Where(property => property.AssociatedParameter is { IsMemberInitializer: false })
            .OrderBy(property => property.AssociatedParameter!.Position).Select(Fields.Behind).ToArray();
        return json.ConstructorAttributeProvider is ConstructorInfo constructor
            ? constructor.GetParameters().Length == bound.Length
                && (bound.Length == 0 || Accessors.OnlyStores(constructor, bound))
            : json.Type.IsValueType && bound.Length == 0;
    }
}
