using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Raft.ReplicatedActors.States;

namespace Raft.ReplicatedActors.Shapes;

/// <summary>
/// The values of a message's optional members that mean the same as their absence. A build that lacks such a member can still
/// handle a message which has its default.
/// </summary>
internal static class DefaultArguments
{
    /// <summary>Returns the JSON of the defaults other than null, by member; null if there are none.</summary>
    public static SortedDictionary<string, string>? Of(JsonTypeInfo json, JsonContracts contracts)
    {
        var defaults = new SortedDictionary<string, string>(StringComparer.Ordinal);
        var blanks = new Lazy<object?[]>(() => [Blank(json, contracts), Blank(json, contracts)]);
        foreach (var property in json.Properties.Where(one => AllFields.IsStored(json, one) && !one.IsRequired))
        {
            if (UserCode.OrDefault(() => TextOf(property, blanks, contracts)) is { } text and not "null")
                defaults[property.Name] = text;
        }

        return defaults.Count > 0 ? defaults : null;
    }

    private static object? Blank(JsonTypeInfo json, JsonContracts contracts) =>
        json.CreateObject?.Invoke() ?? EmptyObject.Read(json.Type, contracts.Reading).Value;

    /// <summary>An initializer counts only if it gives a constant: a shape must be the same in every process.</summary>
    private static string? TextOf(JsonPropertyInfo property, Lazy<object?[]> blanks, JsonContracts contracts)
    {
        var type = property.PropertyType;
        string Write(object? value) => JsonSerializer.Serialize(value, type, contracts.WritingWith(property.CustomConverter));
        if (property.AssociatedParameter is { IsMemberInitializer: false } parameter)
            return parameter.HasDefaultValue ? Write(parameter.DefaultValue ?? OmittedDefaults.DefaultOf(type)) : null;
        if (blanks.Value is not [{ } one, { } other]) return null;
        var (value, text) = (property.Get!(one), Write(property.Get(other)));
        var isConstant = value is string or decimal or Enum || value?.GetType().IsPrimitive == true
            || text is "[]" or "{}" || Equals(value, OmittedDefaults.DefaultOf(type));
        return isConstant && Write(value) == text ? text : null;
    }
}
