using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Raft.ReplicatedActors.States;

/// <summary>
/// A program may have JSON omit null and default values. An omitted member is read as what its initializer gives it, so these
/// values are written all the same wherever that is something else.
/// </summary>
internal static class OmittedDefaults
{
    /// <summary>Whether the program has asked to omit the property's default value.</summary>
    public static bool Applies(JsonPropertyInfo property) =>
        ConditionOf(property) is JsonIgnoreCondition.WhenWritingNull or JsonIgnoreCondition.WhenWritingDefault;

    public static object? DefaultOf(Type type) =>
        type.IsValueType && Nullable.GetUnderlyingType(type) is null ? RuntimeHelpers.GetUninitializedObject(type) : null;

    /// <param name="json">A contract that writes an object.</param>
    /// <param name="reading">The options that read it.</param>
    public static void WriteWhereNeeded(JsonTypeInfo json, JsonSerializerOptions reading)
    {
        var omitted = json.Properties.Where(property => property.Get is not null && Applies(property)).ToArray();
        if (omitted.Length == 0) return;
        var initial = EmptyObject.Read(json.Type, reading).Value;
        foreach (var property in omitted.Where(property => property.Set is not null || property.AssociatedParameter is not null))
        {
            var zero = DefaultOf(property.PropertyType);
            if (zero is not null && ConditionOf(property) == JsonIgnoreCondition.WhenWritingNull) continue;
            var isRestored = initial is not null && Fields.Behind(property) is { } field
                && RuntimeHelpers.Equals(field.GetValue(initial), zero);
            if (!isRestored || zero is not null) property.ShouldSerialize = new Rule(isRestored, zero).ShouldWrite;
        }
    }

    private static JsonIgnoreCondition ConditionOf(JsonPropertyInfo property) =>
        (property.AttributeProvider as MemberInfo)?.GetCustomAttribute<JsonIgnoreAttribute>(inherit: false)?.Condition
        ?? (property.ShouldSerialize is null or { Target: Rule }
            ? property.Options.DefaultIgnoreCondition
            : JsonIgnoreCondition.Never);

    /// <summary>It compares bits, because 0.00m and -0.0 equal the default without being it.</summary>
    private sealed class Rule(bool isRestored, object? zero)
    {
        public bool ShouldWrite(object owner, object? value) => !isRestored || !RuntimeHelpers.Equals(value, zero);
    }
}
