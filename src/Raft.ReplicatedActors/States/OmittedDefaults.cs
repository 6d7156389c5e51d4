using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Raft.ReplicatedActors.States;

/// <summary>
/// A program may ask JSON to omit null and default values. They are stored all the same, because an omitted member is read as
/// whatever a later build's initializer gives it.
/// </summary>
internal static class OmittedDefaults
{
    /// <summary>Whether the property has an attribute that asks for it.</summary>
    public static bool AreAskedFor(JsonPropertyInfo property) =>
        (property.AttributeProvider as MemberInfo)?.GetCustomAttribute<JsonIgnoreAttribute>(inherit: false)?.Condition
        is JsonIgnoreCondition.WhenWritingNull or JsonIgnoreCondition.WhenWritingDefault;

    public static object? DefaultOf(Type type) =>
        type.IsValueType && Nullable.GetUnderlyingType(type) is null ? RuntimeHelpers.GetUninitializedObject(type) : null;

    public static void Overrule(JsonTypeInfo json)
    {
        foreach (var property in json.Properties.Where(one => AreAskedFor(one) && AllFields.IsStored(json, one)))
        {
            if (!AllFields.IsOptional(property)) property.ShouldSerialize = null;
        }
    }
}
