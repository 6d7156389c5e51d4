using System.Buffers;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;

namespace Raft.ReplicatedActors.Protocol;

/// <summary>Stands for a stored collection in the JSON of its state, as a text.</summary>
/// <param name="Id">The start of its rows' keys. No other collection ever has it.</param>
/// <param name="Keys">How its rows are ordered: <see cref="ByPosition"/>, or the name of an order of keys.</param>
/// <param name="First">The position of a list's first element.</param>
/// <param name="Count">The number of elements.</param>
/// <param name="Stamp">Counts its changes, so that the bytes of the state change with the rows.</param>
internal readonly record struct CollectionHandle(string Id, string Keys, long First, int Count, long Stamp)
{
    public const int IdLength = 16;
    public const string ByPosition = "list";

    private const int MaxLength = 100;

    private static ReadOnlySpan<byte> Start => "\"$rows:"u8;

    /// <returns>Null if the text is not a handle.</returns>
    public static CollectionHandle? Parse(string text) =>
        text.Split(':') is ["$rows", { Length: IdLength } id, var keys, var first, var count, var stamp]
        && long.TryParse(first, CultureInfo.InvariantCulture, out var position)
        && int.TryParse(count, NumberStyles.None, CultureInfo.InvariantCulture, out var elements)
        && long.TryParse(stamp, CultureInfo.InvariantCulture, out var changes)
            ? new CollectionHandle(id, keys, position, elements, changes)
            : null;

    public static bool MayBeIn(ReadOnlySpan<byte> state) => state.IndexOf(Start) >= 0;

    /// <summary>Returns JSON with null in place of its handles, which differ even between equal collections.</summary>
    public static string Without(JsonElement value)
    {
        var text = JsonMarshal.GetRawUtf8Value(value);
        if (!MayBeIn(text)) return value.GetRawText();
        Action<Utf8JsonWriter> blank = json => json.WriteNullValue();
        return Encoding.UTF8.GetString(Replace(text, In(text, _ => true).Select(one => (one.Place, blank))).Span);
    }

    /// <summary>
    /// Finds the handles in a state, also in members that this build does not know. A user's text may look like one, so only
    /// those count whose ids the actor has.
    /// </summary>
    public static List<(Range Place, CollectionHandle Handle)> In(ReadOnlySpan<byte> state, Func<string, bool> hasId)
    {
        List<(Range, CollectionHandle)> found = [];
        for (var at = 0; state[at..].IndexOf(Start) is >= 0 and var offset;)
        {
            at += offset + 1;
            var length = state[at..].IndexOf((byte)'"');
            if (length is < 0 or > MaxLength || (at > 1 && state[at - 2] == '\\')) continue;
            if (Parse(Encoding.UTF8.GetString(state.Slice(at, length))) is { } handle && hasId(handle.Id))
                found.Add(((at - 1)..(at + length + 1), handle));
        }

        return found;
    }

    /// <summary>Returns a state with other JSON in place of some handles, which are in order.</summary>
    public static ReadOnlyMemory<byte> Replace(
        ReadOnlySpan<byte> state, IEnumerable<(Range Place, Action<Utf8JsonWriter> Write)> replacements)
    {
        var (result, copied) = (new ArrayBufferWriter<byte>(), Index.Start);
        foreach (var (place, write) in replacements)
        {
            result.Write(state[copied..place.Start]);
            using (var writer = new Utf8JsonWriter(result)) write(writer);
            copied = place.End;
        }

        result.Write(state[copied..]);
        return result.WrittenMemory;
    }

    /// <summary>Writes rows of the collection as JSON has a list or a dictionary.</summary>
    public void Write(Utf8JsonWriter json, IEnumerable<ElementRow> rows)
    {
        if (Keys == ByPosition) json.WriteStartArray();
        else json.WriteStartObject();
        foreach (var row in rows)
        {
            if (Keys != ByPosition) json.WritePropertyName(row.Name);
            json.WriteRawValue(row.Value.Span, skipInputValidation: true);
        }

        if (Keys == ByPosition) json.WriteEndArray();
        else json.WriteEndObject();
    }

    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"$rows:{Id}:{Keys}:{First}:{Count}:{Stamp}");
}
