using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Raft.ReplicatedActors.Typed;

namespace Raft.ReplicatedActors.States;

/// <summary>
/// Completes the contract of an object, so that JSON keeps all its fields. A field is stored under the name of the property that
/// returns it, or else under its own.
/// </summary>
internal static class AllFields
{
    private static readonly Func<object, object?, bool> OnlyIfNeeded = static (_, _) => JsonOutput.HasOptionalFields;

    public static void AddTo(JsonTypeInfo json)
    {
        var isOwn = !Fields.IsOfDotNet(json.Type);
        if (json.Type.IsInterface || !(isOwn || json.Type.IsValueType)) return;
        for (var at = 0; at < json.Properties.Count; at++) MakeWritable(json, at);
        FieldInfo[] left = [.. Fields.Of(json.Type).Where(field => !IsStored(json, field) && !Fields.IsGivenUp(field))];
        JsonPropertyInfo[] added = [.. left.Where(field => CanStore(json, field)).Select(field => Add(json, field))];
        if (isOwn && !json.Type.IsAbstract && !CanConstruct(json))
        {
            for (var at = 0; at < json.Properties.Count; at++) MakeWritable(json, at, bypassesConstructor: true);
            if (CreatorOf(json) is { } create) json.CreateObject = create;
            return;
        }

        // Earlier releases store such a type if its constructor restores these fields, and would write stale values back.
        // And a hook may rebuild fields on top of what was read.
        if (!Array.TrueForAll(left, Fields.IsPrivateReadOnly) && !json.Type.IsAssignableTo(typeof(IJsonOnDeserialized))) return;
        foreach (var property in added.Where(one => one.AssociatedParameter is null))
        {
            // Today's date is restored only today.
            if (!Initializers.Varies(property.AttributeProvider as FieldInfo)) property.ShouldSerialize = OnlyIfNeeded;
        }
    }

    /// <summary>Whether a field is written only if the value would differ without it.</summary>
    public static bool IsOptional(JsonPropertyInfo property) => property.ShouldSerialize == OnlyIfNeeded;

    /// <summary>Whether no constructor runs, so that a member which the JSON lacks gets no initial value.</summary>
    public static bool IsCreatedBlank(JsonTypeInfo json) => json.CreateObject?.Target is Blank;

    /// <summary>Whether a property is written and read again.</summary>
    public static bool IsStored(JsonTypeInfo json, JsonPropertyInfo property) =>
        property.Get is not null
        && (property.AttributeProvider is not MemberInfo member || !Fields.IsAlwaysIgnored(member))
        && (property.Set is not null || property.AssociatedParameter is not null
            || (OrdinaryTypes.IsPopulated(json, property) && Fields.Behind(property) is { FieldType.IsValueType: false }));

    private static bool IsStored(JsonTypeInfo json, FieldInfo field) =>
        json.Properties.Any(property => IsStored(json, property) && Fields.Covers(property, field));

    private static void MakeWritable(JsonTypeInfo json, int at, bool bypassesConstructor = false)
    {
        var property = json.Properties[at];
        if (property is not { Get: not null, Set: null } || Fields.Behind(property) is not { } field) return;
        var isBound = property.AssociatedParameter is not null;
        if (!isBound && (Fields.IsGivenUp(field) || json.Properties.Any(other =>
            other != property && IsStored(json, other) && Fields.Covers(other, field))))
            return;
        if (field.FieldType == property.PropertyType)
        {
            property.Set = field.SetValue;
        }
        else if ((!isBound || bypassesConstructor) && property.CustomConverter is null && IsData(field.FieldType, json.Options))
        {
            var replacement = PropertyOf(json, field, property.Name);
            (replacement.AttributeProvider, replacement.Order) = (property.AttributeProvider, property.Order);
            json.Properties[at] = replacement;
        }
    }

    private static bool CanStore(JsonTypeInfo json, FieldInfo field) =>
        (field.IsPublic || !Fields.IsOfDotNet(field.DeclaringType!)) && !HashFields.IsComputed(field)
        && ((field.IsPublic && field.FieldType == typeof(object)) || IsData(field.FieldType, json.Options));

    private static JsonPropertyInfo Add(JsonTypeInfo json, FieldInfo field)
    {
        var member = Fields.MemberOf(field);
        var name = member.GetCustomAttribute<JsonPropertyNameAttribute>()?.Name
            ?? json.Options.PropertyNamingPolicy?.ConvertName(Fields.NameOf(field)) ?? Fields.NameOf(field);
        if (member.IsDefined(typeof(JsonPropertyNameAttribute))
            && json.Properties.FirstOrDefault(other => other.Name == name && !IsStored(json, other)) is { } computed)
            json.Properties.Remove(computed);
        while (json.Properties.Any(other => other.Name.Equals(name, StringComparison.OrdinalIgnoreCase))) name = $"_{name}";
        var property = PropertyOf(json, field, name);
        if (member.GetCustomAttribute<JsonConverterAttribute>() is { } given)
            property.CustomConverter = given.ConverterType is { } type
                ? (JsonConverter)Activator.CreateInstance(type)!
                : given.CreateConverter(field.FieldType);
        json.Properties.Add(property);
        return property;
    }

    public static JsonPropertyInfo PropertyOf(JsonTypeInfo json, FieldInfo field, string name)
    {
        var property = json.CreateJsonPropertyInfo(field.FieldType, name);
        property.Get = field.GetValue;
        property.Set = field.SetValue;
        property.AttributeProvider = field;
        return property;
    }

    /// <summary>A field of any other type is left out, and its value must be the same in a new object.</summary>
    private static bool IsData(Type type, JsonSerializerOptions options)
    {
        if (PlainTypes.IsScalar(type) || type.IsDefined(typeof(JsonConverterAttribute), inherit: false)
            || options.Converters.Any(converter => converter.CanConvert(type)))
            return true;
        if (type.IsSZArray) return IsData(type.GetElementType()!, options);
        if (type.IsPointer || type.IsFunctionPointer || type.IsPrimitive || type.IsAssignableTo(typeof(Delegate))) return false;
        var isFit = Fields.IsOfDotNet(type)
            ? (type.IsValueType || type.IsAssignableTo(typeof(IEnumerable)) || type.IsAssignableTo(typeof(ITuple)))
                && type.GenericTypeArguments.All(argument => IsData(argument, options))
            : !type.IsAbstract || type.IsDefined(typeof(JsonDerivedTypeAttribute)) || ActorInterface.Is(type);
        return isFit && HasContract(type);
    }

    /// <summary>One member that JSON rejects would make the contract of its owner useless.</summary>
    private static bool HasContract(Type type)
    {
        try
        {
            return JsonSerializerOptions.Default.GetTypeInfo(type) is not null;
        }
        catch (Exception e) when (e is InvalidOperationException or NotSupportedException or ArgumentException)
        {
            return false;
        }
    }

    /// <summary>A generated contract names no constructor for a struct that it creates with an initializer.</summary>
    private static bool CanConstruct(JsonTypeInfo json) => json.CreateObject is not null
        || json is { ConstructorAttributeProvider: null, Type.IsValueType: true }
        || (json.ConstructorAttributeProvider is ConstructorInfo constructor && constructor.GetParameters().Length
            <= json.Properties.Count(property => property.AssociatedParameter is { IsMemberInitializer: false }));

    /// <summary>
    /// A class whose few objects are compared by reference, like the members of an enum, must get no further ones. And without a
    /// constructor, nothing would fill the fields that are not stored.
    /// </summary>
    private static Func<object>? CreatorOf(JsonTypeInfo json)
    {
        var type = json.Type;
        var hasOwnObjects = type.GetFields(BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic)
            .Any(field => field.FieldType == type);
        if (hasOwnObjects && type.GetMethod("op_Equality", BindingFlags.Static | BindingFlags.Public
            | BindingFlags.FlattenHierarchy) is null)
            return null;
        if (type.GetConstructor(Fields.Own, Type.EmptyTypes) is { } plain) return ConstructorInvoker.Create(plain).Invoke;
        return Fields.Of(type).All(field => IsStored(json, field) || field.DeclaringType!.GetEvent(field.Name) is not null)
            ? new Blank(type).Create
            : null;
    }

    private sealed class Blank(Type type)
    {
        public object Create() => RuntimeHelpers.GetUninitializedObject(type);
    }
}
