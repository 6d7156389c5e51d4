using System.Reflection;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.States;
using Raft.ReplicatedActors.Typed;

namespace Raft.ReplicatedActors.Kinds;

/// <summary>
/// Finds types whose values JSON does not read as it wrote them, such as those with a private setter. An actor would lose that
/// part of its state with each command.
/// </summary>
/// <param name="contracts">How the values are written and read.</param>
internal sealed class StoredJson(JsonContracts contracts)
{
    private readonly HashSet<Type> _seen = [];

    /// <exception cref="ActorDefinitionException">A type, or one that it contains, can't be used.</exception>
    public static void Require(JsonRaftCodec codec, IEnumerable<Type> types)
    {
        var check = new StoredJson(JsonContracts.Of(codec));
        foreach (var type in types)
        {
            if (!IsGenerated(type) && codec.Find(type) is null)
                throw new ActorDefinitionException(
                    $"The codec does not know {type.Name}: add [JsonSerializable(typeof({type.Name}))].");
            check.Require(type, type.Name);
        }
    }

    /// <summary>
    /// No JSON context can list the output of another source generator, so such messages are stored by reflection.
    /// </summary>
    private static bool IsGenerated(Type type) =>
        type == typeof(ChangeSubscription) || type.DeclaringType?.IsAssignableTo(typeof(ActorProxy)) == true;

    /// <param name="type">The type.</param>
    /// <param name="member">The member that holds it, or its own name.</param>
    private void Require(Type type, string member)
    {
        if (!_seen.Add(type)) return;
        var json = contracts.Writing.GetTypeInfo(type);
        if (json.ElementType is { } element) Require(element, member);
        if (json.Kind != JsonTypeInfoKind.Object || Nullable.GetUnderlyingType(type) is not null) return;
        if (Fields.IsOfDotNet(type) && json.PolymorphismOptions is null
            && (ReadingProblem(json) is not null || Fields.Of(type).Any(field => !field.IsPublic && IsLost(json, field))))
            throw new ActorDefinitionException(
                $"JSON does not keep {member}: use another type than {type.Name}, add a [JsonConverter], or mark it with "
                + "[JsonIgnore] if it need not be kept.");
        if (json.PolymorphismOptions is { } polymorphism)
        {
            foreach (var derived in polymorphism.DerivedTypes) Require(derived.DerivedType, member);
        }
        else if (ReadingProblem(json) is { } why)
        {
            var remedy = type.IsAbstract ? $" Put a [JsonDerivedType] on {type.Name} for each type that it may be." : "";
            throw new ActorDefinitionException($"{type.Name} can be written as JSON, but not read: {why}{remedy}");
        }

        if (Fields.Of(type).FirstOrDefault(field => IsLost(json, field)) is { } lost)
            throw new ActorDefinitionException(
                $"JSON does not keep {type.Name}.{Fields.NameOf(lost)}: make it a property with a public setter, or a parameter "
                + "of the constructor; "
                + (lost is { IsPublic: true, IsInitOnly: false } ? "or use [JsonInclude] or the option IncludeFields; " : "")
                + "or mark it with [JsonIgnore] if it need not be kept.");
        foreach (var property in json.Properties.Where(property => property.Get is not null))
        {
            // The type need not suit JSON if the property has a converter.
            if (property.CustomConverter is not null) continue;
            var name = (property.AttributeProvider as MemberInfo)?.Name ?? property.Name;
            Require(property.PropertyType, Fields.IsOfDotNet(type) ? member : $"{type.Name}.{name}");
        }
    }

    private static string? ReadingProblem(JsonTypeInfo json) => EmptyObject.Read(json.Type, json.Options).Problem;

    /// <summary>
    /// A private read-only field may be no part of the state; <see cref="SerializationWarnings"/> looks at its values.
    /// </summary>
    private static bool IsLost(JsonTypeInfo json, FieldInfo field)
    {
        var member = Fields.MemberOf(field);
        if (member is FieldInfo { IsInitOnly: true, IsPublic: false } || Fields.IsIgnored(field)) return false;
        return !json.Properties.Any(property =>
            property.AttributeProvider is MemberInfo { Name: var name } && name == member.Name
            && (property.Set is not null || property.AssociatedParameter is not null || IsPopulated(json, property)));
    }

    private static bool IsPopulated(JsonTypeInfo json, JsonPropertyInfo property) =>
        (property.ObjectCreationHandling ?? json.PreferredPropertyObjectCreationHandling) == JsonObjectCreationHandling.Populate;
}
