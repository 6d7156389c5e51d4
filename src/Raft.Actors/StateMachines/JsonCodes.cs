using System.Collections.Concurrent;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using CodesByType = System.Collections.Generic.SortedDictionary<string, System.Collections.Generic.Dictionary<string, string>>;

namespace Raft.Actors.StateMachines;

/// <summary>
/// What the numbers of enums and the discriminators of derived types stand for in one build. A value does not show that, so a log
/// and a snapshot record it beside the values. Thread-safe.
/// </summary>
internal sealed partial class JsonCodes
{
    /// <summary>A generic type can contain ever larger instantiations of itself.</summary>
    private const int MaxTypes = 500;

    private static readonly ConditionalWeakTable<JsonTypeInfo, JsonTypeInfo[]> Coded = [];

    private readonly CodesByType _types;
    private readonly ConcurrentDictionary<Type, (string Code, string Why)[]> _changes = new();

    private JsonCodes(CodesByType types) => _types = types;

    public static JsonCodes Unknown { get; } = new([]);

    public static JsonCodes Parse(ReadOnlyMemory<byte> text) =>
        text.IsEmpty ? Unknown : new(JsonSerializer.Deserialize(text.Span, Format.Default.Codes) ?? []);

    /// <summary>Returns the text for some types and their parts. It is never empty.</summary>
    /// <param name="codec">Null if the values are not JSON.</param>
    /// <param name="roots">The types.</param>
    public static byte[] Describe(IJsonCodec? codec, IEnumerable<Type> roots)
    {
        var types = new CodesByType(StringComparer.Ordinal);
        foreach (var part in codec is null ? [] : roots.Select(codec.ContractOf).SelectMany(CodedIn))
            types[NameOf(part.Type)] = CodesOf(part);
        return JsonSerializer.SerializeToUtf8Bytes(types, Format.Default.Codes);
    }

    public static bool HasEnums(JsonTypeInfo root) => Array.Exists(CodedIn(root), part => part.Type.IsEnum);

    /// <summary>Returns the contract of a part, or for a nullable value that of the value; null if there is none.</summary>
    public static JsonTypeInfo? ContractIn(JsonTypeInfo outer, Type? part)
    {
        try
        {
            return part is null ? null : outer.Options.GetTypeInfo(Nullable.GetUnderlyingType(part) ?? part);
        }
        catch (Exception e) when (e is NotSupportedException or InvalidOperationException or ArgumentException)
        {
            // A property with a converter of its own may have any type.
            return null;
        }
    }

    public static bool IsOfDotNet(Type type) => type.Namespace?.Split('.')[0] == "System";

    public bool HaveChangedIn(JsonTypeInfo root)
    {
        foreach (var part in _types.Count == 0 ? [] : CodedIn(root))
        {
            if (ChangesOf(part).Length > 0) return true;
        }

        return false;
    }

    /// <summary>Returns the codes of an enum or a base type that stand for something else in this build, with a clause.</summary>
    public (string Code, string Why)[] ChangesOf(JsonTypeInfo type) => _types.Count == 0
        ? []
        : _changes.GetOrAdd(type.Type, static (_, of) => [.. of.Codes.Compare(of.Type)], (Codes: this, Type: type));

    private static string NameOf(Type type) =>
        $"{(type.DeclaringType is { } outer ? NameOf(outer) : type.Namespace)}.{type.Name}";

    private static Dictionary<string, string> CodesOf(JsonTypeInfo type) => type.Type.IsEnum
        ? Enum.GetNames(type.Type).ToDictionary(name => name, name => Enum.Format(type.Type, Enum.Parse(type.Type, name), "D"))
        : type.PolymorphismOptions!.DerivedTypes.DistinctBy(derived => derived.DerivedType.Name).ToDictionary(
            derived => derived.DerivedType.Name,
            derived => Convert.ToString(derived.TypeDiscriminator, CultureInfo.InvariantCulture) ?? "");

    private static JsonTypeInfo[] CodedIn(JsonTypeInfo root) => Coded.GetValue(root, static root =>
    {
        List<JsonTypeInfo> all = [ContractIn(root, root.Type) ?? root];
        for (var i = 0; i < all.Count && all.Count < MaxTypes; i++)
        {
            var parts = all[i].Properties.Where(property => property.Get is not null).Select(property => property.PropertyType)
                .Concat(all[i].PolymorphismOptions?.DerivedTypes.Select(derived => derived.DerivedType) ?? []);
            var contracts = parts.Append(all[i].ElementType).Select(part => ContractIn(root, part)).OfType<JsonTypeInfo>();
            all.AddRange([.. contracts.Except(all)]);
        }

        return [.. all.Where(part => (part.Type.IsEnum && !IsOfDotNet(part.Type)) || part.PolymorphismOptions is not null)];
    });

    /// <summary>A type may have moved to another namespace or class.</summary>
    private Dictionary<string, string> RecordedFor(Type type) => _types.GetValueOrDefault(NameOf(type))
        ?? (_types.Where(one => one.Key.EndsWith($".{type.Name}", StringComparison.Ordinal)).ToArray() is [var only]
            ? only.Value
            : []);

    private IEnumerable<(string Code, string Why)> Compare(JsonTypeInfo type)
    {
        var (current, owner) = (CodesOf(type), type.Type.Name);
        foreach (var names in RecordedFor(type.Type).GroupBy(one => one.Value, one => one.Key))
        {
            // Of several names for one number, any may stay. A class may get another name.
            var (code, name) = (names.Key, names.First());
            if (names.Any(one => current.GetValueOrDefault(one) == code) || !(type.Type.IsEnum || current.ContainsKey(name)))
                continue;
            var fate = current.FirstOrDefault(one => one.Value == code).Key ?? "unknown";
            yield return (code, $"{owner} has stored {name} as {code}, which is {fate} in this build (keep {code} for {name})");
        }
    }

    [JsonSerializable(typeof(CodesByType), TypeInfoPropertyName = "Codes")]
    private sealed partial class Format : JsonSerializerContext;
}
