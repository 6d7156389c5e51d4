using System.Collections.Concurrent;
using System.Reflection;
using Raft.ReplicatedActors.States;

namespace Raft.ReplicatedActors.Kinds;

/// <summary>The fields of an actor's class. Only its state is stored, so what a handler keeps in a field would be lost.</summary>
internal static class ActorFields
{
    private const string Remedy = "move it into the state, or mark it with [NotStored] if it may be lost at any time.";

    private static readonly ConcurrentDictionary<Type, (FieldInfo[] Fields, Predicate<Type>? IsOwn)> Watched = new();

    /// <exception cref="ActorDefinitionException">A field can be assigned, and is not marked.</exception>
    public static void RequireNoState(Type actor)
    {
        if (Unmarked(actor).FirstOrDefault(field => !field.IsInitOnly && !IsParameter(field)) is { } lost)
            throw new ActorDefinitionException(
                $"{actor.Name} has the field {Fields.NameOf(lost)}, which is not replicated: {Remedy}");
    }

    /// <summary>
    /// Makes a command of a new actor fail if it changes a collection in a read-only field. The start can't refuse such a field,
    /// because it may be a table that never changes. Other objects are left to the analyzer, which can tell them from services.
    /// </summary>
    public static ReplicatedActor Watch(ReplicatedActor actor)
    {
        var (fields, isOwn) = Watched.GetOrAdd(actor.GetType(), WatchedOf);
        foreach (var field in fields) actor.RequireUnchangedFields += Watch(actor, field, isOwn);
        return actor;
    }

    /// <summary>The fields that are marked with <see cref="NotStoredAttribute"/>.</summary>
    public static IEnumerable<FieldInfo> Marked(Type actor) => Fields.Of(actor).Where(IsMarked);

    /// <summary>
    /// The fields that can hold an object, except those of some services. Where a type has more fields than services, any of them
    /// may hold an object of the actor's own.
    /// </summary>
    public static IEnumerable<FieldInfo> Holders(Type actor, Type[] services) =>
        Unmarked(actor).GroupBy(field => field.FieldType).Where(same => same.Count() > services.Count(type => type == same.Key))
            .SelectMany(same => same).Concat(Marked(actor)).Where(field => !StateAliases.HoldsNothing(field.FieldType));

    private static Action Watch(ReplicatedActor actor, FieldInfo field, Predicate<Type>? isOwn)
    {
        var initial = Fingerprint.Of(field.GetValue(actor), isOwn);
        var isReported = false;
        return () =>
        {
            if (isReported || Fingerprint.Of(field.GetValue(actor), isOwn) == initial) return;
            var why = $"{actor.GetType().Name} changed its field {Fields.NameOf(field)}, which is not replicated: {Remedy}";
            (actor.OnChangedField ?? throw new ActorDefinitionException(why))(why);
            isReported = true;
        };
    }

    /// <summary>Where the actor has services, an element may be one, whose fields change without the actor.</summary>
    private static (FieldInfo[] Fields, Predicate<Type>? IsOwn) WatchedOf(Type actor)
    {
        var services = actor.GetConstructors().SelectMany(one => one.GetParameters()).Select(one => one.ParameterType).ToArray();
        var watched = Unmarked(actor).Where(field => !IsParameter(field) && !services.Any(field.FieldType.IsAssignableFrom)
            && field.FieldType.Namespace is not ("System.Collections.Immutable" or "System.Collections.Frozen")
            && !field.FieldType.IsValueType && field.FieldType != typeof(string) && Fingerprint.Sees(field.FieldType));
        return ([.. watched], type => type != actor && services.Length == 0 && IsOwn(type, actor));
    }

    /// <summary>The class of another library may fill a cache at its first use.</summary>
    private static bool IsOwn(Type type, Type actor) =>
        Fields.Of(type).All(field => Fields.AreOfOneProgram(field.DeclaringType!, actor));

    private static IEnumerable<FieldInfo> Unmarked(Type actor) =>
        Fields.Of(actor).Where(field => field.DeclaringType!.Assembly != typeof(ReplicatedActor).Assembly && !IsMarked(field));

    private static bool IsMarked(FieldInfo field) =>
        field.IsDefined(typeof(NotStoredAttribute)) || Fields.MemberOf(field).IsDefined(typeof(NotStoredAttribute));

    /// <summary>The compiler keeps a parameter of a primary constructor in a field that is not read-only.</summary>
    private static bool IsParameter(FieldInfo field) => field.Name.EndsWith(">P", StringComparison.Ordinal);
}
