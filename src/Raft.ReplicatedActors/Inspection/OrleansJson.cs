using System.Buffers;
using System.Runtime.InteropServices;
using System.Text.Json;

namespace Raft.ReplicatedActors.Inspection;

/// <summary>
/// Reads the JSON of Orleans' storage providers, in which Json.NET has marked each object with its class and an id.
/// </summary>
internal static class OrleansJson
{
    /// <summary>Returns a state without those marks. Any other JSON stays as it is.</summary>
    /// <exception cref="FormatException">Two places of the state share an object.</exception>
    public static ReadOnlyMemory<byte> Plain(JsonElement state)
    {
        if (state.ValueKind != JsonValueKind.Object || !state.EnumerateObject().Any(NamesClass))
            return JsonMarshal.GetRawUtf8Value(state).ToArray();
        var plain = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(plain)) Write(json, state);
        return plain.WrittenMemory;
    }

    /// <summary>Unlike a discriminator of System.Text.Json, it has the name of an assembly.</summary>
    private static bool NamesClass(JsonProperty member) =>
        member.Name == "$type" && member.Value.ToString().Contains(", ", StringComparison.Ordinal);

    private static void Write(Utf8JsonWriter json, JsonElement value)
    {
        if (value.ValueKind == JsonValueKind.Array)
        {
            json.WriteStartArray();
            foreach (var item in value.EnumerateArray()) Write(json, item);
            json.WriteEndArray();
        }
        else if (value.ValueKind != JsonValueKind.Object) value.WriteTo(json);
        else if (value.TryGetProperty("$values", out var inner) || value.TryGetProperty("$value", out inner)) Write(json, inner);
        else WriteObject(json, value);
    }

    private static void WriteObject(Utf8JsonWriter json, JsonElement value)
    {
        if (value.TryGetProperty("$ref", out _))
            throw new FormatException("Its state has one object in two places ($ref): write a copy in place of the reference.");
        json.WriteStartObject();
        foreach (var member in value.EnumerateObject().Where(member => member.Name != "$id" && !NamesClass(member)))
        {
            json.WritePropertyName(member.Name);
            Write(json, member.Value);
        }

        json.WriteEndObject();
    }
}
