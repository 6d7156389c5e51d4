using System.Globalization;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Collections;
using Raft.ReplicatedActors.States;
using Raft.ReplicatedActors.Typed;

namespace Raft.ReplicatedActors.Shapes;

/// <summary>Makes the shape of a type from the contracts that store it.</summary>
internal sealed class ShapeBuilder
{
    /// <summary>A generic type can contain ever larger instantiations of itself. Those beyond count as unknown.</summary>
    private const int MaxTypes = 500;
    private const int MaxNameLength = 200;

    private readonly JsonContracts _contracts;
    private readonly SortedDictionary<string, ShapeType> _types = new(StringComparer.Ordinal);
    private readonly Dictionary<(Type Type, Type? Converter, bool IsKey), string> _names = [];
    private readonly bool _isCall;
    private bool _writesDefaults;

    private ShapeBuilder(JsonContracts contracts, bool isCall) => (_contracts, _isCall) = (contracts, isCall);

    /// <summary>Returns the shape; <see cref="Shape.Unknown"/> unless the codec is JSON.</summary>
    /// <param name="codec">The program's codec.</param>
    /// <param name="type">The type.</param>
    /// <param name="isCall">Whether it is that of a message or an effect.</param>
    public static Shape Of(IRaftCodec codec, Type type, bool isCall = false)
    {
        if (StateCodec.Of(codec).Plain is not JsonRaftCodec json) return Shape.Unknown;
        var builder = new ShapeBuilder(JsonContracts.Of(json), isCall);
        try
        {
            var root = builder.Add(type);
            return new Shape(root, builder._types.Count > 0 ? builder._types : null) { WritesDefaults = builder._writesDefaults };
        }
        catch (Exception e) when (e is not (OutOfMemoryException or ThreadInterruptedException))
        {
            // A type that JSON rejects fails where it is written or read, and must not stop a node here.
            return Shape.Unknown;
        }
    }

    private static SortedDictionary<string, T> Sorted<T>(IEnumerable<(string Key, T Value)> entries) =>
        new(entries.ToDictionary(StringComparer.Ordinal), StringComparer.Ordinal);

    private static string[]? NamesOf(IEnumerable<JsonPropertyInfo> properties) =>
        properties.Select(property => property.Name).Order(StringComparer.Ordinal).ToArray() is [_, ..] names ? names : null;

    private static bool IsRead(JsonTypeInfo json, JsonPropertyInfo property) => property.Set is not null
        || (property.Get is not null && (property.AssociatedParameter is not null || OrdinaryTypes.IsPopulated(json, property)));

    /// <summary>
    /// An ignored property gives up its data only if it has a field. Otherwise it may forward to a renamed one.
    /// </summary>
    private static bool IsComputed(JsonPropertyInfo property) => property.Get is not null
        || (property.AttributeProvider is PropertyInfo member
            && member.DeclaringType!.GetField($"<{member.Name}>k__BackingField", Fields.Own) is null);

    private static bool IsSet(Type type) => type.GetInterfaces().Append(type).Any(one => one.IsGenericType
        && one.Name is "ISet`1" or "IReadOnlySet`1" or "IImmutableSet`1");

    private static bool IsStack(Type? type) => type is not null
        && ((Fields.IsOfDotNet(type) && type.Name.EndsWith("Stack`1", StringComparison.Ordinal)) || IsStack(type.BaseType));

    /// <param name="type">The type.</param>
    /// <param name="converter">The converter of the member that has it; null if there is none.</param>
    /// <param name="isKey">Whether it is the key of a dictionary, where an enum is always text.</param>
    /// <returns>The reference to the type.</returns>
    private string Add(Type type, JsonConverter? converter = null, bool isKey = false)
    {
        var underlying = Nullable.GetUnderlyingType(type);
        var plain = underlying ?? type;
        var json = _contracts.Writing.GetTypeInfo(plain);
        var isConverted = !Fields.IsOfDotNet((converter ?? _contracts.Writing.GetTypeInfo(type).Converter).GetType())
            || !Fields.IsOfDotNet(json.Converter.GetType());
        if (converter is null && (ActorInterface.Is(plain) || IStoredCollection.Is(plain))
            && _contracts.TypeOf(plain) is { IsReference: true } or { HasRows: true })
            return Define(json, type, converter: null, isKey: false);
        if (isConverted && !plain.IsEnum) return Shape.Any;
        var name = json.Kind == JsonTypeInfoKind.None && !plain.IsEnum
            ? Scalars.NameOf(plain) ?? Shape.Any
            : Define(json, type, plain.IsEnum ? converter : null, isKey && plain.IsEnum);
        return underlying is null || name == Shape.Any ? name : $"{name}?";
    }

    private string Define(JsonTypeInfo json, Type declared, JsonConverter? converter, bool isKey)
    {
        var key = (json.Type, converter?.GetType(), isKey);
        if (_names.TryGetValue(key, out var name)) return name;
        var local = StoredName.Of(json.Type).Local;
        if (_names.Count == MaxTypes || local.Length > MaxNameLength) return Shape.Any;
        name = local;
        for (var i = 2; _types.ContainsKey(name) || Scalars.IsName(name) || name == Shape.Any; i++) name = $"{local}#{i}";
        var type = _types[_names[key] = name] = new ShapeType();
        if (json.Type.IsEnum) DescribeEnum(type, json.Type, declared, converter, isKey);
        else if (IStoredCollection.Is(json.Type)) DescribeRows(type, json.Type.GenericTypeArguments);
        else if (json.Kind == JsonTypeInfoKind.None) type.Actors = [.. ActorInterface.NamesFor(json.Type)];
        else if (json.Kind == JsonTypeInfoKind.Object) DescribeObject(type, json);
        else
        {
            type.Keys = json.KeyType is { } keys ? Add(keys, isKey: true) : null;
            (type.Items, type.Unique) = (Add(json.ElementType!), IsSet(json.Type));
            type.Stack = IsStack(json.Type) ? true : json.Type.IsArray || Fields.IsOfDotNet(json.Type) ? null : false;
        }

        return name;
    }

    private void DescribeRows(ShapeType type, Type[] arguments) =>
        (type.Keys, type.Items, type.Rows) = (arguments is [var key, _] ? Add(key, isKey: true) : null, Add(arguments[^1]), true);

    private void DescribeObject(ShapeType type, JsonTypeInfo json)
    {
        var properties = json.Properties.Where(property => !property.IsExtensionData)
            .OrderBy(property => property.Name, StringComparer.Ordinal).ToLookup(property => IsRead(json, property));
        type.Members = Sorted(properties[true].Select(one => (one.Name, Add(one.PropertyType, one.CustomConverter))));
        type.Ignored = NamesOf(properties[false]);
        type.Computed = NamesOf(properties[false].Where(IsComputed).ExceptBy(
            FormerMemberAttribute.Of(json.Type), one => one.Name));
        type.Required = NamesOf(properties[true].Where(one => one.IsRequired || AllFields.IsCreatedBlank(json)));
        type.Defaults = _isCall ? DefaultArguments.Of(json, _contracts) : null;
        _writesDefaults |= _contracts.AsksToOmit || properties[true].Any(OmittedDefaults.AreAskedFor);
        var tuples = Sorted(properties[true]
            .Select(one => (one.Name, Names: TupleNames.Of(one.AttributeProvider as MemberInfo, one.PropertyType, json.Type)!))
            .Where(one => one.Names is not null));
        type.Tuples = tuples.Count > 0 ? tuples : null;
        (type.IgnoresCase, type.Abstract) = (json.Options.PropertyNameCaseInsensitive, json.Type.IsAbstract);
        if (json.PolymorphismOptions is not { } polymorphism) return;
        type.Discriminator = polymorphism.TypeDiscriminatorPropertyName;
        type.Derived = Sorted(polymorphism.DerivedTypes.Where(derived => derived.TypeDiscriminator is not null)
            .Select(derived => (Id: FormattableString.Invariant($"{derived.TypeDiscriminator}"), derived.DerivedType))
            .DistinctBy(derived => derived.Id).OrderBy(derived => derived.Id, StringComparer.Ordinal)
            .Select(derived => (derived.Id, Add(derived.DerivedType))));
    }

    /// <summary>Only writing each member tells what converters, attributes and policies make of it.</summary>
    private void DescribeEnum(ShapeType type, Type plain, Type declared, JsonConverter? converter, bool isKey)
    {
        var options = _contracts.WritingWith(converter);
        var written = Enum.GetNames(plain).Select(name => (Name: name, Value: Enum.Parse(plain, name)))
            .Select(one => (one.Name, one.Value, Json: Write(one.Value, declared, options))).ToArray();
        type.Flags = plain.IsDefined(typeof(FlagsAttribute), inherit: false);
        type.Numbers = Sorted(written.Select(one => (one.Name, one.Json.ValueKind == JsonValueKind.Number
            && one.Json.TryGetDecimal(out var number) ? number : Convert.ToDecimal(one.Value, CultureInfo.InvariantCulture))));
        var texts = Sorted(written.Where(one => isKey || one.Json.ValueKind == JsonValueKind.String)
            .Select(one => (one.Name, one.Json.ValueKind == JsonValueKind.String ? one.Json.GetString()! : $"{one.Value}")));
        type.Texts = texts.Count > 0 ? texts : null;
    }

    /// <summary>The program's converter may reject a member that it never stores.</summary>
    private static JsonElement Write(object value, Type type, JsonSerializerOptions options) =>
        UserCode.OrDefault(() => JsonSerializer.SerializeToElement(value, options.GetTypeInfo(type)));
}
