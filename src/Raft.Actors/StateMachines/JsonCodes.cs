using System.Collections.Concurrent;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using CodesByType = System.Collections.Generic.SortedDictionary<string, System.Collections.Generic.Dictionary<string, string>>;

namespace Raft.Actors.StateMachines;

/// <summary>
/// What the numbers of enums and the discriminators of derived types stand for in one build, and the <see cref="JsonForms"/> of
/// its members. A value does not show that, so a log and a snapshot record it beside the values. Thread-safe.
/// </summary>
internal sealed partial class JsonCodes
{
    /// <summary>A generic type can contain ever larger instantiations of itself.</summary>
    private const int MaxTypes = 500;

    /// <summary>Follows the name of a type in the key of its forms. Alone, it is the key for the form of the only root.</summary>
    private const string Forms = "{}";

    private static readonly ConditionalWeakTable<JsonTypeInfo, JsonTypeInfo[]> Parts = [];

    private readonly CodesByType _types;
    private readonly ConcurrentDictionary<Type, (string Code, string Why)[]> _changes = new();
    private readonly ConcurrentDictionary<Type, Dictionary<string, string>> _forms = new();
    private readonly ConcurrentDictionary<Type, bool> _haveChanged = new();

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
        JsonTypeInfo[] contracts = codec is null ? [] : [.. roots.Select(codec.ContractOf)];
        foreach (var part in contracts.SelectMany(PartsOf))
        {
            if (HasCodes(part)) types[NameOf(part.Type)] = CodesOf(part);
            if (HasForms(part)) types[NameOf(part.Type) + Forms] = JsonForms.OfMembers(part);
        }

        if (contracts is [var only]) types[Forms] = new() { [""] = JsonForms.Of(only) };
        return JsonSerializer.SerializeToUtf8Bytes(types, Format.Default.Codes);
    }

    public static bool HasEnums(JsonTypeInfo root) => Array.Exists(PartsOf(root), part => part.Type.IsEnum);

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

    /// <summary>The form of a whole value; empty if it is not known.</summary>
    public string RootForm => _types.GetValueOrDefault(Forms)?[""] ?? "";

    public bool HaveChangedIn(JsonTypeInfo root) => _types.Count > 0
        && _haveChanged.GetOrAdd(root.Type, static (_, of) => of.Codes.FindChangeIn(of.Root), (Codes: this, Root: root));

    /// <summary>Returns the form of a member; empty if it was not stored, or is not known.</summary>
    public string FormOf(Type owner, string member) =>
        _types.Count == 0 ? "" : FormsOf(owner).GetValueOrDefault(member, "");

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

    private static bool HasCodes(JsonTypeInfo part) => part.Type.IsEnum || part.PolymorphismOptions is not null;

    /// <summary>The instantiations of a generic type share a name, but not their forms.</summary>
    private static bool HasForms(JsonTypeInfo part) => part is { Kind: JsonTypeInfoKind.Object, Type.IsGenericType: false };

    private static JsonTypeInfo[] PartsOf(JsonTypeInfo root) => Parts.GetValue(root, static root =>
    {
        List<JsonTypeInfo> all = [ContractIn(root, root.Type) ?? root];
        for (var i = 0; i < all.Count && all.Count < MaxTypes; i++)
        {
            var parts = all[i].Properties.Where(property => property.Get is not null).Select(property => property.PropertyType)
                .Concat(all[i].PolymorphismOptions?.DerivedTypes.Select(derived => derived.DerivedType) ?? []);
            var contracts = parts.Append(all[i].ElementType).Select(part => ContractIn(root, part)).OfType<JsonTypeInfo>();
            all.AddRange([.. contracts.Except(all)]);
        }

        return [.. all.Where(part => !IsOfDotNet(part.Type) || part.PolymorphismOptions is not null)];
    });

    /// <summary>A type may have moved to another namespace or class.</summary>
    private Dictionary<string, string> RecordedFor(Type type, string suffix = "") =>
        _types.GetValueOrDefault(NameOf(type) + suffix)
        ?? (_types.Where(one => one.Key.EndsWith($".{type.Name}{suffix}", StringComparison.Ordinal)).ToArray() is [var only]
            ? only.Value
            : []);

    private Dictionary<string, string> FormsOf(Type owner) =>
        _forms.GetOrAdd(owner, static (type, codes) => codes.RecordedFor(type, Forms), this);

    private bool FindChangeIn(JsonTypeInfo root) => (RootForm.Length > 0 && RootForm != JsonForms.Of(root))
        || Array.Exists(PartsOf(root), part => (HasCodes(part) && ChangesOf(part).Length > 0)
            || (HasForms(part) && FormsOf(part.Type).Except(JsonForms.OfMembers(part)).Any()));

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
