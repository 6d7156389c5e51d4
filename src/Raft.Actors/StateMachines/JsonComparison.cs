using System.Globalization;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Raft.Actors.StateMachines;

/// <summary>
/// Compares the JSON of one value with what its type has made of it. New members don't count, nor does the spelling of a value or
/// the order of a set. It names no values, because its reasons go to clients and logs.
/// </summary>
/// <param name="purpose">What the value is read for.</param>
/// <param name="writers">The codes of the build that wrote it.</param>
internal sealed class JsonComparison(ReadAs purpose, JsonCodes writers)
{
    /// <summary>The first stored member that is not read, and that would be harmless unless it has a new name.</summary>
    private string? _gone;

    /// <summary>The same for one without data, which is harmless unless its successor has data.</summary>
    private string? _goneEmpty;
    private bool _hasNew;

    /// <summary>Whether the type has given data to a member that was not stored.</summary>
    public bool HasNewData { get; private set; }

    public static string NameOf(Type type) => type.Name.Split('`')[0];

    /// <summary>Returns why the value is misread, as a clause; null if it is read as it was written.</summary>
    public string? Find(JsonTypeInfo type, ReadOnlyMemory<byte> stored, ReadOnlyMemory<byte> written)
    {
        try
        {
            var options = new JsonDocumentOptions { MaxDepth = type.Options.MaxDepth };
            using JsonDocument before = JsonDocument.Parse(stored, options), after = JsonDocument.Parse(written, options);
            var root = JsonCodes.ContractIn(type, type.Type);
            return Compare(root, NameOf(type.Type), before.RootElement, after.RootElement, writers.RootForm)
                ?? (_hasNew ? _gone : null) ?? (HasNewData ? _goneEmpty : null);
        }
        catch (JsonException e)
        {
            return e.Message.TrimEnd('.');
        }
    }

    private static bool IsEmpty(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Null or JsonValueKind.False => true,
        JsonValueKind.Number => value.TryGetDouble(out var number) && number == 0,
        JsonValueKind.String => value.ValueEquals(""),
        JsonValueKind.Array => value.GetArrayLength() == 0,
        JsonValueKind.Object => value.GetPropertyCount() == 0,
        _ => false,
    };

    private static string Altered(string label) =>
        $"{label} gets another value when it is read (give it a type, a constructor and a setter that keep what is stored)";

    private static string Gone(string owner, string name) =>
        $"{owner}.{name} has a value that this build does not read (if the member was renamed, put "
        + $"[JsonPropertyName(\"{name}\")] on it; if its data is given up, keep it with [JsonIgnore], or put "
        + $"[FormerMember(\"{name}\")] on {owner}; if it is of a newer build, run that one)";

    /// <summary>The attribute belongs to the package of actors, which this one does not know.</summary>
    private static bool IsFormer(Type owner, string name) => owner.GetCustomAttributesData()
        .Any(one => one.AttributeType.Name == "FormerMemberAttribute" && name.Equals(one.ConstructorArguments[0].Value))
        || (owner.BaseType is { } inherited && IsFormer(inherited, name));

    /// <summary>With <c>ReferenceHandler.Preserve</c>, a list is an object around its elements.</summary>
    private static JsonElement Unwrapped(JsonElement value) =>
        value.ValueKind == JsonValueKind.Object && value.TryGetProperty("$values", out var items) ? items : value;

    private static bool AreSpellings(JsonTypeInfo type, JsonElement stored, JsonElement written) =>
        JsonElement.DeepEquals(stored, written)
        || ((stored.ValueKind, written.ValueKind) != (JsonValueKind.Number, JsonValueKind.Number)
            && type.Kind == JsonTypeInfoKind.None && Equals(stored.Deserialize(type), written.Deserialize(type)));

    private static string Inner(string form) => form.Length > 0 ? form[1..] : "";

    private string? Compare(JsonTypeInfo? type, string label, JsonElement stored, JsonElement written, string form = "")
    {
        if (type is { Type.IsEnum: true } && stored.ValueKind == JsonValueKind.Number && InEnum(type, stored) is { } why)
            return why;

        // A converter of the program may read one form and write another.
        if (type is null || !JsonCodes.IsOfDotNet(type.Converter.GetType())) return null;
        var (was, now) = (Unwrapped(stored), Unwrapped(written));
        return (type.Kind, was.ValueKind, now.ValueKind) switch
        {
            (JsonTypeInfoKind.Object, JsonValueKind.Object, JsonValueKind.Object) => InObject(type, was, now),
            (JsonTypeInfoKind.Dictionary, JsonValueKind.Object, JsonValueKind.Object) => InEntries(type, label, was, now, form),
            (JsonTypeInfoKind.Enumerable, JsonValueKind.Array, JsonValueKind.Array) => InItems(type, label, was, now, form),
            _ when form is [JsonForms.Offset] && type.Type == typeof(DateTime) =>
                JsonElement.DeepEquals(was, now) ? null : Altered(label),

            // A setter or a hook may replace null by an empty value.
            _ => (was.ValueKind == JsonValueKind.Null && type.Kind != JsonTypeInfoKind.None && IsEmpty(now))
                || AreSpellings(type, was, now) ? null : Altered(label),
        };
    }

    private string? InEnum(JsonTypeInfo type, JsonElement stored)
    {
        if (JsonCodes.IsOfDotNet(type.Type) || !stored.TryGetDecimal(out var value)) return null;
        var (number, isFlags) = ((Int128)value, type.Type.IsDefined(typeof(FlagsAttribute)));
        foreach (var (code, why) in writers.ChangesOf(type))
        {
            var changed = Int128.Parse(code, CultureInfo.InvariantCulture);
            if (number == changed || (isFlags && changed != 0 && (number & changed) == changed)) return why;
        }

        // A value without a name is formatted as its number.
        return purpose == ReadAs.Request && number != 0 && $"{stored.Deserialize(type)}" == stored.GetRawText()
            ? $"{type.Type.Name} has no member {number} in this build (if it is of a newer build, run that one)"
            : null;
    }

    private string? InObject(JsonTypeInfo type, JsonElement stored, JsonElement written)
    {
        var declared = type;
        if (type.PolymorphismOptions is { } kinds && stored.TryGetProperty(kinds.TypeDiscriminatorPropertyName, out var id))
        {
            if (Array.Find(writers.ChangesOf(type), one => one.Code == id.ToString()).Why is { } why) return why;
            var derived = kinds.DerivedTypes.FirstOrDefault(one => $"{one.TypeDiscriminator}" == id.ToString()).DerivedType;
            type = JsonCodes.ContractIn(type, derived) ?? type;
        }

        var names = type.Options.PropertyNameCaseInsensitive ? StringComparer.OrdinalIgnoreCase : StringComparer.Ordinal;
        var members = new Dictionary<string, JsonElement>(names);
        foreach (var member in written.EnumerateObject()) members[member.Name] = member.Value;
        JsonPropertyInfo? PropertyOf(string name) => type.Properties.FirstOrDefault(one => names.Equals(one.Name, name));
        foreach (var member in stored.EnumerateObject())
        {
            JsonElement? now = members.Remove(member.Name, out var value) ? value : null;
            if (now is null && HasMovedDown(declared, type.Type, member)) return Gone(NameOf(type.Type), member.Name);
            if (InMember(type, PropertyOf(member.Name), member, now) is { } why) return why;
        }

        foreach (var (_, value) in members.Where(one => PropertyOf(one.Key) is { } property && !JsonForms.IsComputed(property)))
            (_hasNew, HasNewData) = (true, HasNewData || !IsEmpty(value));
        return null;
    }

    /// <summary>Whether a member that an object has stored is now only in a type that derives from the object's.</summary>
    private bool HasMovedDown(JsonTypeInfo declared, Type owner, JsonProperty stored) =>
        !IsEmpty(stored.Value) && writers.FormOf(owner, stored.Name).Length > 0 && !IsFormer(owner, stored.Name)
        && declared.PolymorphismOptions?.DerivedTypes.Any(one => one.DerivedType.IsSubclassOf(owner)
            && JsonCodes.ContractIn(declared, one.DerivedType)?.Properties.Any(property => property.Name == stored.Name
                && property.DeclaringType.IsSubclassOf(owner)) == true) == true;

    private string? InMember(JsonTypeInfo owner, JsonPropertyInfo? property, JsonProperty stored, JsonElement? written)
    {
        var name = NameOf(owner.Type);
        if (property is null)
        {
            if (written is not null || IsFormer(owner.Type, stored.Name)) return null;
            if (IsEmpty(stored.Value)) _goneEmpty ??= Gone(name, stored.Name);
            else if (purpose == ReadAs.Extensible) _gone ??= Gone(name, stored.Name);
            else return Gone(name, stored.Name);
            return null;
        }

        // One that is not written is ignored on purpose, has its default value, or only has a setter.
        if (written is not { } now) return null;
        var form = writers.FormOf(owner.Type, stored.Name);
        if (JsonForms.IsComputed(property))
        {
            var isKept = IsEmpty(stored.Value) || JsonElement.DeepEquals(stored.Value, now) || IsFormer(owner.Type, stored.Name);
            if (!isKept && form.Length > 0) return Gone(name, stored.Name);
            if (!isKept) _gone ??= Gone(name, stored.Name);
            return null;
        }

        var type = JsonCodes.ContractIn(owner, property.PropertyType);

        // A converter of the property has spellings of its own, and a hook changes its object on purpose. Codes still count.
        var isScalar = type?.Kind == JsonTypeInfoKind.None;
        if (property.CustomConverter is not null && !isScalar) return null;
        var mayChange = property.CustomConverter is not null
            || (isScalar && owner.Type.IsAssignableTo(typeof(IJsonOnDeserialized)))
            || (isScalar && stored.Value.ValueKind != now.ValueKind
                && (property.NumberHandling ?? owner.NumberHandling) is not null);
        return Compare(type, $"{name}.{stored.Name}", stored.Value, mayChange ? stored.Value : now, form);
    }

    private string? InEntries(JsonTypeInfo type, string label, JsonElement stored, JsonElement written, string form)
    {
        var (items, entries) = (JsonCodes.ContractIn(type, type.ElementType), written.EnumerateObject().ToArray());
        var (byKey, place) = (entries.ToLookup(entry => entry.Name, StringComparer.Ordinal), 0);
        foreach (var entry in stored.EnumerateObject())
        {
            // A key may have another spelling, as a local date has in another time zone.
            var now = byKey.Contains(entry.Name) ? byKey[entry.Name].First().Value
                : entries.Length == stored.GetPropertyCount() ? entries[place].Value
                : (JsonElement?)null;
            if (now is null) return Altered(label);
            if (Compare(items, label, entry.Value, now.Value, Inner(form)) is { } why) return why;
            place++;
        }

        return null;
    }

    private string? InItems(JsonTypeInfo type, string label, JsonElement stored, JsonElement written, string form)
    {
        if (stored.GetArrayLength() != written.GetArrayLength()) return Altered(label);
        var items = JsonCodes.ContractIn(type, type.ElementType);
        var now = JsonForms.OrderOf(type.Type);
        var was = form is [JsonForms.List or JsonForms.Stack, ..] ? form[0] : now;
        if ((was == JsonForms.Stack) != (now == JsonForms.Stack) && stored.GetArrayLength() > 1)
            return $"{label} would be upside down (keep a stack a stack, and a list a list)";
        var pairs = was == JsonForms.Unordered
            ? Pairs(items, stored, written)
            : stored.EnumerateArray().Zip(written.EnumerateArray());
        return pairs.Select(pair => Compare(items, label, pair.Item1, pair.Item2, Inner(form)))
            .FirstOrDefault(why => why is not null);
    }

    /// <summary>Pairs the elements of two sets. Most have kept their text or their order, so few are tried with all.</summary>
    private static IEnumerable<(JsonElement, JsonElement)> Pairs(JsonTypeInfo? items, JsonElement stored, JsonElement written)
    {
        var all = written.EnumerateArray().ToArray();
        var free = new SortedSet<int>(Enumerable.Range(0, all.Length));
        var byText = free.ToLookup(at => all[at].GetRawText(), StringComparer.Ordinal);
        foreach (var item in stored.EnumerateArray())
        {
            var match = byText[item.GetRawText()].Where(free.Contains)
                .Concat(free.Where(at => new JsonComparison(ReadAs.Extensible, JsonCodes.Unknown)
                    .Compare(items, label: "", item, all[at]) is null))
                .FirstOrDefault(free.Min);
            free.Remove(match);
            yield return (item, all[match]);
        }
    }
}
