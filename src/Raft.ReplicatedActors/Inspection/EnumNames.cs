using System.Buffers;
using System.Text.Json;
using Raft.ReplicatedActors.Shapes;

namespace Raft.ReplicatedActors.Inspection;

/// <summary>Writes a stored state for people, with the names of enums in place of their numbers.</summary>
internal static class EnumNames
{
    /// <param name="state">The state, as the description of an actor has it.</param>
    /// <param name="versions">The versions of its kind's state.</param>
    /// <param name="shapeId">The shape in which it was written.</param>
    /// <returns>Null if it has no enums, or if it is not certain which version it has.</returns>
    public static ReadOnlyMemory<byte>? In(ReadOnlyMemory<byte> state, StateVersions versions, ulong shapeId)
    {
        var named = versions.Shapes is [var only] ? only : versions.Shapes.FirstOrDefault(one => one.Id == shapeId);
        if (named?.Shape is not { Types: { } types } shape || types.Values.All(type => type.Numbers is null)) return null;
        try
        {
            var written = new ArrayBufferWriter<byte>();
            using (var json = new Utf8JsonWriter(written)) Write(json, JsonElement.Parse(state.Span), TypeInShape.RootOf(shape));
            return written.WrittenMemory;
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            // It is too deep, or has half of a character, and can still be shown as it is stored.
            return null;
        }
    }

    private static void Write(Utf8JsonWriter json, JsonElement value, TypeInShape? type)
    {
        switch (value.ValueKind)
        {
            case JsonValueKind.Number when type?.Type is { Numbers: not null } known && NameOf(value, known) is { } name:
                json.WriteStringValue(name);
                break;
            case JsonValueKind.Array:
                json.WriteStartArray();
                foreach (var item in value.EnumerateArray()) Write(json, item, type?.Items);
                json.WriteEndArray();
                break;
            case JsonValueKind.Object:
                if (type?.Type?.Discriminator is { } discriminator && value.TryGetProperty(discriminator, out var id))
                    type = type.Value.Derived(id.ToString());
                json.WriteStartObject();
                foreach (var member in value.EnumerateObject())
                {
                    json.WritePropertyName(member.Name);
                    Write(json, member.Value, TypeOf(member.Name, type));
                }

                json.WriteEndObject();
                break;
            default:
                value.WriteTo(json);
                break;
        }
    }

    /// <summary>A stored collection is shown by its size and its last elements.</summary>
    private static TypeInShape? TypeOf(string member, TypeInShape? owner) => (owner?.Type, member) switch
    {
        ({ Rows: true }, "$count" or "$bytes") => null,
        ({ Rows: true }, "$last") or ({ Items: not null, Keys: null }, "$values") => owner,
        _ => owner?.Items ?? owner?.Member(member),
    };

    /// <returns>Null if the enum has no such member, nor such a combination of flags.</returns>
    private static string? NameOf(JsonElement value, ShapeType type)
    {
        if (!value.TryGetDecimal(out var number)) return null;
        if (type.Numbers!.FirstOrDefault(member => member.Value == number).Key is { } name) return name;
        if (!type.Flags || !value.TryGetUInt64(out var left)) return null;
        List<string> names = [];
        foreach (var (flag, bits) in type.Numbers!.Where(member => member.Value > 0).OrderByDescending(member => member.Value))
        {
            if ((left & (ulong)bits) != (ulong)bits) continue;
            left -= (ulong)bits;
            names.Insert(0, flag);
        }

        return left == 0 && names.Count > 0 ? string.Join(", ", names) : null;
    }
}
