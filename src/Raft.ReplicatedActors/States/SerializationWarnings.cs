using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Raft.ReplicatedActors.States;

/// <summary>
/// Makes contracts report what only a value shows, and no check of its type at the start: see <see cref="SerializationWarning"/>.
/// A message or result may have an <c>object</c> or a comparer of its own, because its receiver gets all the data.
/// </summary>
internal static class SerializationWarnings
{
    /// <param name="json">A contract that writes.</param>
    /// <param name="shape">Its shape, if it is a collection that is read with its mark.</param>
    public static void AddTo(JsonTypeInfo json, CollectionShape? shape)
    {
        if (json.Kind == JsonTypeInfoKind.None || Nullable.GetUnderlyingType(json.Type) is not null) return;
        var report = json.Kind == JsonTypeInfoKind.Object
            ? OfDerivedType(json) + OfNamelessType(json.Type)
            : OfComparer(json, shape) + OfUnreadable(json, shape) + OfDerivedCollection(json);
        foreach (var field in Fields.Of(json.Type).Where(field => IsUnwritten(json, field))) report += OfField(json.Type, field);
        if (report is not null) json.OnSerializing += report;
    }

    /// <summary>Returns the contract of <c>object</c>, unless the program has a converter for it.</summary>
    public static JsonTypeInfo ForObject(JsonTypeInfo json, JsonSerializerOptions plain) =>
        Fields.IsOfDotNet(json.Converter.GetType())
            ? JsonMetadataServices.CreateValueInfo<object>(json.Options, new ObjectConverter(plain))
            : json;

    /// <summary>A result may show less than its object has, and a program may have asked for that by a fallback.</summary>
    private static Action<object>? OfDerivedType(JsonTypeInfo json)
    {
        var declared = json.Type;
        var fallback = json.PolymorphismOptions?.UnknownDerivedTypeHandling;
        if (declared.IsSealed || fallback is not (null or JsonUnknownDerivedTypeHandling.FailSerialization)) return null;
        return value =>
        {
            if (value.GetType() != declared && (JsonOutput.IsState || !JsonOutput.IsRoot(value)))
                JsonOutput.Report(Derived(value.GetType(), declared));
        };
    }

    /// <summary>Without a discriminator, all properties are written, but the base type is read.</summary>
    private static Action<object>? OfNamelessType(Type type)
    {
        for (var declared = type.BaseType; declared is not null; declared = declared.BaseType)
        {
            var attributes = declared.GetCustomAttributes<JsonDerivedTypeAttribute>(inherit: false);
            if (!attributes.Any(derived => derived.DerivedType == type && derived.TypeDiscriminator is null)) continue;
            return InStates(Derived(type, declared));
        }

        return null;
    }

    private static SerializationWarning Derived(Type type, Type declared) => new(
        $"It holds a {type.Name}, which would be read as a {declared.Name}: put [JsonDerivedType(typeof({type.Name}), "
        + $"\"{type.Name}\")] on {declared.Name}.");

    private static Action<object>? OfComparer(JsonTypeInfo json, CollectionShape? shape)
    {
        if (shape is null && (json.Type.IsInterface || json.Type.IsValueType || IsList(json.Type))) return null;
        return value =>
        {
            if (KeyComparison.Of(value) is not { } keys || keys == shape?.Implied) return;
            if (shape is { IsView: true } && (keys.Comparer is null || keys.Mark == 0)) return;

            // A dictionary that is declared as a collection of pairs is read as a list of them.
            if (json.Kind == JsonTypeInfoKind.Enumerable && value is IDictionary) return;
            if (shape is not null && keys.Mark > 0)
            {
                JsonOutput.Mark(keys.Mark);
            }
            else if (keys.Comparer is { } comparer && JsonOutput.IsState)
            {
                JsonOutput.Report(new(
                    $"It would lose its comparer, a {comparer.GetType().Name}: use a StringComparer, or a class of collection "
                    + "whose constructor without parameters sets the comparer.",
                    ((IEnumerable)value).Cast<object>().Count()));
            }
        };
    }

    private static bool IsList(Type type) => type.IsAssignableTo(typeof(IList)) && !type.IsAssignableTo(typeof(IDictionary));

    private static Action<object>? OfUnreadable(JsonTypeInfo json, CollectionShape? shape)
    {
        var type = json.Type;
        var isRead = shape is not null || type.IsArray || type.Namespace == "System.Collections.Immutable"
            || type.Name is "Memory`1" or "ReadOnlyMemory`1"
            || (type.IsInterface ? Fields.IsOfDotNet(type) : !type.IsValueType && json.CreateObject is not null && CanAdd(type));
        if (json.KeyType == typeof(object)) return InStates(new("Declare the type of the dictionary's keys."));
        return isRead ? null : InStates(new($"Use a list or a dictionary in place of {type.Name}, or add a [JsonConverter]."));
    }

    /// <summary>Only its elements are written, and they are read into the declared class.</summary>
    private static Action<object>? OfDerivedCollection(JsonTypeInfo json)
    {
        var declared = json.Type;
        if (declared.IsSealed || declared.IsInterface || json.PolymorphismOptions is not null) return null;
        return value =>
        {
            var type = value.GetType();
            if (type == declared || !JsonOutput.IsState || Fields.IsOfDotNet(type)) return;
            if (Fields.Of(type).Any(field => field.DeclaringType!.IsSubclassOf(declared) && !Fields.IsIgnored(field)))
                JsonOutput.Report(new(
                    $"It holds a {type.Name}, which would be read as a {declared.Name}: keep the collection in a property of a "
                    + "class that is no collection."));
        };
    }

    private static bool CanAdd(Type collection) => collection.GetInterfaces().Any(one => one.Name == typeof(ICollection<>).Name)
        || collection.Name is "Stack`1" or "Queue`1" or "ConcurrentStack`1" or "ConcurrentQueue`1";

    private static Action<object> InStates(SerializationWarning warning) => _ =>
    {
        if (JsonOutput.IsState) JsonOutput.Report(warning);
    };

    /// <summary>
    /// The check at the start allows a private read-only field, which a constructor may fill; and it does not see the properties
    /// of a class of collection.
    /// </summary>
    private static bool IsUnwritten(JsonTypeInfo json, FieldInfo field)
    {
        var (member, declaring) = (Fields.MemberOf(field), field.DeclaringType!);
        if (Fields.IsIgnored(field)) return false;
        if (json.Kind != JsonTypeInfoKind.Object) return member is PropertyInfo && !Fields.IsOfDotNet(declaring);
        return member is FieldInfo { IsInitOnly: true, IsPublic: false }
            && !declaring.IsAssignableTo(typeof(ITuple)) && declaring.Name != typeof(KeyValuePair<,>).Name
            && Fingerprint.Sees(field.FieldType)
            && !json.Properties.Any(property => property is { Set: not null, AttributeProvider: FieldInfo stored }
                && stored.Name == field.Name);
    }

    private static Action<object> OfField(Type type, FieldInfo field)
    {
        var why = Fields.IsOfDotNet(type)
            ? $"A {type.Name} needs a [JsonConverter]."
            : $"{type.Name}.{Fields.NameOf(field)} is not written: keep its data in a public property of a class that is no "
                + "collection, or mark it with [JsonIgnore] if it need not be kept.";
        return value => JsonOutput.Report(new(why, Fingerprint.Of(field.GetValue(value))));
    }

    private sealed class ObjectConverter(JsonSerializerOptions plain) : JsonConverter<object>
    {
        public override object? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            JsonSerializer.Deserialize(ref reader, plain.GetTypeInfo(typeof(object)));

        public override void Write(Utf8JsonWriter writer, object value, JsonSerializerOptions options)
        {
            if (value is JsonElement element)
            {
                element.WriteTo(writer);
                return;
            }

            if (JsonOutput.IsState)
                JsonOutput.Report(new(
                    $"It holds a {value.GetType().Name} as an object, which would be read as a JsonElement: declare its type, a "
                    + "base type with [JsonDerivedType], or JsonElement."));
            JsonSerializer.Serialize(writer, value, plain.GetTypeInfo(typeof(object)));
        }
    }
}
