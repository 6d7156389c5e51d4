using System.Reflection;
using System.Text.Json.Serialization.Metadata;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Collections;
using Raft.ReplicatedActors.States;
using Raft.ReplicatedActors.Typed;

namespace Raft.ReplicatedActors.Kinds;

/// <summary>
/// Finds types that JSON can't store, such as an abstract one that names no derived types, so that the start fails instead of the
/// first command.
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
            try
            {
                check.RequireRoot(codec, type);
            }
            catch (InvalidOperationException e) when (e.Message.Contains("collides", StringComparison.Ordinal))
            {
                throw new ActorDefinitionException(
                    $"{type.Name} can't be stored as JSON: {e.Message} Of two properties with one name, mark one [JsonIgnore].");
            }
        }
    }

    private void RequireRoot(JsonRaftCodec codec, Type type)
    {
        if (!IsGenerated(type) && codec.Find(type) is null)
            throw new ActorDefinitionException(
                $"The codec does not know {type.Name}: add [JsonSerializable(typeof({type.Name}))].");
        // An event of a derived class travels as that class.
        if (EventWrapper.EventOf(type) is not { IsAbstract: true }) Require(type, type.Name);
    }

    /// <summary>
    /// No JSON context can list the output of another source generator, so such messages are stored by reflection.
    /// </summary>
    private static bool IsGenerated(Type type) =>
        type.Assembly == typeof(ActorProxy).Assembly || type.DeclaringType?.IsAssignableTo(typeof(ActorProxy)) == true;

    /// <param name="type">The type.</param>
    /// <param name="member">The member that holds it, or its own name.</param>
    private void Require(Type type, string member)
    {
        if (!_seen.Add(type)) return;
        var json = contracts.Writing.GetTypeInfo(type);
        if (json.ElementType is { } element) Require(element, member);
        if (IStoredCollection.Is(type)) RequireRows(type, member);
        if (json.Kind != JsonTypeInfoKind.Object || Nullable.GetUnderlyingType(type) is not null) return;
        var lost = Array.Find(contracts.TypeOf(type).Unstored, field => !Fields.IsPrivateReadOnly(field));
        if (Fields.IsOfDotNet(type) && json.PolymorphismOptions is null && (ReadingProblem(json) is not null || lost is not null))
            throw new ActorDefinitionException(
                $"JSON does not keep {member}: use another type than {type.Name}, add a [JsonConverter], or mark it with "
                + "[JsonIgnore] if it need not be kept.");
        if (json.PolymorphismOptions is { } polymorphism)
        {
            foreach (var derived in polymorphism.DerivedTypes) Require(derived.DerivedType, member);
        }
        else if (ReadingProblem(json) is { } why)
        {
            var remedy = type.IsAbstract
                ? $" Put a [JsonDerivedType] on {type.Name} for each type that it may be."
                : " Add a [JsonConverter] if its objects are constants that are compared by reference, and otherwise a "
                    + "constructor without parameters, which may be private.";
            throw new ActorDefinitionException($"{type.Name} can be written as JSON, but not read: {why}{remedy}");
        }

        if (lost is not null)
            throw new ActorDefinitionException(
                $"JSON does not keep {type.Name}.{Fields.NameOf(lost)}: use another type than {lost.FieldType.Name}, give that "
                + "a [JsonDerivedType] or a [JsonConverter], or mark the field with [JsonIgnore] if it need not be kept.");
        foreach (var property in json.Properties.Where(property => property.Get is not null && !AllFields.IsOptional(property)))
        {
            // The type need not suit JSON if the property has a converter.
            if (property.CustomConverter is not null) continue;
            var name = (property.AttributeProvider as MemberInfo)?.Name ?? property.Name;
            Require(property.PropertyType, Fields.IsOfDotNet(type) ? member : $"{type.Name}.{name}");
        }
    }

    private void RequireRows(Type collection, string member)
    {
        if (contracts.HasReferences)
            throw new ActorDefinitionException(
                $"{member} is a stored collection, whose rows can't refer to each other: remove ReferenceHandler.Preserve from "
                + "the codec's options.");
        Require(collection.GenericTypeArguments[^1], member);
    }

    private static string? ReadingProblem(JsonTypeInfo json) => EmptyObject.Read(json.Type, json.Options).Problem;
}
