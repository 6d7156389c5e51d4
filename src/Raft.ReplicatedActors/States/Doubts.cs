using System.Collections;
using System.Collections.ObjectModel;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;

namespace Raft.ReplicatedActors.States;

/// <summary>
/// Makes contracts notice the values that the proof of their type does not cover: one of a derived class, and a collection with a
/// comparer that can't be stored. Such a value is read back and compared.
/// </summary>
internal static class Doubts
{
    public static void AddTo(JsonTypeInfo json, CollectionShape? shape)
    {
        if (json.Kind == JsonTypeInfoKind.None || Nullable.GetUnderlyingType(json.Type) is not null) return;
        if (OfDerivedType(json) + OfComparer(json, shape) + OfExtensions(json) is { } notice) json.OnSerializing += notice;
    }

    /// <summary>
    /// Whether JSON has a replacement for half a surrogate pair, or a local date whose offset may take it out of the calendar.
    /// </summary>
    public static bool AreIn(ReadOnlySpan<byte> written) =>
        written.IndexOf("\\uFFFD"u8) >= 0 || HasOffsetOn("0001-01-01T"u8, written) || HasOffsetOn("9999-12-31T"u8, written);

    /// <summary>Whether a text in the JSON ends as a local date does.</summary>
    public static bool HasLocalDate(ReadOnlySpan<byte> written)
    {
        foreach (var part in written.Split((byte)'"'))
        {
            if (written[part] is [.., (byte)'+' or (byte)'-', _, _, (byte)':', _, _]) return true;
        }

        return false;
    }

    private static bool HasOffsetOn(ReadOnlySpan<byte> day, ReadOnlySpan<byte> rest)
    {
        while (rest.IndexOf(day) is >= 0 and var at)
        {
            rest = rest[(at + day.Length)..].TrimStart("0123456789:."u8);
            if (rest is [(byte)'+' or (byte)'-', .. var offset] && !offset.StartsWith("00:00"u8)) return true;
        }

        return false;
    }

    /// <summary>An interface of collections promises only the elements.</summary>
    private static Action<object>? OfDerivedType(JsonTypeInfo json)
    {
        var declared = json.Type;
        if (declared.IsSealed || (declared.IsAbstract && json.Kind != JsonTypeInfoKind.Object)) return null;
        return value =>
        {
            if (value.GetType() != declared) JsonOutput.Doubt();
        };
    }

    /// <summary>Extension data may be declared as objects, which is right only for what JSON has put there.</summary>
    private static Action<object>? OfExtensions(JsonTypeInfo json)
    {
        var extensions = json.Properties.FirstOrDefault(one => one is { IsExtensionData: true, AttributeProvider: not null });
        if (extensions?.Get is not { } get) return null;
        var names = json.Properties.Where(one => one != extensions).Select(one => one.Name)
            .ToHashSet(StringComparer.OrdinalIgnoreCase);
        return value =>
        {
            var keys = get(value) switch
            {
                IDictionary<string, JsonElement> elements => elements.Keys,
                IDictionary<string, object?> objects => objects.Keys,
                var other => (other as IDictionary<string, JsonNode?>)?.Keys ?? [],
            };
            // Such a key would be read into the member.
            if (keys.Any(names.Contains)) JsonOutput.Doubt();
            foreach (var (key, item) in get(value) as IDictionary<string, object?> ?? ReadOnlyDictionary<string, object?>.Empty)
            {
                if (item is not (null or JsonElement))
                    throw new JsonException(
                        $"The extension '{key}' of {json.Type.Name} would be read as a JsonElement: add it as one, with "
                        + "JsonSerializer.SerializeToElement.");
            }
        };
    }

    private static Action<object>? OfComparer(JsonTypeInfo json, CollectionShape? shape)
    {
        var type = json.Type;
        var isList = type.IsAssignableTo(typeof(IList)) && !type.IsAssignableTo(typeof(IDictionary));
        if (json.Kind == JsonTypeInfoKind.Object || (shape is null && (type.IsValueType || isList))) return null;
        if (shape is null && type.IsInterface && CollectionShape.Of(type) is null) return null;
        return value =>
        {
            if (KeyComparison.Of(value) is not { } keys) return;
            if (JsonOutput.Purpose == WrittenAs.Arguments && shape is not null && !keys.IsSorted && HashOrder.IsOrderOf(value))
                JsonOutput.Sort();
            if (keys == shape?.Implied || shape?.Ignores(keys, value) == true) return;
            if (shape is not null && keys.Mark > 0) JsonOutput.Mark(keys.Mark);
            else if (keys.Comparer is not null) JsonOutput.Doubt();
        };
    }
}
