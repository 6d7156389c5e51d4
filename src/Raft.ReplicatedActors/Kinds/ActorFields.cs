using System.Reflection;

namespace Raft.ReplicatedActors.Kinds;

/// <summary>The fields of an actor's class. Only its state is stored, so what a handler keeps in a field would be lost.</summary>
internal static class ActorFields
{
    private const BindingFlags Own =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <exception cref="ActorDefinitionException">A field can be assigned, and is not marked.</exception>
    public static void RequireNoState(Type actor)
    {
        if (Unmarked(actor).FirstOrDefault(field => !field.IsInitOnly && !IsParameter(field)) is { } lost)
            throw new ActorDefinitionException(
                $"{actor.Name} has the field {NameOf(lost)}, which is not replicated: move it into the state, or mark it with "
                + "[NotStored] if it may be lost at any time.");
    }

    private static IEnumerable<FieldInfo> Unmarked(Type actor)
    {
        for (var type = actor; type is not null && type.Assembly != typeof(ReplicatedActor).Assembly; type = type.BaseType)
        {
            foreach (var field in type.GetFields(Own).Where(field => !IsMarked(field))) yield return field;
        }
    }

    private static bool IsMarked(FieldInfo field)
    {
        var (type, name) = (field.DeclaringType!, NameOf(field));
        return field.IsDefined(typeof(NotStoredAttribute))
            || type.GetProperties(Own).Any(property => property.Name == name && property.IsDefined(typeof(NotStoredAttribute)))
            || type.GetConstructors(Own).SelectMany(constructor => constructor.GetParameters())
                .Any(parameter => parameter.Name == name && parameter.IsDefined(typeof(NotStoredAttribute)));
    }

    /// <summary>The compiler keeps a parameter of a primary constructor in a field that is not read-only.</summary>
    private static bool IsParameter(FieldInfo field) => field.Name.EndsWith(">P", StringComparison.Ordinal);

    private static string NameOf(FieldInfo field) =>
        field.Name[0] == '<' ? field.Name[1..field.Name.IndexOf('>', StringComparison.Ordinal)] : field.Name;
}
