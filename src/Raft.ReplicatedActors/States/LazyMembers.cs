using System.Collections.Concurrent;
using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;
using Raft.ReplicatedActors.Collections;

namespace Raft.ReplicatedActors.States;

/// <summary>
/// Keeps writing from filling the field of a getter such as <c>_total ??= Lines.Sum()</c>, which would then be stale for every
/// later handler. A getter that draws an id or the date is not meant: its value must be stored.
/// </summary>
internal static class LazyMembers
{
    private static readonly ConcurrentDictionary<MethodBase, FieldInfo[]> Filled = new();

    private static readonly Func<object, object> Clone =
        typeof(object).GetMethod(nameof(MemberwiseClone), Fields.Own)!.CreateDelegate<Func<object, object>>();

    /// <summary>Changes a contract that writes. The members of a type without such getters stay as they are.</summary>
    public static void LeaveUnfilled(JsonTypeInfo json)
    {
        if (Fields.IsOfDotNet(json.Type)) return;
        var getters = GettersOf(json.Type).ToArray();
        foreach (var property in json.Properties.Where(one => one.Get is not null))
        {
            var (get, getter) = (property.Get!, (property.AttributeProvider as PropertyInfo)?.GetMethod);
            if (getter is not null && CopierFor(getter) is { } copy)
            {
                var isStored = AllFields.IsStored(json, property);
                var empty = isStored ? FieldsToOmit(property, getter) : [];
                bool IsOmitted(object owner) => JsonOutput.Purpose == WrittenAs.State && empty.Length > 0
                    && Array.TrueForAll(empty, one => Equals(one.GetValue(owner), OmittedDefaults.DefaultOf(one.FieldType)));
                var (blank, isWritten) = (OmittedDefaults.DefaultOf(property.PropertyType), property.ShouldSerialize);
                property.Get = owner =>
                    IsOmitted(owner) ? blank : get(isStored && JsonOutput.Purpose != WrittenAs.Hash ? owner : copy(owner));
                if (empty.Length > 0)
                    property.ShouldSerialize = (owner, value) => !IsOmitted(owner) && isWritten?.Invoke(owner, value) != false;
            }
            else if (Fields.Behind(property) is { } field
                && Array.Find(getters, one => Has(FilledBy(one), field)) is { } filler && CopierFor(filler) is { } copier)
            {
                // Whether a query has filled the field makes no difference then.
                property.Get = owner => get(JsonOutput.Purpose == WrittenAs.Hash ? Read(filler, copier(owner)) : owner);
            }
        }
    }

    private static IEnumerable<MethodInfo> GettersOf(Type? type) => type is null || Fields.IsOfDotNet(type) ? [] :
        type.GetProperties(Fields.Own).Select(property => property.GetMethod).OfType<MethodInfo>()
            .Where(getter => getter.GetParameters().Length == 0).Concat(GettersOf(type.BaseType));

    private static bool Has(IEnumerable<FieldInfo> fields, FieldInfo field) => fields.Any(field.HasSameMetadataDefinitionAs);

    /// <summary>Returns the fields of its own class that a method assigns, also through other methods.</summary>
    private static FieldInfo[] FilledBy(MethodBase method) => Filled.GetOrAdd(method, static one =>
    [
        .. from step in ProgramCode.ReachedFrom(one, entersConstructors: false)
           where step.Code == OpCodes.Stfld || step.Code == OpCodes.Ldflda
           let target = step.Member as FieldInfo
           where target is { IsInitOnly: false } && target.DeclaringType!.IsAssignableFrom(one.DeclaringType)
               && (step.Code == OpCodes.Stfld || !target.FieldType.IsValueType)
           select target,
    ]);

    /// <summary>Returns what makes an object on which the getter may run; null if it may run on the object itself.</summary>
    private static Func<object, object>? CopierFor(MethodInfo getter)
    {
        var usesOthers = ProgramCode.ReachedFrom(getter, entersConstructors: false).Any(step =>
            step.Member is MethodInfo { IsSpecialName: true, IsStatic: false } other && other.ReturnType != typeof(void)
            && ProgramCode.IsOfProgram(other.DeclaringType!) && FilledBy(other).Length > 0);
        return (!usesOthers && FilledBy(getter).Length == 0) || Initializers.SourceIn(getter) is not null ? null
            : usesOthers ? owner => CloneAll(owner, new(ReferenceEqualityComparer.Instance))!
            : Clone;
    }

    /// <summary>
    /// Returns the fields that have all data of a stored property, if a new object has them empty and the getter fills them.
    /// While they are empty, a state is read exactly without the property.
    /// </summary>
    private static FieldInfo[] FieldsToOmit(JsonPropertyInfo property, MethodInfo getter)
    {
        FieldInfo[] own = Fields.Behind(property) is { } behind ? [behind]
            : ((PropertyInfo)property.AttributeProvider!).SetMethod is { } setter ? FilledBy(setter)
            : [];
        var initialized = getter.DeclaringType!.GetConstructors(Fields.Own).Where(one => one.GetParameters().Length == 0)
            .SelectMany(FilledBy);
        return property is { IsRequired: false, AssociatedParameter: null }
            && Array.TrueForAll(own, field => Has(FilledBy(getter), field) && !Has(initialized, field)) ? own : [];
    }

    /// <summary>A getter that throws, or needs the rows of a collection, leaves its field as it is.</summary>
    private static object Read(MethodInfo getter, object copy)
    {
        using var rows = RowScopes.EnterNone();
        _ = UserCode.OrDefault(() => getter.Invoke(copy, parameters: null));
        return copy;
    }

    /// <summary>Copies the program's objects, and the collections that lead to them.</summary>
    private static object? CloneAll(object? value, Dictionary<object, object> copies)
    {
        if (value is null or Enum or Delegate || value.GetType() is not { IsPrimitive: false } type) return value;
        var isCollection = type.Namespace?.StartsWith("System.Collections", StringComparison.Ordinal) == true;
        if (!isCollection && value is not (Array or ITuple) && !ProgramCode.IsOfProgram(type)) return value;
        if (copies.TryGetValue(value, out var copy)) return copy;
        RuntimeHelpers.EnsureSufficientExecutionStack();
        copy = copies[value] = Clone(value);
        for (var at = 0; copy is Array { Rank: 1 } items && at < items.Length; at++)
            items.SetValue(CloneAll(items.GetValue(at), copies), at);
        foreach (var field in Fields.Of(type)) field.SetValue(copy, CloneAll(field.GetValue(value), copies));
        return copy;
    }
}
