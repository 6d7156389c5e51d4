using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Raft.ReplicatedActors.States;

/// <summary>Changes the contracts of ordinary types that System.Text.Json does not read as it wrote them.</summary>
internal static class OrdinaryTypes
{
    /// <summary>Adds the items of a value tuple, and the fields of any other object.</summary>
    public static JsonTypeInfo WithAllMembers(JsonTypeInfo json)
    {
        if (json.Type.IsValueType && json.Type.IsAssignableTo(typeof(ITuple)) && Fields.IsOfDotNet(json.Type))
            return json.Properties.Any(property => property.Get is not null) ? json : WithItems(json);
        AllFields.AddTo(json);
        foreach (var former in FormerMemberAttribute.Of(json.Type).Except(json.Properties.Select(one => one.Name)).ToArray())
            json.Properties.Add(json.CreateJsonPropertyInfo(typeof(JsonElement), former));
        return json;
    }

    /// <summary>A stack is written from the top, and read by pushing.</summary>
    public static void KeepOrderOfStack(JsonTypeInfo json)
    {
        if (json.Kind != JsonTypeInfoKind.Enumerable) return;
        for (var type = json.Type; type is not null; type = type.BaseType)
        {
            var definition = type.IsGenericType ? type.GetGenericTypeDefinition() : null;
            if (definition != typeof(Stack<>) && definition != typeof(ConcurrentStack<>)) continue;
            var reverse = typeof(OrdinaryTypes).GetMethod(nameof(Reverse), BindingFlags.Static | BindingFlags.NonPublic)!
                .MakeGenericMethod(type.GetGenericArguments()).CreateDelegate<Action<object>>();
            json.OnDeserialized = reverse + json.OnDeserialized;
        }
    }

    /// <summary>
    /// A collection that is stored without a comparer gets that of the property's initializer. This restores a program's own
    /// comparers, and those that release 0.2 did not store.
    /// </summary>
    /// <param name="owner">The contract of the type that has the property.</param>
    /// <param name="property">The property.</param>
    /// <param name="shape">The shape of its type.</param>
    /// <param name="isConverted">Whether a converter reads it, which rules out some attributes.</param>
    public static void KeepComparer(JsonTypeInfo owner, JsonPropertyInfo property, CollectionShape shape, bool isConverted)
    {
        if (property.Get is not { } get) return;
        var set = property.Set;
        if (isConverted && property.NumberHandling is { } numbers)
        {
            property.NumberHandling = null;
            property.CustomConverter ??= shape.Converter(numbers);
        }

        if (property.IsExtensionData)
        {
            if (isConverted && set is not null) property.Get = target => get(target) ?? Created(target, set, shape);
        }
        else if (IsPopulated(owner, property) && !shape.NeedsConverter)
        {
            if (!isConverted) return;
            property.ObjectCreationHandling = JsonObjectCreationHandling.Replace;
            property.Set = (target, read) =>
            {
                if (!shape.TryRefill(get(target), read)) set?.Invoke(target, read);
            };
        }
        else if (set is not null && Fields.Behind(property) is { } field)
        {
            property.Set = (target, read) => set(target, shape.Like(field.GetValue(target), read));
        }
    }

    public static bool IsPopulated(JsonTypeInfo owner, JsonPropertyInfo property) =>
        (property.ObjectCreationHandling ?? owner.PreferredPropertyObjectCreationHandling
            ?? owner.Options.PreferredObjectCreationHandling) == JsonObjectCreationHandling.Populate;

    private static object Created(object target, Action<object, object?> set, CollectionShape shape)
    {
        var empty = shape.Empty();
        set(target, empty);
        return empty;
    }

    private static JsonTypeInfo WithItems(JsonTypeInfo tuple)
    {
        var json = JsonContracts.Reflection.GetTypeInfo(tuple.Type, tuple.Options)!;
        json.Properties.Clear();
        foreach (var field in json.Type.GetFields(BindingFlags.Instance | BindingFlags.Public))
        {
            var name = json.Options.PropertyNamingPolicy?.ConvertName(field.Name) ?? field.Name;
            json.Properties.Add(AllFields.PropertyOf(json, field, name));
        }

        return json;
    }

    private static void Reverse<T>(object read)
    {
        if (read is Stack<T> stack)
        {
            var items = stack.ToArray();
            stack.Clear();
            foreach (var item in items) stack.Push(item);
        }
        else if (read is ConcurrentStack<T> concurrent)
        {
            var items = concurrent.ToArray();
            concurrent.Clear();
            foreach (var item in items) concurrent.Push(item);
        }
    }
}
