using System.Buffers;
using System.Runtime.InteropServices;
using System.Text.Json;

namespace Raft.ReplicatedActors.States;

/// <summary>
/// The properties of a stored state that this program does not have. They go into the next state by a merge of three texts: the
/// stored one, what this program knows of it, and what it wrote after the command. A property stays with the object at the same
/// property or key, unless that is gone or has another derived type. For lists, see <see cref="ElementPairs"/>.
/// </summary>
/// <param name="state">The stored state.</param>
/// <param name="names">The names of the unknown properties, at any depth.</param>
/// <param name="contracts">The contracts that read it.</param>
internal sealed class UnknownMembers(ReadOnlyMemory<byte> state, ICollection<string> names, JsonContracts contracts)
{
    public ReadOnlyMemory<byte> Stored => state;

    public IEnumerable<string> Names => names;

    /// <param name="written">The new state, as this program writes it.</param>
    /// <param name="known">The stored state, as this program writes it.</param>
    public byte[] AddTo(byte[] written, byte[] known)
    {
        var options = new JsonDocumentOptions { MaxDepth = contracts.Reading.MaxDepth };
        using var storedJson = JsonDocument.Parse(state, options);
        using var knownJson = JsonDocument.Parse(known, options);
        using var writtenJson = JsonDocument.Parse(written, options);
        var kept = new List<(JsonElement Owner, List<JsonProperty> Members)>();
        Merge(storedJson.RootElement, knownJson.RootElement, writtenJson.RootElement, kept);

        var merged = new ArrayBufferWriter<byte>(Math.Max(written.Length, state.Length));
        var copied = 0;
        foreach (var (owner, members) in kept.OrderBy(one => EndOf(one.Owner, written)))
        {
            var end = EndOf(owner, written);
            merged.Write(written.AsSpan(copied..end));
            copied = end;
            var isFirst = owner.GetPropertyCount() == 0;
            foreach (var member in members)
            {
                merged.Write(isFirst ? "\""u8 : ",\""u8);
                merged.Write(JsonMarshal.GetRawUtf8PropertyName(member));
                merged.Write("\":"u8);
                merged.Write(JsonMarshal.GetRawUtf8Value(member.Value));
                isFirst = false;
            }
        }

        merged.Write(written.AsSpan(copied));
        return merged.WrittenSpan.ToArray();
    }

    private void Merge(JsonElement stored, JsonElement known, JsonElement written, List<(JsonElement, List<JsonProperty>)> kept)
    {
        if (stored.ValueKind != known.ValueKind || known.ValueKind != written.ValueKind) return;
        if (ElementPairs.IsSame(stored, known)) return;
        if (stored.ValueKind == JsonValueKind.Array)
        {
            foreach (var element in ElementPairs.Find(stored, known, written, contracts))
                Merge(element.Stored, element.Known, element.Written, kept);
        }

        if (stored.ValueKind != JsonValueKind.Object || DiscriminatorOf(known) != DiscriminatorOf(written)) return;
        var (before, after) = (MembersOf(known), MembersOf(written));
        var unknown = new List<JsonProperty>();
        foreach (var member in stored.EnumerateObject())
        {
            var name = member.Name;
            var (wasKnown, isWritten) = (before.TryGetValue(name, out var old), after.TryGetValue(name, out var now));
            if (wasKnown && isWritten) Merge(member.Value, old, now, kept);
            else if (!wasKnown && !isWritten && names.Contains(name)) unknown.Add(member);
        }

        if (unknown.Count > 0) kept.Add((written, unknown));
    }

    private string? DiscriminatorOf(JsonElement value) =>
        value.EnumerateObject().Take(1).Where(first => contracts.IsDiscriminator(first.Name))
            .Select(first => first.Value.GetRawText()).FirstOrDefault();

    private static Dictionary<string, JsonElement> MembersOf(JsonElement value)
    {
        var members = new Dictionary<string, JsonElement>(StringComparer.Ordinal);
        foreach (var member in value.EnumerateObject()) members[member.Name] = member.Value;
        return members;
    }

    /// <summary>The offset of an object's closing brace. A document does not copy its text.</summary>
    private static int EndOf(JsonElement value, ReadOnlySpan<byte> text)
    {
        var own = JsonMarshal.GetRawUtf8Value(value);
        return text.Overlaps(own, out var offset)
            ? offset + own.Length - 1
            : throw new InvalidOperationException("The object is no part of the text.");
    }
}
