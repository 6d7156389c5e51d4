using System.Reflection;
using System.Text.Json.Serialization.Metadata;

namespace Raft.Actors.StateMachines;

/// <summary>
/// What the JSON of a member does not show: whether it is stored or computed, what the order of its elements means, and whether
/// a date has an offset of its own. A form has a letter for each level of collections, and one for the innermost value.
/// </summary>
internal static class JsonForms
{
    public const char List = 'l';
    public const char Stack = 's';
    public const char Unordered = 'u';
    public const char Offset = 'o';
    public const char Other = 'v';

    /// <summary>A collection can have elements of its own type.</summary>
    private const int MaxLevels = 8;

    /// <summary>Returns the forms of the members that a type stores.</summary>
    public static Dictionary<string, string> OfMembers(JsonTypeInfo owner) => owner.Properties
        .Where(property => property.Get is not null && !IsComputed(property))
        .ToDictionary(property => property.Name, property => Of(JsonCodes.ContractIn(owner, property.PropertyType)));

    public static string Of(JsonTypeInfo? type, int level = 0) => type?.ElementType is null || level == MaxLevels
        ? $"{(type?.Type == typeof(DateTimeOffset) ? Offset : Other)}"
        : OrderOf(type.Type) + Of(JsonCodes.ContractIn(type, type.ElementType), level + 1);

    public static char OrderOf(Type collection) =>
        collection.Name is "Stack`1" or "ImmutableStack`1" or "IImmutableStack`1" or "ConcurrentStack`1" ? Stack
        : collection.GetInterfaces().Append(collection).Any(one => one.Name is "ISet`1" or "IReadOnlySet`1" or "IImmutableSet`1"
            or "IDictionary`2" or "IReadOnlyDictionary`2" or "ConcurrentBag`1") ? Unordered
        : List;

    public static bool IsComputed(JsonPropertyInfo property) => property is { Set: null, AssociatedParameter: null }
        && property.AttributeProvider is PropertyInfo member
        && member.DeclaringType!.GetField($"<{member.Name}>k__BackingField", BindingFlags.Instance | BindingFlags.NonPublic)
            is null;
}
