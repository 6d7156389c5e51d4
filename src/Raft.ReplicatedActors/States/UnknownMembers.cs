using System.Buffers;
using System.Runtime.InteropServices;
using System.Text.Json;
using Raft.ReplicatedActors.Collections;
using Raft.ReplicatedActors.Protocol;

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
    /// <param name="mayLose">Whether a loss must be accepted, because the command is committed.</param>
    /// <exception cref="ActorDefinitionException">A member would be lost, although its object may still be there.</exception>
    public byte[] AddTo(byte[] written, byte[] known, bool mayLose = false)
    {
        using JsonDocument storedJson = Parse(state), knownJson = Parse(known), writtenJson = Parse(written);
        var found = new Findings();
        Merge(storedJson.RootElement, knownJson.RootElement, writtenJson.RootElement, found);
        if (!mayLose && FindLost(found) is { } lost) throw WouldLose(lost);

        var merged = new ArrayBufferWriter<byte>(Math.Max(written.Length, state.Length));
        var copied = 0;
        foreach (var (owner, members) in found.Kept.OrderBy(one => EndOf(one.Owner, written)))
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

    /// <summary>Returns the exception for a command that would lose a member.</summary>
    public static ActorDefinitionException WouldLose(string member) => new(
        $"The command would lose the stored member {member}, which this build lacks; the state is unchanged. Use a build that "
        + $"has it, or put [FormerMember(\"{member}\")] on the type that had it if its data is given up.");

    /// <summary>Returns what all objects of the type of a value have in common in JSON.</summary>
    public string TypeOf(ReadOnlyMemory<byte> value)
    {
        using var json = Parse(value);
        return TypeOf(json.RootElement);
    }

    /// <summary>Returns the same for each object that one text has and an earlier one lacks.</summary>
    public HashSet<string> TypesAdded(ReadOnlyMemory<byte> earlier, ReadOnlyMemory<byte> later)
    {
        using JsonDocument before = Parse(earlier), after = Parse(later);
        var old = ObjectsIn(before.RootElement).Select(CollectionHandle.Without);
        return [.. ObjectsIn(after.RootElement).ExceptBy(old, CollectionHandle.Without).Select(TypeOf)];
    }

    private JsonDocument Parse(ReadOnlyMemory<byte> json) =>
        JsonDocument.Parse(json, new JsonDocumentOptions { MaxDepth = contracts.Reading.MaxDepth });

    private string TypeOf(JsonElement value) => value.ValueKind == JsonValueKind.Object
        ? $"{DiscriminatorOf(value)} {string.Join(' ', MembersOf(value).Keys)}"
        : "";

    private void Merge(JsonElement stored, JsonElement known, JsonElement written, Findings found)
    {
        if (known.ValueKind != written.ValueKind || DiscriminatorOf(known) != DiscriminatorOf(written))
        {
            var dropped = new Findings();
            if (known.ValueKind != JsonValueKind.Undefined) Merge(stored, known, known, dropped);
            found.Dropped.AddRange(dropped.Kept);
            found.Added.Add(written);
            return;
        }

        // A stored element that was not recognised among those that were read has nobody to keep its members.
        if (known.ValueKind == JsonValueKind.Undefined)
            found.Lost ??= ObjectsIn(stored).SelectMany(one => one.EnumerateObject()).Select(one => one.Name)
                .FirstOrDefault(names.Contains);
        if (stored.ValueKind != known.ValueKind || known.ValueKind is not (JsonValueKind.Array or JsonValueKind.Object)) return;
        if (ElementPairs.IsSame(stored, known) && ElementPairs.IsSame(known, written)) return;
        if (stored.ValueKind == JsonValueKind.Object)
        {
            MergeMembers(stored, known, written, found);
            return;
        }

        foreach (var element in ElementPairs.Find(stored, known, written, contracts))
            Merge(element.Stored, element.Known, element.Written, found);
    }

    private void MergeMembers(JsonElement stored, JsonElement known, JsonElement written, Findings found)
    {
        var (all, before, after) = (MembersOf(stored), MembersOf(known), MembersOf(written));
        JsonElement StoredAs(string name) => all.TryGetValue(name, out var value) || !before.ContainsKey(name)
            || !contracts.Reading.PropertyNameCaseInsensitive
                ? value
                : all.FirstOrDefault(one => one.Key.Equals(name, StringComparison.OrdinalIgnoreCase)).Value;
        foreach (var name in before.Keys.Union(after.Keys))
            Merge(StoredAs(name), before.GetValueOrDefault(name), after.GetValueOrDefault(name), found);
        List<JsonProperty> unknown =
        [
            .. stored.EnumerateObject().Where(member =>
                member.Name is var name && names.Contains(name) && !before.ContainsKey(name) && !after.ContainsKey(name)),
        ];
        if (unknown.Count > 0) found.Kept.Add((written, unknown));
    }

    /// <summary>
    /// An object that is gone may have been changed or moved instead, if another one of its type is new. And the numbers of
    /// references fit only the text that they were written in.
    /// </summary>
    private string? FindLost(Findings found)
    {
        var rows = RowScopes.IsStoring ? RowScopes.Current?.Written : null;
        HashSet<string> added = found.Dropped.Count == 0
            ? []
            : [.. found.Added.SelectMany(ObjectsIn).Select(TypeOf), .. rows?.Select(TypeOf) ?? []];
        return found.Lost ?? found.Dropped.Where(one => added.Contains(TypeOf(one.Owner))).SelectMany(one => one.Members)
            .Concat(found.Kept.SelectMany(one => one.Members).Where(HasReferences)).Select(one => one.Name).FirstOrDefault();
    }

    private bool HasReferences(JsonProperty member) => contracts.HasReferences
        && ObjectsIn(member.Value).Any(one => one.TryGetProperty("$id", out _) || one.TryGetProperty("$ref", out _));

    /// <summary>A reference counts as a type of its own, because it can't have members.</summary>
    private string? DiscriminatorOf(JsonElement value) => value.ValueKind != JsonValueKind.Object
        ? null
        : value.EnumerateObject().SkipWhile(first => contracts.HasReferences && first.NameEquals("$id")).Take(1)
            .Select(first => contracts.IsDiscriminator(first.Name) ? first.Value.GetRawText()
                : contracts.HasReferences && first.NameEquals("$ref") ? first.Name
                : null)
            .FirstOrDefault();

    private static IEnumerable<JsonElement> ObjectsIn(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Object => value.EnumerateObject().SelectMany(member => ObjectsIn(member.Value)).Prepend(value),
        JsonValueKind.Array => value.EnumerateArray().SelectMany(ObjectsIn),
        _ => [],
    };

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

    private sealed class Findings
    {
        /// <summary>The objects of the new state that get unknown members.</summary>
        public List<(JsonElement Owner, List<JsonProperty> Members)> Kept { get; } = [];

        /// <summary>The objects that had unknown members, and have no successor.</summary>
        public List<(JsonElement Owner, List<JsonProperty> Members)> Dropped { get; } = [];

        /// <summary>The values of the new state that have no predecessor.</summary>
        public List<JsonElement> Added { get; } = [];

        /// <summary>A member that is lost in any case.</summary>
        public string? Lost { get; set; }
    }
}
