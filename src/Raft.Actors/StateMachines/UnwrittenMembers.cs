using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Raft.Actors.StateMachines;

/// <summary>
/// Finds what System.Text.Json leaves out without an error, so that no reader can miss it: a public field, as those of a tuple
/// are, and the class of an object that is written as its base class. Thread-safe.
/// </summary>
internal sealed class UnwrittenMembers
{
    /// <summary>With a <c>ReferenceHandler</c> a value may have cycles, so each object is visited once.</summary>
    private HashSet<object>? _visited;

    /// <summary>Returns what a value loses, as a sentence; null for nothing.</summary>
    public static string? In(JsonTypeInfo type, object? value) =>
        new UnwrittenMembers().Find(JsonCodes.ContractIn(type, type.Type), value);

    public static string OfUnion(Type union) =>
        $"{JsonComparison.NameOf(union)} is a union, whose case JSON does not write: use a base type with [JsonDerivedType], or "
        + "put a [JsonConverter] on the union.";

    private string? Find(JsonTypeInfo? type, object? value)
    {
        if (value is null || type is null or { Kind: JsonTypeInfoKind.None }) return null;
        if (type.Options.ReferenceHandler is not null && !(_visited ??= new(ReferenceEqualityComparer.Instance)).Add(value))
            return null;
        if (type.Kind == JsonTypeInfoKind.Union) return OfUnion(type.Type);
        if (type.Kind == JsonTypeInfoKind.Object) return InObject(type, value);
        var items = JsonCodes.ContractIn(type, type.ElementType);
        var all = type.Kind == JsonTypeInfoKind.Dictionary ? (value as IDictionary)?.Values : value as IEnumerable;
        return items is { Kind: not JsonTypeInfoKind.None }
            ? all?.Cast<object?>().Select(item => Find(items, item)).FirstOrDefault(why => why is not null)
            : null;
    }

    private string? InObject(JsonTypeInfo type, object value)
    {
        if (value.GetType() is var actual && actual != type.Type)
        {
            var derived = type.PolymorphismOptions?.DerivedTypes ?? [];
            if (derived.Any(one => one.DerivedType == actual && one.TypeDiscriminator is not null))
                return JsonCodes.ContractIn(type, actual) is { Kind: JsonTypeInfoKind.Object } own ? InObject(own, value) : null;
            var (name, declared) = (JsonComparison.NameOf(actual), JsonComparison.NameOf(type.Type));
            return $"A {name} would arrive as a {declared}: put [JsonDerivedType(typeof({name}), \"{name}\")] on {declared}.";
        }

        var members = Members.Of(type);
        if (members.Unwritten is { } field)
            return $"JSON leaves out the field {JsonComparison.NameOf(type.Type)}.{field}: use a property, or set IncludeFields.";
        foreach (var (get, part) in members.Parts)
        {
            if (Find(part, get(value)) is { } why) return why;
        }

        return null;
    }

    /// <param name="Unwritten">A public field of the type that is not written; null if there is none.</param>
    /// <param name="Parts">Its written members that have members or elements.</param>
    private sealed record Members(string? Unwritten, (Func<object, object?> Get, JsonTypeInfo Type)[] Parts)
    {
        private static readonly ConditionalWeakTable<JsonTypeInfo, Members> Known = [];

        public static Members Of(JsonTypeInfo type) => Known.GetValue(type, static type =>
        {
            var written = type.Properties.Where(property => property.Get is not null).ToArray();
            var unwritten = type.Type.GetFields(BindingFlags.Instance | BindingFlags.Public)
                .Where(field => !field.IsDefined(typeof(JsonIgnoreAttribute))).Select(field => field.Name)
                .Except(written.Select(property => (property.AttributeProvider as MemberInfo)?.Name ?? property.Name));
            var parts = from property in written
                        where property.CustomConverter is null
                        let part = JsonCodes.ContractIn(type, property.PropertyType)
                        where part is { Kind: not JsonTypeInfoKind.None }
                        select (property.Get!, part!);
            return new Members(unwritten.FirstOrDefault(), [.. parts]);
        });
    }
}
