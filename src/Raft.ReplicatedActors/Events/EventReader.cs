using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Events;

/// <summary>Picks and reads the events that a subscriber wants.</summary>
/// <typeparam name="TActor">The class of the actor. The classes of events are in its assembly, or in that of TEvent.</typeparam>
/// <typeparam name="TEvent">A class of events, a base class or an interface.</typeparam>
internal static class EventReader<TActor, TEvent>
{
    private static readonly string Wanted = StoredNameAttribute.Of(typeof(TEvent));

    private static readonly ILookup<string, Type> Classes = Candidates()
        .Where(type => type is { IsAbstract: false, ContainsGenericParameters: false } && type.IsAssignableTo(typeof(TEvent)))
        .Distinct()
        .ToLookup(StoredNameAttribute.Of, StringComparer.Ordinal);

    /// <summary>Reads an event, unless it is of another type.</summary>
    /// <exception cref="ActorDefinitionException">The subscriber wants the event, but has no class for it, or two.</exception>
    /// <exception cref="FormatException">The bytes are not such an event.</exception>
    public static bool TryRead(IRaftCodec codec, PublishedEvent published, [MaybeNullWhen(false)] out TEvent read)
    {
        read = default;
        var classes = Classes[published.Type].ToArray();
        if (classes.Length == 0 && typeof(TEvent) != typeof(object) && !EventType.Derives(published, Wanted)) return false;
        read = classes is [var only]
            ? (TEvent)EventType.Of(only).Read(codec, published)
            : throw new ActorDefinitionException(classes.Length == 0
                ? $"{typeof(TActor).Name} has published a {published.Type}, but the assemblies of {typeof(TActor).Name} and "
                    + $"{typeof(TEvent).Name} have no such class. Update this program, or watch a narrower type."
                : $"There are {classes.Length} classes named {published.Type}: watch a narrower type than {Wanted}.");
        return true;
    }

    private static IEnumerable<Type> Candidates() => typeof(TEvent).IsSealed
        ? [typeof(TEvent)]
        : new[] { typeof(TActor).Assembly, typeof(TEvent).Assembly }
            .Where(assembly => assembly != typeof(object).Assembly)
            .SelectMany(TypesIn)
            .Concat([typeof(TEvent), typeof(string)]);

    /// <summary>A client may lack what the actors depend on.</summary>
    private static IEnumerable<Type> TypesIn(Assembly assembly)
    {
        try
        {
            return assembly.GetTypes();
        }
        catch (ReflectionTypeLoadException e)
        {
            return e.Types.OfType<Type>();
        }
    }
}
