using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Raft.ReplicatedActors.States;

/// <summary>
/// Collects the properties that this thread reads and no contract has. Every contract gets extension data that leads here, which
/// costs nothing until such a property appears.
/// </summary>
internal static class UnknownNames
{
    [ThreadStatic]
    private static Dictionary<string, JsonElement>? _found;

    /// <summary>Returns what was found so far, and continues with other findings.</summary>
    public static Dictionary<string, JsonElement>? Exchange(Dictionary<string, JsonElement>? next)
    {
        var found = _found;
        _found = next;
        return found;
    }

    /// <summary>A type that keeps or forbids unknown properties by itself is left alone.</summary>
    public static void CollectIn(JsonTypeInfo json)
    {
        if (json.Properties.Any(property => property.IsExtensionData)
            || (json.UnmappedMemberHandling ?? json.Options.UnmappedMemberHandling) == JsonUnmappedMemberHandling.Disallow)
            return;
        var unknown = json.CreateJsonPropertyInfo(typeof(Dictionary<string, JsonElement>), "(unknown)");
        unknown.IsExtensionData = true;
        unknown.Get = _ => _found ??= new Dictionary<string, JsonElement>(StringComparer.Ordinal);
        unknown.Set = (_, _) => { };
        json.Properties.Add(unknown);
    }
}
