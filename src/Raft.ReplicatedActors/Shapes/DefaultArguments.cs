using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Raft.ReplicatedActors.States;

namespace Raft.ReplicatedActors.Shapes;

/// <summary>
/// The values of a message's optional members that a build which lacks them may ignore: a default that is false, 0, null or
/// empty. Any other default, such as <c>dryRun = true</c>, asks for something that such a build does not do.
/// </summary>
internal static class DefaultArguments
{
    /// <summary>Stands for a default that may not be ignored. No value has this JSON.</summary>
    private const string None = "";

    /// <summary>Returns the JSON of those values other than null, by member; null if there are none.</summary>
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

    private static string? TextOf(JsonPropertyInfo property, Lazy<object?[]> blanks, JsonContracts contracts)
    {
        var type = property.PropertyType;
        string IfEmpty(object? value) =>
            JsonSerializer.Serialize(value, type, contracts.WritingWith(property.CustomConverter)) is var text
            && (text is "[]" or "{}" or "\"\"" || value is null || value.Equals(OmittedDefaults.DefaultOf(value.GetType())))
                ? text
                : None;
        if (property.AssociatedParameter is { IsMemberInitializer: false } parameter)
            return parameter.HasDefaultValue ? IfEmpty(parameter.DefaultValue ?? OmittedDefaults.DefaultOf(type)) : null;
        if (blanks.Value is not [{ } one, { } other]) return null;

        // A shape must be the same in every process.
        return IfEmpty(property.Get!(one)) is var first && first == IfEmpty(property.Get(other)) ? first : None;
    }
}
