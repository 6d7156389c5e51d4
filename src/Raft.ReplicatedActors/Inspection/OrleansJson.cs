using System.Buffers;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Text.Json;
using Raft.ReplicatedActors.Shapes;

namespace Raft.ReplicatedActors.Inspection;

/// <summary>
/// Reads the JSON of Orleans' storage providers, in which Json.NET has marked each object with its class and an id.
/// </summary>
internal static class OrleansJson
{
    /// <summary>Returns a state without those marks. Any other JSON stays as it is.</summary>
    /// <exception cref="FormatException">Two places of the state share an object, or a derived class is not known.</exception>
    public static ReadOnlyMemory<byte> Plain(JsonElement state, TypeInShape type)
    {
        if (!IsMarked(state)) return JsonMarshal.GetRawUtf8Value(state).ToArray();
        var plain = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(plain)) Write(json, state, type);
        return plain.WrittenMemory;
    }

    public static bool IsMarked(JsonElement state) =>
        state.ValueKind == JsonValueKind.Object && state.EnumerateObject().Any(NamesClass);

    /// <summary>Returns the shape in which Orleans has written a state: the same, but with no rows.</summary>
    public static Shape WriterOf(Shape shape)
    {
        var copy = Shape.Parse(shape.ToText());
        foreach (var type in copy.Types?.Values.AsEnumerable() ?? []) type.Rows = false;
        return copy;
    }

    /// <summary>Unlike a discriminator of System.Text.Json, it has the name of an assembly.</summary>
    private static bool NamesClass(JsonProperty member) =>
        member.Name == "$type" && member.Value.ToString().Contains(", ", StringComparison.Ordinal);

    /// <summary>Orleans numbers its objects. Any other <c>$id</c>, such as that of a JSON schema, is data.</summary>
    private static bool IsId(JsonProperty member) => member.Name == "$id" && member.Value.ToString().All(char.IsAsciiDigit);

    private static void Write(Utf8JsonWriter json, JsonElement value, TypeInShape? type)
    {
        if (value.ValueKind == JsonValueKind.Array)
        {
            json.WriteStartArray();
            foreach (var item in value.EnumerateArray()) Write(json, item, type?.Items);
            json.WriteEndArray();
        }
        else if (value.ValueKind != JsonValueKind.Object) value.WriteTo(json);
        else if (value.TryGetProperty("$values", out var inner) || value.TryGetProperty("$value", out inner))
            Write(json, inner, type);
        else WriteObject(json, value, type);
    }

    private static void WriteObject(Utf8JsonWriter json, JsonElement value, TypeInShape? type)
    {
        if (value.TryGetProperty("$ref", out _))
            throw new FormatException("Its state has one object in two places ($ref): write a copy in place of the reference.");
        var isRoot = json.CurrentDepth == 0;
        json.WriteStartObject();

        // The state's own class may have a new name. Within it, another name may stand for a derived class.
        if (type is { Type: { } known } declared && (known.Derived is not null || (known.Members is not null && !isRoot)))
            type = WriteClass(json, value, declared);
        foreach (var member in value.EnumerateObject().Where(member => !IsId(member) && !NamesClass(member)))
        {
            json.WritePropertyName(member.Name);
            Write(json, member.Value, type?.Items ?? type?.Member(member.Name));
        }

        json.WriteEndObject();
    }

    /// <summary>Writes the discriminator of the derived class that has the name in the mark.</summary>
    private static TypeInShape? WriteClass(Utf8JsonWriter json, JsonElement value, TypeInShape declared)
    {
        if (!value.EnumerateObject().Any(NamesClass)) return declared;
        var name = value.GetProperty("$type").ToString().Split(',', '`')[0].Split('.', '+')[^1];
        if (declared.Type!.Derived?.FirstOrDefault(derived => derived.Value == name).Key is not { } id)
            return name == declared.Name.Split('<', '`', '#')[0]
                ? declared
                : throw new FormatException(
                    $"Its state has a {name}, and {declared.Name} has no such [JsonDerivedType]. If you have renamed the class, "
                    + "replace its name in the file.");
        json.WritePropertyName(declared.Type.Discriminator!);
        if (int.TryParse(id, CultureInfo.InvariantCulture, out var number)) json.WriteNumberValue(number);
        else json.WriteStringValue(id);
        return declared.Derived(id);
    }
}
