using System.Text.Json.Serialization.Metadata;

namespace Raft.ReplicatedActors.States;

/// <summary>
/// Lets a value be written without its computed properties, if one of them throws or has no end. They are written for other
/// readers, such as a browser, and never read back.
/// </summary>
internal static class ComputedMembers
{
    public static void MakeOptional(JsonTypeInfo json)
    {
        foreach (var property in json.Properties.Where(one => IsComputed(json, one)))
        {
            var (get, isWritten) = (property.Get!, property.ShouldSerialize);
            var blank = OmittedDefaults.DefaultOf(property.PropertyType);
            property.Get = owner => JsonOutput.OmitsComputed ? blank : get(owner);
            property.ShouldSerialize = (owner, value) => !JsonOutput.OmitsComputed && isWritten?.Invoke(owner, value) != false;
        }
    }

    private static bool IsComputed(JsonTypeInfo json, JsonPropertyInfo property) =>
        property is { Get: not null, Set: null, AssociatedParameter: null, IsExtensionData: false }
        && Fields.Behind(property) is null && !OrdinaryTypes.IsPopulated(json, property)
        && !Fields.IsOfDotNet(json.Type) && !json.Options.IgnoreReadOnlyProperties;
}
