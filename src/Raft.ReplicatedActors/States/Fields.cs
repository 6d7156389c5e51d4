using System.Collections.Concurrent;
using System.Reflection;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Raft.ReplicatedActors.States;

/// <summary>The fields of a type, including those that the compiler makes for properties and parameters.</summary>
internal static class Fields
{
    public const BindingFlags Own =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private static readonly ConcurrentDictionary<FieldInfo, bool> GivenUp = new();

    public static IEnumerable<FieldInfo> Of(Type type)
    {
        for (var declaring = type; declaring is not null; declaring = declaring.BaseType)
        {
            foreach (var field in declaring.GetFields(Own)) yield return field;
        }
    }

    /// <summary>The name of the property or parameter that the compiler made the field for, or of the field itself.</summary>
    public static string NameOf(FieldInfo field) =>
        field.Name[0] == '<' ? field.Name[1..field.Name.IndexOf('>', StringComparison.Ordinal)] : field.Name;

    /// <summary>The property that the compiler made the field for, or the field itself.</summary>
    public static MemberInfo MemberOf(FieldInfo field) =>
        field.DeclaringType!.GetProperty(NameOf(field), Own) ?? (MemberInfo)field;

    /// <summary>Whether the program says that a field need not be kept. The handlers of an event never are.</summary>
    public static bool IsGivenUp(FieldInfo field) => GivenUp.GetOrAdd(field, IsMarked);

    private static bool IsMarked(FieldInfo field) => IsAlwaysIgnored(field) || field.IsDefined(typeof(NonSerializedAttribute))
        || field.IsDefined(typeof(NotStoredAttribute)) || MemberOf(field).IsDefined(typeof(NotStoredAttribute))
        || field.DeclaringType!.GetEvent(field.Name, Own) is not null || HashFields.IsCache(field);

    /// <summary>Whether only the code of its own class can assign the field, and only in a constructor.</summary>
    public static bool IsPrivateReadOnly(FieldInfo field) => MemberOf(field) is FieldInfo { IsInitOnly: true, IsPublic: false };

    /// <summary>Whether the program has given the member up, and not only its null or default value.</summary>
    public static bool IsAlwaysIgnored(MemberInfo member) =>
        (member is FieldInfo field ? MemberOf(field) : member).GetCustomAttribute<JsonIgnoreAttribute>(inherit: false)?.Condition
        is JsonIgnoreCondition.Always or JsonIgnoreCondition.WhenWriting or JsonIgnoreCondition.WhenReading;

    /// <summary>The field that has the value of a JSON property; null if only its accessors know.</summary>
    public static FieldInfo? Behind(JsonPropertyInfo property) => property.AttributeProvider switch
    {
        PropertyInfo member => member.DeclaringType!.GetField($"<{member.Name}>k__BackingField", Own)
            ?? Accessors.FieldOf(member.GetMethod, mayWrap: true),
        var member => member as FieldInfo,
    };

    /// <summary>Whether a JSON property has a field. That of an overridden property is out of use, unlike a hidden one.</summary>
    public static bool Covers(JsonPropertyInfo property, FieldInfo field) =>
        Behind(property)?.HasSameMetadataDefinitionAs(field) == true
        || (property.AttributeProvider is PropertyInfo { GetMethod: { } own }
            && MemberOf(field) is PropertyInfo { GetMethod: { } other }
            && own.GetBaseDefinition().HasSameMetadataDefinitionAs(other.GetBaseDefinition()));

    /// <summary>Whether two types have the same authors: their assemblies' names begin alike, as Shop.Api and Shop do.</summary>
    public static bool AreOfOneProgram(Type one, Type other) =>
        one.Assembly.GetName().Name!.Split('.')[0] == other.Assembly.GetName().Name!.Split('.')[0];

    public static bool IsOfDotNet(Type type) =>
        type.Namespace is { } name && (name == "System" || name.StartsWith("System.", StringComparison.Ordinal));
}
