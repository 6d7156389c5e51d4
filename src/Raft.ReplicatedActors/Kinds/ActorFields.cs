using System.Collections.Concurrent;
using System.Reflection;
using Raft.ReplicatedActors.States;

namespace Raft.ReplicatedActors.Kinds;

/// <summary>The fields of an actor's class. Only its state is stored, so what a handler keeps in a field would be lost.</summary>
internal static class ActorFields
{
    private const string Remedy = "move it into the state, or mark it with [NotStored] if it may be lost at any time.";

    private static readonly ConcurrentDictionary<Type, (FieldInfo[] Collections, bool HasServices)> Watched = new();

    /// <exception cref="ActorDefinitionException">A field can be assigned, and is not marked.</exception>
    public static void RequireNoState(Type actor)
    {
        if (Unmarked(actor).FirstOrDefault(field => !field.IsInitOnly && !IsParameter(field)) is { } lost)
            throw new ActorDefinitionException(
                $"{actor.Name} has the field {Fields.NameOf(lost)}, which is not replicated: {Remedy}");
    }

    /// <summary>
    /// Makes a command of a new actor fail if it changes a collection in a read-only field. The start can't refuse such a field,
    /// because it may be a table that never changes.
    /// </summary>
    public static ReplicatedActor Watch(ReplicatedActor actor)
    {
        var (fields, hasServices) = Watched.GetOrAdd(actor.GetType(), CollectionsOf);
        foreach (var field in fields) actor.RequireUnchangedFields += Watch(actor, field, hasServices);
        return actor;
    }

    /// <summary>The elements may be injected services, whose fields change without the actor.</summary>
    private static Action Watch(ReplicatedActor actor, FieldInfo field, bool hasServices)
    {
        var initial = Fingerprint.Of(field.GetValue(actor), byIdentity: hasServices);
        var isReported = false;
        return () =>
        {
            if (isReported || Fingerprint.Of(field.GetValue(actor), byIdentity: hasServices) == initial) return;
            var why = $"{actor.GetType().Name} changed its field {Fields.NameOf(field)}, which is not replicated: {Remedy}";
            (actor.OnChangedField ?? throw new ActorDefinitionException(why))(why);
            isReported = true;
        };
    }

    private static (FieldInfo[] Collections, bool HasServices) CollectionsOf(Type actor)
    {
        var services = actor.GetConstructors().SelectMany(one => one.GetParameters()).Select(one => one.ParameterType).ToArray();
        var collections = Unmarked(actor).Where(field => !IsParameter(field) && !services.Any(field.FieldType.IsAssignableFrom)
            && field.FieldType.Namespace is not ("System.Collections.Immutable" or "System.Collections.Frozen")
            && !field.FieldType.IsValueType && field.FieldType != typeof(string) && Fingerprint.Sees(field.FieldType));
        return ([.. collections], services.Length > 0);
    }

    private static IEnumerable<FieldInfo> Unmarked(Type actor) =>
        Fields.Of(actor).Where(field => field.DeclaringType!.Assembly != typeof(ReplicatedActor).Assembly && !IsMarked(field));

    private static bool IsMarked(FieldInfo field) =>
        field.IsDefined(typeof(NotStoredAttribute)) || Fields.MemberOf(field).IsDefined(typeof(NotStoredAttribute));

    /// <summary>The compiler keeps a parameter of a primary constructor in a field that is not read-only.</summary>
    private static bool IsParameter(FieldInfo field) => field.Name.EndsWith(">P", StringComparison.Ordinal);
}
