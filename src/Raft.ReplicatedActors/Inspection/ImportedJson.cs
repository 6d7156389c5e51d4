using System.Globalization;
using System.Numerics;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using System.Text.RegularExpressions;
using Raft.ReplicatedActors.Ordering;
using Raft.ReplicatedActors.Shapes;
using Raft.ReplicatedActors.States;

namespace Raft.ReplicatedActors.Inspection;

/// <summary>
/// Respells what databases and other programs export, so that every machine reads the same values, and refuses a value that its
/// member would change. All other bytes stay, because white space can carry a comparer.
/// </summary>
internal sealed partial class ImportedJson
{
    private const int TickDigits = 7;
    private static readonly CultureInfo Invariant = CultureInfo.InvariantCulture;

    private static readonly Dictionary<Type, string> Forms = new()
    {
        [typeof(TimeSpan)] = "a duration such as \"1.02:30:00\", which is a day, 2 hours and 30 minutes",
        [typeof(DateOnly)] = "a day such as \"2027-01-31\"",
        [typeof(TimeOnly)] = "a time such as \"14:05:00\"",
        [typeof(Guid)] = "a Guid with hyphens",
        [typeof(byte[])] = "Base64",
        [typeof(bool)] = "true or false",
    };

    private readonly ReadOnlyMemory<byte> _given;
    private readonly bool _isExported;
    private readonly List<byte> _respelt = [];
    private int _copied;

    private ImportedJson(ReadOnlyMemory<byte> given, bool isExported) => (_given, _isExported) = (given, isExported);

    /// <param name="state">The state of a line.</param>
    /// <param name="type">Its type.</param>
    /// <param name="options">How it is parsed.</param>
    /// <param name="isExported">Whether a <see cref="DateTime"/> with an offset is a local one, as in a stored state.</param>
    /// <exception cref="FormatException">A value can't be stored as it is.</exception>
    public static ReadOnlyMemory<byte> Respell(
        ReadOnlyMemory<byte> state, StoredType type, JsonDocumentOptions options, bool isExported)
    {
        using var json = JsonDocument.Parse(state, options);
        var own = new ImportedJson(state, isExported);
        own.Visit(json.RootElement, type, "The state", property: null);
        return own._copied == 0 ? state : (byte[])[.. own._respelt, .. state.Span[own._copied..]];
    }

    [GeneratedRegex(@"^([0-9]{4}-[0-9]{2}-[0-9]{2})(?:[T ]([0-9]{2}:[0-9]{2})(:[0-9]{2}(?:\.([0-9]+))?)?"
        + @" ?(?:(Z|UTC)|([+-][0-9]{2}):?([0-9]{2})?)?)?\z")]
    private static partial Regex Date();

    /// <summary>A program that prints a number with needless digits, as in 0.10000000000000001, means the same.</summary>
    private static bool Keeps<T>(JsonElement given)
        where T : struct, INumber<T>
    {
        var text = given.GetRawText();
        var digits = string.Concat(text.Split('e', 'E')[0].Where(char.IsAsciiDigit)).Trim('0').Length;
        return T.TryParse(text, NumberStyles.Float, Invariant, out var value) && T.IsFinite(value)
            && (JsonElement.DeepEquals(given, JsonElement.Parse(value.ToString(format: null, Invariant)))
                || JsonElement.DeepEquals(given, JsonElement.Parse(value.ToString($"e{Math.Max(digits, 1) - 1}", Invariant))));
    }

    /// <summary>Whether no handler could put an object in the place of null.</summary>
    private static bool IsFixed(JsonPropertyInfo property) => property.AssociatedParameter is null
        && Fields.Behind(property) is { IsInitOnly: true, FieldType.IsValueType: false } field
        && property.AttributeProvider is not PropertyInfo { SetMethod: not null }
        && new NullabilityInfoContext().Create(field).ReadState != NullabilityState.Nullable;

    private static bool IsNumber(Type type) => !type.IsEnum && OrderedType.Of(type) is { IsNumber: true };

    /// <summary>Returns the JSON of a number that may have had quotes, or a needless fraction as in 5.0.</summary>
    private static string NumberOf(string text, Type type, string label)
    {
        var isReal = OrderedType.Of(type)!.IsReal;
        if (isReal && text is ("NaN" or "Infinity" or "-Infinity")) return $"\"{text}\"";
        var isWhole = !isReal && type != typeof(decimal);
        var form = isWhole ? $"a whole number that fits its type, {type.Name}" : "a number such as 1.5";
        if (UserCode.OrDefault<JsonElement?>(() => JsonElement.Parse(text)) is not { ValueKind: JsonValueKind.Number } number)
            throw new FormatException($"{label} needs {form}.");
        var isKept = type == typeof(double) ? Keeps<double>(number)
            : type == typeof(float) ? Keeps<float>(number)
            : Keeps<decimal>(number);
        if (!isWhole)
            return isKept
                ? number.GetRawText()
                : throw new FormatException($"{label} can't keep all digits of its number: round it, or use a wider type.");
        return isKept && decimal.Parse(text, NumberStyles.Float, Invariant) is var value && decimal.IsInteger(value)
            && UserCode.Succeeds(() => Convert.ChangeType(value, type, Invariant))
                ? value.ToString("0", Invariant)
                : throw new FormatException($"{label} needs {form}.");
    }

    /// <summary>A duration must have its hours: .NET would read "90" as days.</summary>
    private static void RequireForm(JsonElement value, Type type, string label)
    {
        if (value.ValueKind != JsonValueKind.Null && Forms.TryGetValue(type, out var form)
            && (!UserCode.Succeeds(() => value.Deserialize(type)) || (type == typeof(TimeSpan) && $"{value}".Count(':') != 2)))
            throw new FormatException($"{label} needs {form}.");
    }

    private static void RequireKey(string key, Type type, string label)
    {
        if (!IsNumber(type))
            RequireForm(JsonSerializer.SerializeToElement(key), type == typeof(bool) ? typeof(string) : type, label);
        else if (NumberOf(key, type, label).Trim('"') is var plain && plain != key)
            throw new FormatException($"{label} must be written as {plain}.");
    }

    /// <summary>A collection would lose the comparer of its initializer to keep two such keys.</summary>
    private static void RequireDistinct(JsonElement value, StoredType owner, JsonPropertyInfo property, string label)
    {
        string[] keys = value.ValueKind == JsonValueKind.Object ? [.. value.EnumerateObject().Select(entry => entry.Name)]
            : value.ValueKind != JsonValueKind.Array ? []
            : [.. value.EnumerateArray().Where(one => one.ValueKind == JsonValueKind.String).Select(one => one.GetString()!)];
        if (keys.Distinct(StringComparer.OrdinalIgnoreCase).Count() == keys.Length
            || JsonMarshal.GetRawUtf8Value(value)[1] == '\t'
            || UserCode.OrDefault(() => property.Get!(owner.Json.CreateObject!())) is not { } initial
            || KeyComparison.Of(initial)?.Comparer is not IEqualityComparer<string> comparer)
            return;
        if (keys.GroupBy(key => key, comparer).Any(same => same.Count() > 1))
            throw new FormatException($"{label} ignores case, and has two keys that differ only in that: keep one of them.");
    }

    /// <summary>A date without an offset counts as UTC, as in a search. A <see cref="DateTime"/> stays without a kind.</summary>
    private string DateOf(string text, Type type, string label, bool isKey = false)
    {
        var parts = Date().Match(text).Groups;
        string Or(int part, string otherwise) => parts[part].Success ? parts[part].Value : otherwise;
        var iso = $"{parts[1]}T{Or(2, "00:00")}{Or(3, ":00")}{Or(6, "+00")}:{Or(7, "00")}";
        if (!parts[0].Success || !DateTimeOffset.TryParse(iso, Invariant, DateTimeStyles.None, out var date))
            throw new FormatException($"{label} needs a date such as 2027-01-31T14:05:00Z.");
        if (parts[4].Value.TrimEnd('0').Length > TickDigits)
            throw new FormatException($"{label} can keep {TickDigits} digits of a second: round the date.");
        if (type == typeof(DateTimeOffset) || (_isExported && date.Offset != TimeSpan.Zero)) return date.ToString("O", Invariant);
        if (isKey && date.Offset != TimeSpan.Zero)
            throw new FormatException(
                $"A key of {label} has an offset, which a DateTime can't keep: leave it out for a time of day, or write UTC.");
        return (parts[5].Success || parts[6].Success ? date.UtcDateTime : date.DateTime).ToString("O", Invariant);
    }

    private void Visit(JsonElement value, StoredType declared, string label, JsonPropertyInfo? property)
    {
        RuntimeHelpers.EnsureSufficientExecutionStack();
        var type = declared.Of(value);
        if (type.Converter is not null) return;
        value = Reading.Unwrapped(value);
        if (property?.CustomConverter is null) RequireForm(value, type.Type, label);
        switch (value.ValueKind)
        {
            case JsonValueKind.Null when type.Element is not null && property is not null && IsFixed(property):
                var empty = type.Key is not null || (type.HasRows && type.Type.GenericTypeArguments.Length == 2) ? "{}" : "[]";
                throw new FormatException($"{label} has no setter, so it can't be null: write {empty}, or leave it out.");
            case JsonValueKind.Array when type.Element is { } element:
                foreach (var item in value.EnumerateArray()) Visit(item, element, label, property: null);
                break;
            case JsonValueKind.Object when type.Element is { } element: VisitEntries(value, type, element, label); break;
            case JsonValueKind.Object: VisitMembers(value, type, declared.Json.PolymorphismOptions); break;
            case JsonValueKind.String or JsonValueKind.Number when property?.CustomConverter is null && IsNumber(type.Type):
                if (NumberOf($"{value}", type.Type, label) is var number && number != value.GetRawText())
                    Replace(JsonMarshal.GetRawUtf8Value(value), number);
                break;
            case JsonValueKind.String when type.Type == typeof(DateTime) || type.Type == typeof(DateTimeOffset):
                Replace(JsonMarshal.GetRawUtf8Value(value), $"\"{DateOf(value.GetString()!, type.Type, label)}\"");
                break;
            case JsonValueKind.String when type.Type.IsEnum: VisitEnum(value, type, label, property); break;
            default: break;
        }
    }

    private void VisitMembers(JsonElement value, StoredType type, JsonPolymorphismOptions? classes)
    {
        // The reader wants the discriminator first, but PostgreSQL's jsonb and jq -S sort the members.
        JsonProperty[] members = [.. value.EnumerateObject()];
        var late = Array.FindIndex(members, one => one.Name == classes?.TypeDiscriminatorPropertyName);
        if (late > 0 && members[0].Name != "$id") Replace(StartOf(value) + 1, length: 0, $"{members[late]},");
        else late = -1;
        foreach (var (at, member) in members.Index())
        {
            if (at == late) Replace(EndOf(members[at - 1].Value), EndOf(member.Value) - EndOf(members[at - 1].Value), "");
            else VisitMember(member, type);
        }
    }

    private void VisitMember(JsonProperty member, StoredType type)
    {
        var names = type.Json.Options.PropertyNameCaseInsensitive ? StringComparison.OrdinalIgnoreCase : StringComparison.Ordinal;
        var named = type.Json.Properties.Where(one => one.Name.Equals(member.Name, names)).ToList();
        var label = $"{StoredName.Of(type.Type).Local}.{named.FirstOrDefault()?.Name}";
        if (named is [{ Get: null, Set: null }] && member.Value.ValueKind != JsonValueKind.Null)
            throw new FormatException($"{label} has [JsonIgnore], so it is not stored: remove that, or the member in the line.");
        var property = named.Find(one => one.Get is not null);
        if (property is null || new StoredMember(property, type.Contracts).Type is not { } inner) return;
        if (inner.Element is not null) RequireDistinct(member.Value, type, property, label);
        Visit(member.Value, inner, label, property);
    }

    private void VisitEntries(JsonElement value, StoredType type, StoredType element, string label)
    {
        var keys = type.Json.KeyType ?? type.Type.GenericTypeArguments.FirstOrDefault();
        var hasDates = keys == typeof(DateTimeOffset) || keys == typeof(DateTime);
        foreach (var entry in value.EnumerateObject().Where(entry => entry.Name is not ("$id" or "$ref")))
        {
            if (hasDates) Replace(JsonMarshal.GetRawUtf8PropertyName(entry), DateOf(entry.Name, keys!, label, isKey: true));
            else if (keys is not null) RequireKey(entry.Name, keys, $"A key of {label}");
            Visit(entry.Value, element, label, property: null);
        }
    }

    private void VisitEnum(JsonElement value, StoredType type, string label, JsonPropertyInfo? property)
    {
        var options = type.Contracts.WritingWith(property?.CustomConverter);
        var any = Enum.GetValues(type.Type) is { Length: > 0 } all ? all.GetValue(0) : null;
        if (JsonSerializer.SerializeToElement(any, options).ValueKind != JsonValueKind.Number) return;
        var order = OrderedType.Of(type.Type)!;
        var member = order.Parse(value.GetString()!) ?? throw new FormatException($"{label} needs {order.Expected}.");
        Replace(JsonMarshal.GetRawUtf8Value(value), ((Enum)member).ToString("D"));
    }

    private int StartOf(JsonElement value) => StartOf(JsonMarshal.GetRawUtf8Value(value));

    private int StartOf(ReadOnlySpan<byte> place) => _given.Span.Overlaps(place, out var at) ? at : 0;

    private int EndOf(JsonElement value) => StartOf(value) + JsonMarshal.GetRawUtf8Value(value).Length;

    private void Replace(ReadOnlySpan<byte> place, string text) => Replace(StartOf(place), place.Length, text);

    private void Replace(int at, int length, string text)
    {
        _respelt.AddRange(_given.Span[_copied..at]);
        _respelt.AddRange(Encoding.UTF8.GetBytes(text));
        _copied = at + length;
    }
}
