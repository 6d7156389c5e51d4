using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Google.Protobuf;
using Raft.ReplicatedActors.Collections;

namespace Raft.ReplicatedActors.States;

/// <summary>
/// Compares a value with what was read from its JSON, field by field. It follows the stored types as far as they go, and
/// reflection beyond. It names no values but keys, because the message goes to callers and logs.
/// </summary>
/// <param name="keepsIdentity">Whether an object that two paths share must stay one, as in a state.</param>
/// <param name="hasOptionalFields">Whether the fields that are written only if needed were written.</param>
internal sealed class Differences(bool keepsIdentity, bool hasOptionalFields = false)
{
    private const string Restore =
        "Reading runs the constructor and the setters again, and fills populated members on top of their initializers: let them "
        + "store what they get, and move other work into a method.";

    private readonly Dictionary<object, Sighting> _seen = new(ReferenceEqualityComparer.Instance);

    /// <summary>Whether the comparison is within an object that changes itself on purpose once it is read.</summary>
    private bool _mayChange;

    /// <summary>Whether such an object differs.</summary>
    public bool HasExcused { get; private set; }

    /// <summary>Returns the first difference and its remedy, as sentences; null if there is none.</summary>
    /// <param name="declared">The type as which the value is stored; null if it is not, or only within a converter.</param>
    /// <param name="value">The value.</param>
    /// <param name="copy">What was read.</param>
    /// <param name="path">Where it is.</param>
    /// <param name="isInSet">Whether it is an element of a set.</param>
    public string? Find(StoredType? declared, object? value, object? copy, ValuePath path, bool isInSet = false)
    {
        RuntimeHelpers.EnsureSufficientExecutionStack();
        if (declared?.Converter is { } converter) return OfConverted(converter, value, copy, path);
        if (ReferenceEquals(value, copy)) return null;
        if (value is null) return Changed($"{path} would no longer be null once stored. {Restore}");
        if (PlainTypes.IsScalar(value.GetType()) && (copy is null || declared?.Type != typeof(object)
            || PlainTypes.IsJson(value.GetType())))
            return copy is null ? OfNull(value, path)
                : ScalarDifferences.AreSame(value, copy)
                    ? value is byte[] or JsonNode ? OfIdentity(declared?.Of(copy), value, copy, path, isInSet, out _) : null
                : ScalarDifferences.OfText(value, path) ?? Changed($"{path} would have another value once stored. {Restore}");
        if (copy is null) return OfNull(value, path);

        var type = declared?.Of(copy);
        var isCollection = type is null ? IsCollection(value) && IsCollection(copy) : type.Element is not null;
        if (value.GetType() != copy.GetType() && OfOtherType(declared, value.GetType(), copy.GetType(), isCollection) is { } lost)
            return $"JSON does not keep {path}. {lost}";
        if (OfIdentity(type, value, copy, path, isInSet, out var isCompared) is { } shared) return shared;
        if (isCompared) return null;

        var outer = _mayChange;
        _mayChange |= copy is IJsonOnDeserialized;
        var why = isCollection ? OfCollection(type, value, copy, path) : OfObject(type, value, copy, path);
        _mayChange = outer;
        return why;
    }

    /// <summary>A lazy sequence is none, because it may have no end.</summary>
    private static bool IsCollection(object value) => value is Array
        || (Fields.IsOfDotNet(value.GetType()) && value is IEnumerable
            && value.GetType().GetInterfaces()
                .Any(one => one.Name is "ICollection" or "ICollection`1" or "IReadOnlyCollection`1"));

    private static string? OfOtherType(StoredType? declared, Type type, Type read, bool isCollection)
    {
        if (declared?.Type == typeof(object))
            return $"It holds a {type.Name} as an object, which would be read as a JsonElement: declare its type, a base type "
                + "with [JsonDerivedType], or JsonElement.";
        if (isCollection)
            return declared?.Type.IsAbstract != false || !Fields.Of(type).Any(field => IsBesideElements(field, read))
                ? null
                : $"It holds a {type.Name}, which would be read as a {read.Name}: keep the collection in a property of a class "
                    + "that is not a collection.";
        return $"It holds a {type.Name}, which would be read as a {read.Name}: put [JsonDerivedType(typeof({type.Name}), "
            + $"\"{type.Name}\")] on {(declared?.Type ?? read).Name}.";
    }

    private static bool IsBesideElements(FieldInfo field, Type collection) =>
        !field.DeclaringType!.IsAssignableFrom(collection) && !Fields.IsOfDotNet(field.DeclaringType) && !Fields.IsGivenUp(field);

    /// <summary>How a class of collection holds its elements, as in a ring with a position, may differ in its copy.</summary>
    private static bool IsSettingOfCollection(FieldInfo field) => !Fields.IsOfDotNet(field.DeclaringType!)
        && !Fields.IsGivenUp(field) && (field.IsPublic || Fields.MemberOf(field) is PropertyInfo { GetMethod.IsPublic: true }
            || (field.IsInitOnly && PlainTypes.IsScalar(field.FieldType)));

    private static List<Item> ItemsOf(StoredType? type, object collection) => type is null
        ? [.. ((IEnumerable)collection).Cast<object?>().Select((item, index) => new Item(Key: null, item, index))]
        : [.. type.ElementsOf(collection).Select((element, index) => new Item(element.Key, element.Value, index))];

    /// <summary>The order of a set or a dictionary may differ in its copy.</summary>
    private static void Align(StoredType? type, List<Item> items, List<Item> copies)
    {
        var key = type?.Key;
        object? KeyOf(Item item) => key is null ? item.Value : item.Key;
        string TextOf(Item item) => (key ?? type?.Element) is { } stored
            ? JsonSerializer.Serialize(KeyOf(item), stored.Json)
            : $"{Fingerprint.Of(item.Value)}";
        if (items.Select(KeyOf).SequenceEqual(copies.Select(KeyOf))) return;
        foreach (var list in (List<Item>[])[items, copies])
        {
            Item[] sorted = [.. list.OrderBy(TextOf, StringComparer.Ordinal)];
            list.Clear();
            list.AddRange(sorted);
        }
    }

    private string? Changed(string why)
    {
        HasExcused |= _mayChange;
        return _mayChange ? null : why;
    }

    /// <summary>
    /// A converter for a type of another library decides what counts, because the program can't mark that type's fields. One for
    /// the program's own type is easily left behind when that gets a member.
    /// </summary>
    private static string? OfConverted(Type converter, object? value, object? copy, ValuePath path)
    {
        if (converter.DeclaringType == typeof(ProtobufConverter))
            return value is not IMessage || value.Equals(copy)
                ? null
                : $"{path} would have another value once stored: its texts must not have half of a surrogate pair.";
        if (value is null or Typed.IActor || !Fields.AreOfOneProgram(value.GetType(), converter)) return null;
        string? Compare() => new Differences(keepsIdentity: false).Find(declared: null, value, copy, path);
        if (Compare() is null) return null;
        FillCaches(value);
        FillCaches(copy);
        return Compare() is { } why
            ? $"{why.Split([": ", ". "], StringSplitOptions.None)[0].TrimEnd('.')}: {converter.Name.Split('`')[0]} must keep it, "
                + "or mark it with [JsonIgnore] if it need not be kept."
            : null;
    }

    /// <summary>A getter may keep its result in a field, which only one of two equal objects has filled.</summary>
    private static void FillCaches(object? value)
    {
        foreach (var property in value?.GetType().GetProperties().Where(one => one.GetIndexParameters().Length == 0) ?? [])
        {
            try
            {
                _ = property.GetValue(value);
            }
            catch (Exception e) when (e is TargetInvocationException or NotSupportedException or ArgumentException)
            {
                // The comparison shows whether that matters.
            }
        }
    }

    private string? OfNull(object value, ValuePath path) =>
        Changed(_seen.TryGetValue(value, out var first) && path.IsBelow(first.Path)
            ? $"{WriteFailures.Cycle(path, first.Path)} IgnoreCycles would store null in its place."
            : $"{path} would be null once stored. {Restore}");

    private string? OfIdentity(StoredType? type, object value, object copy, ValuePath path, bool isInSet, out bool isCompared)
    {
        isCompared = false;
        if (value.GetType().IsValueType) return null;
        var (target, matters) = type?.Identity.Of(value, isInSet) ?? (value, false);
        var copied = type?.Identity.Of(copy, isInSet).Target ?? copy;
        if (!_seen.TryGetValue(target, out var first))
        {
            _seen.Add(target, new Sighting(copied, path, matters));
            return null;
        }

        isCompared = first.Copy == copied;
        if (isCompared && matters) _seen[target] = first with { Matters = true };
        if (isCompared || !keepsIdentity || !(matters || first.Matters)) return null;
        var remedy = type?.Json.Options.ReferenceHandler is { } handler && handler != ReferenceHandler.IgnoreCycles
            ? "ReferenceHandler.Preserve does not cover it; use a List<T> or a class with setters, or store a copy."
            : "keep it in one place and its key in the other, store a copy, make it immutable, or, for actors, set "
                + "ReferenceHandler.Preserve in the codec's options.";
        return $"{first.Path} and {path} are the same object, but would be two once stored: {remedy}";
    }

    private string? OfObject(StoredType? type, object value, object copy, ValuePath path)
    {
        if (PlainTypes.IsTool(copy.GetType())) return null;
        if (value is Delegate function) return function.Method == ((Delegate)copy).Method ? null : Unkept(path, copy.GetType());
        if (PlainTypes.IsBuffer(copy.GetType())) return RuntimeHelpers.Equals(value, copy) ? null : Unkept(path, copy.GetType());
        foreach (var member in type?.Members ?? [])
        {
            var (own, read, at) = (member.Field!.GetValue(value), member.Field.GetValue(copy), path.Member(member.Name));
            // Nothing says that a hook means to change a field that only the library has made a part of the JSON.
            var mayChange = _mayChange;
            _mayChange &= !AllFields.IsOptional(member.Property)
                || (Fields.IsPrivateReadOnly(member.Field) && !hasOptionalFields);
            var why = member.Converter is { } by ? OfConverted(by, own, read, at) : Find(member.Type, own, read, at);
            _mayChange = mayChange;
            if (why is not null) return why;
        }

        var others = type?.Unstored ?? Fields.Of(copy.GetType()).Where(field => !Fields.IsGivenUp(field));
        return OfUnstored(others, value, copy, path);
    }

    private string? OfUnstored(IEnumerable<FieldInfo> fields, object value, object copy, ValuePath path)
    {
        foreach (var field in fields)
        {
            var (own, read, at) = (field.GetValue(value), field.GetValue(copy), path.Member(Fields.NameOf(field)));
            if (field.FieldType.IsPrimitive ? Equals(own, read) : Find(declared: null, own, read, at) is null) continue;
            return Fields.IsOfDotNet(field.DeclaringType!) ? Unkept(path, copy.GetType()) : Changed(
                $"JSON does not keep {at} of {field.DeclaringType!.Name}: keep its data in a type that JSON stores, in a class "
                + "that is not a collection, or mark it with [JsonIgnore] if it need not be kept.");
        }

        return null;
    }

    private string? Unkept(ValuePath path, Type type) =>
        Changed($"JSON does not keep {path}: use another type than {type.Name}, or add a [JsonConverter].");

    private string? OfCollection(StoredType? type, object value, object copy, ValuePath path)
    {
        if (value is IStoredCollection rows && copy is IStoredCollection stored)
            return rows.Loaded.Select(one => Find(type?.Element, one.Value, stored.ElementAt(one.Key!), path.Element(one.Key!)))
                .FirstOrDefault(why => why is not null);

        var keys = KeyComparison.Of(value);
        var isView = type is { Type.IsInterface: true } && keys is { } own && type.Shape?.Ignores(own, value) != false;
        if (keys?.Comparer is { } comparer && !isView
            && new Differences(keepsIdentity: false).Find(null, comparer, KeyComparison.Of(copy)?.Comparer, path) is not null)
            return $"JSON does not keep {path}. It would lose its comparer, a {comparer.GetType().Name}: use a property of "
                + "StringComparer, or a class of collection whose constructor without parameters sets the comparer.";

        var (items, copies) = (ItemsOf(type, value), ItemsOf(type, copy));
        if (items.Count != copies.Count)
        {
            // Two keys may have become one.
            return items.Select(item => ScalarDifferences.OfText(item.Key ?? item.Value, item.In(path)))
                .FirstOrDefault(why => why is not null)
                ?? Changed($"The number of elements in {path} would change from {items.Count} to {copies.Count} once stored. "
                    + Restore);
        }

        if (type?.IsUnordered == true || keys is not null) Align(type, items, copies);
        foreach (var (item, read) in items.Zip(copies))
        {
            var at = item.In(path);
            var why = (type?.Key is { } key ? Find(key, item.Key, read.Key, at) : null)
                ?? Find(type?.Element, item.Value, read.Value, at, type?.Identity.IsSet == true);
            if (why is not null) return why;
        }

        return value.GetType() == copy.GetType()
            ? OfUnstored(Fields.Of(copy.GetType()).Where(IsSettingOfCollection), value, copy, path)
            : null;
    }

    /// <summary>The first path to an object, and what is there in the copy.</summary>
    private readonly record struct Sighting(object Copy, ValuePath Path, bool Matters);

    private readonly record struct Item(object? Key, object? Value, int Index)
    {
        public ValuePath In(ValuePath collection) => collection.Element(Key ?? Index);
    }
}
