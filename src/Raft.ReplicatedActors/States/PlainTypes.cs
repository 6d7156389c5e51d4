using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;

namespace Raft.ReplicatedActors.States;

/// <summary>Proves from its definition that a type is read as it was written, so that its values need not be compared.</summary>
internal static class PlainTypes
{
    /// <summary>Whether reading only puts the written values back into their fields.</summary>
    public static bool IsRestored(StoredType type)
    {
        var json = type.Json;
        if (json.Kind != JsonTypeInfoKind.Object || json.Type.IsAbstract) return true;
        if (type.Unstored.Any(field => HoldsData(json.Type, field))) return false;
        if (Fields.IsOfDotNet(json.Type)) return true;
        return json.Properties.All(property => IsRestored(json, property)) && KeepsArguments(json);
    }

    /// <summary>A lock, a delegate or a <c>Lazy</c> in a private read-only field is no part of the state.</summary>
    public static bool HoldsData(Type owner, FieldInfo field) =>
        Fields.IsOfDotNet(owner) || Fingerprint.Sees(field.FieldType) || !Fields.IsOfDotNet(field.FieldType)
        || Fields.MemberOf(field) is not FieldInfo { IsInitOnly: true, IsPublic: false };

    private static bool IsRestored(JsonTypeInfo owner, JsonPropertyInfo property)
    {
        var member = property.AttributeProvider as MemberInfo;
        if (property.Get is null || property.IsExtensionData) return true;
        if (member is not null && Fields.IsAlwaysIgnored(member)) return true;
        if (OrdinaryTypes.IsPopulated(owner, property) && Fields.Behind(property) is { FieldType: var held }
            && !held.IsPrimitive && held != typeof(string))
            return false;
        if (property is { Set: null, AssociatedParameter: null }) return true;

        var isOmitted = (property.ShouldSerialize is not null && !OmittedDefaults.Applies(property))
            || owner.Options.IgnoreReadOnlyProperties || owner.Options.IgnoreReadOnlyFields;
        return !isOmitted && member switch
        {
            PropertyInfo { GetMethod: var getter, SetMethod: var setter } => IsGenerated(getter) && IsGenerated(setter),
            _ => member is FieldInfo,
        };
    }

    private static bool IsGenerated(MethodInfo? accessor) => accessor?.IsDefined(typeof(CompilerGeneratedAttribute)) != false;

    private static bool KeepsArguments(JsonTypeInfo json)
    {
        var bound = json.Properties.Where(property => property.AssociatedParameter is { IsMemberInitializer: false })
            .OrderBy(property => property.AssociatedParameter!.Position).Select(Fields.Behind).ToArray();
        return bound.Length == 0
            || (json.ConstructorAttributeProvider is ConstructorInfo constructor && Constructors.OnlyStores(constructor, bound));
    }
}
