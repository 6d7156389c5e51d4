using System.Collections;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Raft.ReplicatedActors.Collections;
using Raft.ReplicatedActors.Typed;

namespace Raft.ReplicatedActors.States;

/// <summary>A type as JSON stores it: the members and elements that are written and read again.</summary>
internal sealed class StoredType
{
    private readonly JsonContracts _contracts;
    private readonly Func<object, IEnumerable<(object? Key, object? Value)>>? _entries;

    public StoredType(JsonTypeInfo json, JsonContracts contracts)
    {
        (Json, _contracts) = (json, contracts);
        HasRows = json.Converter.GetType().DeclaringType == typeof(StoredCollectionConverter);
        Converter = HasRows || Fields.IsOfDotNet(json.Converter.GetType()) ? null : json.Converter.GetType();
        Shape = json.Kind == JsonTypeInfoKind.None ? null : CollectionShape.Of(json.Type);
        if (json.Kind == JsonTypeInfoKind.Dictionary)
            _entries = typeof(StoredType).GetMethod(nameof(Entries), BindingFlags.Static | BindingFlags.NonPublic)!
                .MakeGenericMethod(json.KeyType!, json.ElementType!)
                .CreateDelegate<Func<object, IEnumerable<(object?, object?)>>>();
        if (json.Kind == JsonTypeInfoKind.Object) (Properties, Unstored) = MembersOf(json, contracts);

        // A property without a field is only another way to the fields.
        Members = Array.FindAll(Properties, member => member.Field is not null);
        Identity = new Identity(json, Unstored);
    }

    /// <summary>The contract that writes it.</summary>
    public JsonTypeInfo Json { get; }

    public JsonContracts Contracts => _contracts;

    public Type Type => Json.Type;

    /// <summary>The class of the converter that stores it; null if JSON does that by itself.</summary>
    public Type? Converter { get; }

    /// <summary>Whether it is a reference to an actor.</summary>
    public bool IsReference => Converter?.DeclaringType == typeof(ReferenceConverter);

    /// <summary>Whether it is a stored collection. Only the elements that it has loaded count as its own.</summary>
    public bool HasRows { get; }

    /// <summary>Whether it may change itself on purpose when it is read or written.</summary>
    public bool HasHook => Type.IsAssignableTo(typeof(IJsonOnDeserialized)) || Type.IsAssignableTo(typeof(IJsonOnSerializing));

    public CollectionShape? Shape { get; }

    /// <summary>Whether it is a set or a dictionary, whose order may differ in its copy.</summary>
    public bool IsUnordered => Identity.IsSet || Json.KeyType is not null || Shape?.Implied is not null;

    /// <summary>All that is written and read again.</summary>
    public StoredMember[] Properties { get; } = [];

    /// <summary>Those of them that have a field.</summary>
    public StoredMember[] Members { get; }

    /// <summary>The fields that are neither stored nor marked as ignored. A constructor may restore them.</summary>
    public FieldInfo[] Unstored { get; } = [];

    public Identity Identity { get; }

    /// <summary>The type of a collection's elements, or of a dictionary's values; otherwise null.</summary>
    public StoredType? Element =>
        (HasRows ? Type.GenericTypeArguments[^1] : Json.ElementType) is { } element ? field ??= _contracts.TypeOf(element) : null;

    public StoredType? Key => Json.KeyType is { } key ? _contracts.TypeOf(key) : null;

    public StoredType[] Derived => field ??=
    [
        .. (Json.PolymorphismOptions?.DerivedTypes ?? []).Where(derived => derived.DerivedType != Type)
            .Select(derived => _contracts.TypeOf(derived.DerivedType)),
    ];

    /// <summary>Returns the type as which a value is written.</summary>
    public StoredType Of(object value)
    {
        foreach (var derived in Derived)
        {
            if (derived.Type == value.GetType()) return derived;
        }

        return this;
    }

    /// <summary>Returns the type as which some JSON is read.</summary>
    public StoredType Of(JsonElement json) => Json.PolymorphismOptions is { } classes && json.ValueKind == JsonValueKind.Object
        && json.TryGetProperty(classes.TypeDiscriminatorPropertyName, out var id)
        && classes.DerivedTypes.FirstOrDefault(one => $"{one.TypeDiscriminator}" == id.ToString()).DerivedType is { } derived
            ? Array.Find(Derived, one => one.Type == derived) ?? this
            : this;

    /// <summary>Returns the elements of a collection; their keys are null unless it is a dictionary.</summary>
    public IEnumerable<(object? Key, object? Value)> ElementsOf(object collection) =>
        (HasRows ? ((IStoredCollection)collection).Loaded : _entries?.Invoke(collection))
        ?? (collection as IEnumerable ?? (IEnumerable?)Type.GetMethod(nameof(Memory<>.ToArray))?.Invoke(collection, null))?
            .Cast<object?>().Select(item => ((object?)null, item))
        ?? [];

    private static IEnumerable<(object?, object?)> Entries<TKey, TValue>(object dictionary) =>
        (dictionary as IEnumerable<KeyValuePair<TKey, TValue>>)?.Select(entry => ((object?)entry.Key, (object?)entry.Value))
        ?? (dictionary as IDictionary)?.Keys.Cast<object>().Select(key => ((object?)key, ((IDictionary)dictionary)[key]))
        ?? [];

    private static (StoredMember[] Members, FieldInfo[] Unstored) MembersOf(JsonTypeInfo json, JsonContracts contracts)
    {
        var all = json.Properties.Where(property => AllFields.IsStored(json, property)).ToArray();
        return (
            [.. all.Where(property => !property.IsExtensionData).Select(property => new StoredMember(property, contracts))],
            [.. Fields.Of(json.Type).Where(field => !all.Any(one => Fields.Covers(one, field)) && !Fields.IsGivenUp(field))]);
    }
}

/// <summary>A property or field that is written and read again.</summary>
/// <param name="property">Its contract.</param>
/// <param name="contracts">Those of all types.</param>
internal sealed class StoredMember(JsonPropertyInfo property, JsonContracts contracts)
{
    public JsonPropertyInfo Property => property;

    /// <summary>Its name in the program.</summary>
    public string Name => property.AttributeProvider is FieldInfo own
        ? Fields.NameOf(own)
        : (property.AttributeProvider as MemberInfo)?.Name ?? property.Name;

    /// <summary>The field that has its value; null if only its accessors know.</summary>
    public FieldInfo? Field { get; } = Fields.Behind(property);

    /// <summary>Null if the member has a converter of the program.</summary>
    public StoredType? Type => Converter is not null ? null : field ??= contracts.TypeOf(property.PropertyType);

    /// <summary>The class of that converter. JSON wraps it in one of its own for a nullable value.</summary>
    public Type? Converter { get; } = new[]
    {
        property.CustomConverter?.GetType(),
        (property.AttributeProvider as MemberInfo)?.GetCustomAttribute<JsonConverterAttribute>()?.ConverterType,
    }.FirstOrDefault(converter => converter is not null && !Fields.IsOfDotNet(converter));

    public object? ValueIn(object owner) => property.Get!(owner);
}
