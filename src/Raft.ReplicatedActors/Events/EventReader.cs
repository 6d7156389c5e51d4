using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Events;

/// <summary>Picks and reads the events that a subscriber wants.</summary>
/// <typeparam name="TActor">The class of the actor. Its assembly, or that of TEvent, knows the classes of events.</typeparam>
/// <typeparam name="TEvent">A class of events, a base class or an interface.</typeparam>
internal static class EventReader<TActor, TEvent>
{
    private static readonly Type Actor = Callee<TActor>.Type;
    private static readonly StoredName Wanted = StoredName.Of(typeof(TEvent));

    /// <summary>The interface of topics is the library's, whose own classes are no events of theirs.</summary>
    private static readonly Assembly[] Assemblies =
    [
        (Actor.Assembly == typeof(EventCursor).Assembly && Actor.GenericTypeArguments is [var events] ? events : Actor).Assembly,
        typeof(TEvent).Assembly,
    ];

    private static readonly Type[] Unlisted = typeof(TEvent).IsAbstract ? [typeof(string)] : [typeof(TEvent), typeof(string)];

    /// <summary>Reads an event, unless it is of another type.</summary>
    /// <exception cref="ActorDefinitionException">
    /// The subscriber may want the event, but has no class for it, or two, or one that would misread it.
    /// </exception>
    /// <exception cref="FormatException">The bytes are not such an event.</exception>
    public static bool TryRead(
        IRaftCodec codec, EventCursor cursor, PublishedEvent published, [MaybeNullWhen(false)] out TEvent read)
    {
        var type = ClassOf(codec, cursor, published);
        if (type is not null) cursor.RequireShape(codec, published, type);
        read = type is null ? default : (TEvent)EventType.Of(type).Read(codec, published);
        return type is not null;
    }

    private static Type? ClassOf(IRaftCodec codec, EventCursor cursor, PublishedEvent published)
    {
        var stored = new StoredValue(published.Type, published.Qualified, published.Payload);
        if (typeof(TEvent).IsSealed && stored.FullName == Wanted.Full) return typeof(TEvent);
        var (types, isCertain) = stored.Identify(codec, Unlisted, Assemblies);
        if (types.Length == 0) cursor.RequireUnrelated(stored.FullName, Wanted);
        return Array.FindAll(types, type => type.IsAssignableTo(typeof(TEvent))) switch
        {
            [] when typeof(TEvent) != typeof(object) && !Derives(published, isKnown: types.Length > 0) => null,
            [] => throw new ActorDefinitionException(
                $"{Actor.Name} has published a {stored.FullName}, but the assemblies of {Actor.Name} and "
                + $"{typeof(TEvent).Name} have no such class. Update this program, or watch a narrower type."),
            _ when !isCertain => throw stored.Doubt("event", types),
            [var only] => only,
            var classes => throw new ActorDefinitionException(
                $"There are {classes.Length} classes named {published.Type}: watch a narrower type than {Wanted.Local}."),
        };
    }

    /// <summary>Whether the publisher says that the event is of the wanted class or interface, which may have moved.</summary>
    private static bool Derives(PublishedEvent published, bool isKnown) =>
        published.Qualified?.Bases.Contains(Wanted.Full) == true
        || (!isKnown && (published.Qualified?.Bases.Any(IsFormerName) ?? published.Bases.Split('\n').Contains(Wanted.Short)));

    private static bool IsFormerName(string full) => StoredName.LocalOf(full) == Wanted.Local
        && ProgramTypes.Named(Wanted.Short, Assemblies).All(type => StoredName.Of(type).Full != full);
}
