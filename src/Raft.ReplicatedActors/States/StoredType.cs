using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;

namespace Raft.ReplicatedActors.States;

/// <summary>A type as JSON stores it: the members and elements that are written and read again.</summary>
internal sealed class StoredType
{
    private readonly JsonContracts _contracts;
    private readonly Func<object, IEnumerable<(object? Key, object? Value)>>? _entries;
    private StoredType[]? _derived;
    private StoredType? _element;

    public StoredType(JsonTypeInfo json, JsonContracts contracts)
    {
        (Json, _contracts) = (json, contracts);
        IsOpaque = !Fields.IsOfDotNet(json.Converter.GetType());
        if (json.Kind == JsonTypeInfoKind.Dictionary)
            _entries = typeof(StoredType).GetMethod(nameof(Entries), BindingFlags.Static | BindingFlags.NonPublic)!
                .MakeGenericMethod(json.KeyType!, json.ElementType!)
                .CreateDelegate<Func<object, IEnumerable<(object?, object?)>>>();
        if (json.Kind == JsonTypeInfoKind.Object) (Members, Unstored) = MembersOf(json, contracts);
        Identity = new Identity(json, Unstored);
    }

    /// <summary>The contract that writes it.</summary>
    public JsonTypeInfo Json { get; }

    public Type Type => Json.Type;

    /// <summary>Whether a converter of the program stores it, and decides what counts.</summary>
    public bool IsOpaque { get; }

    public StoredMember[] Members { get; } = [];

    /// <summary>The fields that are neither stored nor marked as ignored. A constructor may restore them.</summary>
    public FieldInfo[] Unstored { get; } = [];

    public Identity Identity { get; }

    /// <summary>The type of a collection's elements, or of a dictionary's values; otherwise null.</summary>
    public StoredType? Element => Json.ElementType is { } element ? _element ??= _contracts.TypeOf(element) : null;

    public StoredType? Key => Json.KeyType is { } key ? _contracts.TypeOf(key) : null;

    public StoredType[] Derived => _derived ??=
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

    /// <summary>Returns the elements of a collection; their keys are null unless it is a dictionary.</summary>
    public IEnumerable<(object? Key, object? Value)> ElementsOf(object collection) =>
        _entries?.Invoke(collection) ?? (collection as IEnumerable)?.Cast<object?>().Select(item => ((object?)null, item)) ?? [];

    private static IEnumerable<(object?, object?)> Entries<TKey, TValue>(object dictionary) =>
        (dictionary as IEnumerable<KeyValuePair<TKey, TValue>>)?.Select(entry => ((object?)entry.Key, (object?)entry.Value))
        ?? [];

    private static (StoredMember[] Members, FieldInfo[] Unstored) MembersOf(JsonTypeInfo json, JsonContracts contracts)
    {
        var all = json.Properties.Where(property => IsStored(json, property))
            .Select(property => new StoredMember(property, contracts)).ToArray();

        // Tuples and pairs keep their items in private fields, and are known to restore them.
        var isTuple = Fields.IsOfDotNet(json.Type)
            && (json.Type.IsAssignableTo(typeof(ITuple)) || json.Type.Name == typeof(KeyValuePair<,>).Name);
        var others = Fields.Of(json.Type).Where(field => !all.Any(member => member.Covers(field))).ToArray();

        // If all fields are stored, a property without one is only another way to them.
        return (
            [.. all.Where(member => !member.Property.IsExtensionData && (member.Field is not null || others.Length > 0))],
            [.. others.Where(field => !isTuple && !Fields.IsAlwaysIgnored(field))]);
    }

    private static bool IsStored(JsonTypeInfo json, JsonPropertyInfo property) =>
        property.Get is not null
        && (property.AttributeProvider is not MemberInfo member || !Fields.IsAlwaysIgnored(member))
        && (property.Set is not null || property.AssociatedParameter is not null
            || (OrdinaryTypes.IsPopulated(json, property) && Fields.Behind(property) is { FieldType.IsValueType: false }));
}

/// <summary>A property or field that is written and read again.</summary>
/// <param name="property">Its contract.</param>
/// <param name="contracts">Those of all types.</param>
internal sealed class StoredMember(JsonPropertyInfo property, JsonContracts contracts)
{
    private StoredType? _type;

    public JsonPropertyInfo Property => property;

    /// <summary>Its name in the program.</summary>
    public string Name => (property.AttributeProvider as MemberInfo)?.Name ?? property.Name;

    /// <summary>The field that has its value; null if only its accessors know.</summary>
    public FieldInfo? Field { get; } = Fields.Behind(property);

    /// <summary>Null if the member has a converter of the program.</summary>
    public StoredType? Type => IsOpaque ? null : _type ??= contracts.TypeOf(property.PropertyType);

    private bool IsOpaque { get; } = property.CustomConverter is { } converter && !Fields.IsOfDotNet(converter.GetType());

    public object? ValueIn(object owner) => property.Get!(owner);

    /// <summary>The field of an overridden property is out of use; that of a hidden one is not.</summary>
    public bool Covers(FieldInfo field) => Field?.HasSameMetadataDefinitionAs(field) == true
        || (property.AttributeProvider is PropertyInfo { GetMethod: { } own }
            && Fields.MemberOf(field) is PropertyInfo { GetMethod: { } other }
            && own.GetBaseDefinition().HasSameMetadataDefinitionAs(other.GetBaseDefinition()));
}
