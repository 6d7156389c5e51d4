using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Raft.ReplicatedActors.States;

namespace Raft.ReplicatedActors.Shapes;

/// <summary>
/// Compares stored JSON with what a type has made of it. Only the members count that both have, and not the spelling of a value
/// or the order of a set. It names no values, because the message goes to callers and logs.
/// </summary>
/// <param name="contracts">Those of the reading type.</param>
/// <param name="needsAll">Whether a stored member that the type lacks counts as a change.</param>
/// <param name="drawn">Null if a member that is not stored may get any value.</param>
/// <param name="skipsHooks">Whether an object with a hook counts as unchanged.</param>
/// <param name="keepsOrder">Whether a set must keep the order of what was stored as a list.</param>
internal sealed class ChangedMembers(
    JsonContracts contracts, bool needsAll, DrawnMembers? drawn, bool skipsHooks, bool keepsOrder)
{
    private static readonly JsonElement Null = JsonElement.Parse("null");

    /// <summary>Chooses the computed members that count, by their getters; null for none.</summary>
    public Func<MethodInfo, bool>? IsSteady { get; init; }

    /// <summary>Returns a clause for the first change; null if there is none.</summary>
    public string? Find(Place place, JsonElement stored, JsonElement written)
    {
        RuntimeHelpers.EnsureSufficientExecutionStack();
        if (ElementPairs.IsSame(stored, written) || IsReference(stored) || IsReference(written)) return null;
        var type = place.Type.Of(stored);

        // A converter may read one form and write another, and a hook changes its object on purpose.
        if ((type.Converter is not null && !type.IsReference) || (skipsHooks && type.HasHook)) return null;
        (stored, written) = (Reading.Unwrapped(stored), Reading.Unwrapped(written));
        if (type.Element is not null && SizeOf(stored) is { } before && SizeOf(written) is { } after)
            return before != after ? Resized(place)
                : before == 0 ? null
                : stored.ValueKind != written.ValueKind ? Altered(place)
                : stored.ValueKind == JsonValueKind.Object ? InEntries(place, stored, written)
                : type.IsUnordered ? InSet(place.Items, [.. stored.EnumerateArray()], [.. written.EnumerateArray()])
                    ?? (WasList(place) && InList(place, stored, written) is not null ? Reordered(place) : null)
                : InList(place, stored, written);
        if (type.Json.Kind == JsonTypeInfoKind.Object && (stored.ValueKind, written.ValueKind) is
            (JsonValueKind.Object, JsonValueKind.Object))
            return type == place.Type.Of(written) ? InObject(place.As(type, stored), stored, written) : Altered(place);
        return type.Element is null && AreSpellings(place, stored, written) ? null : Altered(place);
    }

    private static string Altered(Place place) =>
        $"{place.Label} gets another value when it is read (constructors and setters must keep what is stored)";

    private static string Resized(Place place) =>
        $"{place.Label} gains or loses elements when it is read (entries that are stored apart must not be equal, and "
        + "constructors and setters must keep what is stored)";

    private static string Reordered(Place place) =>
        $"{place.Label} has changed from {place.Writer!.Value.Name} to a set, which would give it another order";

    private static string? First(IEnumerable<string?> found) => found.FirstOrDefault(why => why is not null);

    /// <summary>The object that it stands for is compared where it is written.</summary>
    private bool IsReference(JsonElement value) =>
        contracts.HasReferences && value.ValueKind == JsonValueKind.Object && value.TryGetProperty("$ref", out _);

    private IEnumerable<JsonProperty> MembersOf(JsonElement value) =>
        value.EnumerateObject().Where(member => !(contracts.HasReferences && member.NameEquals("$id")));

    private int? SizeOf(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Array => value.GetArrayLength(),
        JsonValueKind.Object => MembersOf(value).Count(),
        _ => null,
    };

    private bool AreSpellings(Place place, JsonElement stored, JsonElement written) => UserCode.OrDefault(() =>
    {
        if (JsonElement.DeepEquals(stored, written)) return true;
        if (place.Type.Json.Kind != JsonTypeInfoKind.None) return false;
        var options = contracts.Lenient(place.Member?.CustomConverter);
        var (one, other) = (stored.Deserialize(place.Type.Type, options), written.Deserialize(place.Type.Type, options));
        return one is not null && ScalarDifferences.AreSame(one, other);
    });

    private string? InObject(Place place, JsonElement stored, JsonElement written)
    {
        var (type, json) = (place.Type, place.Type.Json);
        var members = new Dictionary<string, JsonElement>(
            json.Options.PropertyNameCaseInsensitive ? StringComparer.OrdinalIgnoreCase : StringComparer.Ordinal);
        foreach (var member in MembersOf(stored)) members[member.Name] = member.Value;

        // A property without a field is only another way to the fields, unless the JSON is older than they are.
        var hasNewFields = type.Members.Any(member => member.Property is { AttributeProvider: FieldInfo, ShouldSerialize: null }
            && !members.ContainsKey(member.Property.Name));
        foreach (var member in (hasNewFields ? type.Properties : type.Members).Where(one => one.Converter is null))
        {
            if (!written.TryGetProperty(member.Property.Name, out var now)) continue;
            var inner = place.At(member);
            if (members.TryGetValue(member.Property.Name, out var was))
            {
                if (Find(inner, was, now) is { } why) return why;
            }
            else if (OmittedAt(inner, member) is { } omitted && Find(inner, omitted, now) is not null)
            {
                return $"{inner.Label} was stored as null or zero by leaving it out, and would get the value of its initializer";
            }
        }

        if (type.Members.FirstOrDefault(one => !members.ContainsKey(one.Property.Name) && drawn?.Has(type, one, stored) == true)
            is { } unsteady)
            return $"{StoredName.Of(type.Type).Local}.{unsteady.Name} is not stored, and gets another value each time it is read "
                + "(give it a constant initial value, and assign it in NewState or in a handler)";
        if (IsSteady is not null && InComputed(place, members, written) is { } computed) return computed;
        if (!needsAll || json.Properties.Any(property => property.IsExtensionData)) return null;
        return members.Keys.Except(json.Properties.Select(property => property.Name), members.Comparer)
            .Where(name => !contracts.IsDiscriminator(name))
            .Select(name => Comparison.Lacks(StoredName.Of(type.Type).Local, name)).FirstOrDefault();
    }

    /// <summary>No computed member is written if one of them throws.</summary>
    private string? InComputed(Place place, Dictionary<string, JsonElement> members, JsonElement written)
    {
        var (type, name) = (place.Type, StoredName.Of(place.Type.Type).Local);
        foreach (var property in type.Json.Properties.Where(one => one.Set is null && !AllFields.IsStored(type.Json, one)))
        {
            if (!members.TryGetValue(property.Name, out var was) || property.Get is null
                || property.AttributeProvider is not PropertyInfo { GetMethod: { } getter })
                continue;
            var isSame = written.TryGetProperty(property.Name, out var now)
                ? Find(place with { Type = contracts.TypeOf(property.PropertyType), Owner = null }, was, now) is null
                : was.ValueKind == JsonValueKind.Null;
            if (isSame || !IsSteady!(getter)) continue;
            var absent = type.Members.Select(one => one.Property.Name).Where(one => !members.ContainsKey(one)).ToArray();
            return $"{name}.{property.Name} is computed, and would get another value (remove it from the line"
                + (absent.Length > 0 ? $", and write its sources; the line lacks {string.Join(", ", absent)})" : ")");
        }

        return null;
    }

    /// <summary>Returns the value of a member that its writer had and left out; null if that is not known.</summary>
    private JsonElement? OmittedAt(Place place, StoredMember member)
    {
        if (place.Writer is not { IsAny: false, Shape.WritesDefaults: false } writer
            || member.Property.ShouldSerialize is not null || member.Field is null || Fields.IsPrivateReadOnly(member.Field))
            return null;
        return writer.Reference.EndsWith('?') || !place.Type.Type.IsValueType
            ? Null
            : UserCode.OrDefault<JsonElement?>(() => JsonSerializer.SerializeToElement(
                OmittedDefaults.DefaultOf(place.Type.Type), place.Type.Type, contracts.Lenient(member.Property.CustomConverter)));
    }

    private bool WasList(Place place) =>
        keepsOrder && place.Type.Identity.IsSet && place.Writer?.Type is { Items: not null, Keys: null, Unique: false };

    private string? InList(Place place, JsonElement stored, JsonElement written) =>
        First(stored.EnumerateArray().Zip(written.EnumerateArray(), (one, other) => Find(place.Items, one, other)));

    private string? InEntries(Place place, JsonElement stored, JsonElement written)
    {
        var values = new Dictionary<string, JsonElement>(StringComparer.Ordinal);
        foreach (var entry in MembersOf(written)) values[entry.Name] = entry.Value;
        var keys = place.Type.Json.KeyType ?? place.Type.Type.GenericTypeArguments[0];
        return First(MembersOf(stored).Select(entry =>
            values.TryGetValue(entry.Name, out var value) || values.TryGetValue(Respelled(entry.Name, keys), out value)
                ? Find(place.Items, entry.Value, value)
                : contracts.TypeOf(keys) is { Converter: not null, IsReference: false } ? null : Altered(place)));
    }

    /// <summary>Returns a key as this process writes it, such as a local date in its own time zone.</summary>
    private string Respelled(string key, Type keys) => UserCode.OrDefault(() =>
    {
        var (type, options) = (typeof(Dictionary<,>).MakeGenericType(keys, typeof(int)), contracts.Lenient(converter: null));
        var read = JsonSerializer.SerializeToElement(new Dictionary<string, int> { [key] = 0 }).Deserialize(type, options);
        return MembersOf(JsonSerializer.SerializeToElement(read, type, options)).Single().Name;
    }) ?? key;

    /// <summary>Elements mostly keep their order or their plain members, so few are compared with all others.</summary>
    private string? InSet(Place items, JsonElement[] stored, JsonElement[] written)
    {
        IEnumerable<string> NamesOf(JsonElement[] all) => all.Where(item => item.ValueKind == JsonValueKind.Object)
            .SelectMany(MembersOf).Select(member => member.Name);
        var shared = NamesOf(stored).Intersect(NamesOf(written)).ToHashSet();
        string KeyOf(JsonElement item) => item.ValueKind != JsonValueKind.Object ? item.GetRawText() : string.Join(',',
            MembersOf(item).Where(one => shared.Contains(one.Name) && SizeOf(one.Value) is null).Select(one => one.Value));

        var free = new SortedSet<int>(Enumerable.Range(0, written.Length));
        var alike = free.ToLookup(at => KeyOf(written[at]));
        foreach (var item in stored)
        {
            var match = alike[KeyOf(item)].Prepend(free.Min).Where(free.Contains).Concat(free)
                .FirstOrDefault(at => Find(items, item, written[at]) is null, -1);
            if (!free.Remove(match)) return Find(items, item, written[free.Min]);
        }

        return null;
    }

    /// <summary>A place in a value.</summary>
    /// <param name="Type">The type that reads it.</param>
    /// <param name="Writer">The type that has written it; null if that is not known.</param>
    /// <param name="Owner">The nearest object around it, with its member that leads here; null if there is none.</param>
    internal readonly record struct Place(StoredType Type, TypeInShape? Writer, (StoredType Type, StoredMember Member)? Owner)
    {
        public string Label =>
            Owner is var (type, member) ? $"{StoredName.Of(type.Type).Local}.{member.Name}" : StoredName.Of(Type.Type).Local;

        public JsonPropertyInfo? Member => Owner?.Member is { } member && member.Type == Type ? member.Property : null;

        /// <summary>Rows have shapes of their own, which may lack members of that of their state.</summary>
        public Place Items => new(Type.Element!, Writer?.Type is { Rows: false } ? Writer?.Items : null, Owner);

        public Place At(StoredMember member) => new(member.Type!, Writer?.Member(member.Property.Name), (Type, member));

        public Place As(StoredType derived, JsonElement value) => this with
        {
            Type = derived,
            Writer = Reading.DiscriminatorIn(value, Writer?.Type?.Discriminator) is { } id ? Writer?.Derived(id) : Writer,
        };
    }
}
