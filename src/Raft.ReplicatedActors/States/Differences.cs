using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Raft.ReplicatedActors.States;

/// <summary>
/// Compares a state with what was read from its JSON. It names no values but keys, because the message goes to callers and logs.
/// </summary>
internal sealed class Differences
{
    private const string Restore =
        "Reading runs the constructor and the setters again, and fills populated members on top of their initializers: let them "
        + "store what they get, and move other work into a method.";

    private readonly Dictionary<object, Sighting> _seen = new(ReferenceEqualityComparer.Instance);

    /// <summary>Whether the comparison is within an object that changes itself on purpose once it is read.</summary>
    private bool _mayChange;

    /// <summary>Returns the first difference and its remedy, as sentences; null if there is none.</summary>
    public static string? Find(StoredType root, object? state, object? copy) =>
        new Differences().Of(root, state, copy, ValuePath.State);

    private static string? OfText(object? value, ValuePath path) =>
        value is string or char && value.ToString() is { } text && Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(text)) != text
            ? $"{path} has half of a surrogate pair, which JSON would replace with U+FFFD: cut text between whole characters, "
                + "and keep binary data in a byte[]."
            : null;

    private static string JsonOf(StoredType type, object? value) => JsonSerializer.Serialize(value, type.Json);

    /// <summary>The order of a set or a dictionary may differ in its copy.</summary>
    private static void Align(StoredType type, List<Item> items, List<Item> copies)
    {
        var key = type.Key;
        if (key is null && !type.Identity.IsSet) return;
        object? KeyOf(Item item) => key is null ? item.Value : item.Key;
        if (items.Select(KeyOf).SequenceEqual(copies.Select(KeyOf))) return;
        foreach (var list in (List<Item>[])[items, copies])
        {
            Item[] sorted = [.. list.OrderBy(item => JsonOf(key ?? type.Element!, KeyOf(item)), StringComparer.Ordinal)];
            list.Clear();
            list.AddRange(sorted);
        }
    }

    private string? Of(StoredType declared, object? value, object? copy, ValuePath path, bool isInSet = false)
    {
        if (declared.IsOpaque) return null;
        if (value is null) return copy is null ? null : Changed($"{path} would no longer be null once stored. {Restore}");
        if (copy is null) return OfNull(declared, value, path);

        // A value that is read as another type is for SerializationWarnings to judge.
        var type = declared.Of(copy);
        if (!type.Type.IsInstanceOfType(value)) return null;
        if (!type.Type.IsValueType && (type.Json.Kind != JsonTypeInfoKind.None || type.Identity.IsCollection))
        {
            if (OfIdentity(type, value, copy, path, isInSet, out var isCompared) is { } shared) return shared;
            if (isCompared) return null;
        }

        var outer = _mayChange;
        _mayChange |= copy is IJsonOnDeserialized;
        var why = type.Json.Kind switch
        {
            JsonTypeInfoKind.None => OfScalar(type, value, copy, path),
            JsonTypeInfoKind.Object => OfMembers(type, value, copy, path) ?? OfUnstored(type, value, copy, path),
            _ => OfElements(type, value, copy, path),
        };
        _mayChange = outer;
        return why;
    }

    private string? Changed(string why) => _mayChange ? null : why;

    private string? OfScalar(StoredType type, object value, object copy, ValuePath path)
    {
        if (value.Equals(copy)) return null;
        return OfText(value, path) ?? (JsonOf(type, value) == JsonOf(type, copy)
            ? null
            : Changed($"{path} would have another value once stored. {Restore}"));
    }

    private string? OfNull(StoredType type, object value, ValuePath path)
    {
        if (type.Json.Kind == JsonTypeInfoKind.None && JsonOf(type, value) == "null") return null;
        return Changed(_seen.TryGetValue(value, out var first) && path.IsBelow(first.Path)
            ? $"{WriteFailures.Cycle(path, first.Path)} IgnoreCycles would store null in its place."
            : $"{path} would be null once stored. {Restore}");
    }

    private string? OfIdentity(StoredType type, object value, object copy, ValuePath path, bool isInSet, out bool isCompared)
    {
        var (target, matters) = type.Identity.Of(value, isInSet);
        var copied = type.Identity.Of(copy, isInSet).Target;
        isCompared = false;
        if (!_seen.TryGetValue(target, out var first))
        {
            _seen.Add(target, new Sighting(copied, path, matters));
            return null;
        }

        isCompared = first.Copy == copied;
        if (isCompared && matters) _seen[target] = first with { Matters = true };
        if (isCompared || !(matters || first.Matters)) return null;
        var remedy = type.Json.Options.ReferenceHandler is { } handler && handler != ReferenceHandler.IgnoreCycles
            ? "ReferenceHandler.Preserve does not cover it; use a List<T> or a class with setters, or store a copy."
            : "keep it in one place and its key in the other, store a copy, make it immutable, or set ReferenceHandler.Preserve "
                + "in the codec's options.";
        return $"{first.Path} and {path} are the same object, but would be two once stored: {remedy}";
    }

    private string? OfMembers(StoredType type, object value, object copy, ValuePath path)
    {
        foreach (var member in type.Members)
        {
            if (member.Type is not { } held) continue;
            if (Of(held, member.ValueIn(value), member.ValueIn(copy), path.Member(member.Name)) is { } why) return why;
        }

        return null;
    }

    private string? OfUnstored(StoredType type, object value, object copy, ValuePath path)
    {
        foreach (var field in type.Unstored.Where(field => PlainTypes.HoldsData(type.Type, field)))
        {
            var (own, read) = (field.GetValue(value), field.GetValue(copy));
            var isOfDotNet = Fields.IsOfDotNet(type.Type);
            if (ReferenceEquals(own, read)) continue;
            if (Fingerprint.Of(own) == Fingerprint.Of(read) && (!isOfDotNet || own?.GetType() == read?.GetType())) continue;
            return Changed(isOfDotNet
                ? $"JSON does not keep {path}: use another type than {type.Type.Name}, or add a [JsonConverter]."
                : $"JSON does not keep {path.Member(Fields.NameOf(field))} of {field.DeclaringType!.Name}: make it a property "
                    + "with a public setter and a name of its own, or mark it with [JsonIgnore] if it need not be kept.");
        }

        return null;
    }

    private string? OfElements(StoredType type, object value, object copy, ValuePath path)
    {
        List<Item> ItemsOf(object collection) =>
            [.. type.ElementsOf(collection).Select((element, index) => new Item(element.Key, element.Value, index))];
        var (items, copies) = (ItemsOf(value), ItemsOf(copy));
        if (items.Count != copies.Count)
        {
            // Two keys may have become one.
            return items.Select(item => OfText(item.Key ?? item.Value, item.In(path))).FirstOrDefault(why => why is not null)
                ?? Changed($"The number of elements in {path} would change from {items.Count} to {copies.Count} once stored. "
                    + Restore);
        }

        Align(type, items, copies);
        foreach (var (item, read) in items.Zip(copies))
        {
            var at = item.In(path);
            var why = (type.Key is { } key ? Of(key, item.Key, read.Key, at) : null)
                ?? Of(type.Element!, item.Value, read.Value, at, type.Identity.IsSet);
            if (why is not null) return why;
        }

        return null;
    }

    /// <summary>The first path to an object, and what is there in the copy.</summary>
    private readonly record struct Sighting(object Copy, ValuePath Path, bool Matters);

    private readonly record struct Item(object? Key, object? Value, int Index)
    {
        public ValuePath In(ValuePath collection) => collection.Element(Key ?? Index);
    }
}
