using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Google.Protobuf;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Shapes;

namespace Raft.ReplicatedActors.Events;

/// <summary>
/// Where a subscriber is among the events of an actor. It asks one linearizable query at a time; one that fails can be asked
/// again. Pure.
/// </summary>
/// <param name="kind">The actor's kind.</param>
/// <param name="name">The actor's name.</param>
/// <param name="after">The position to begin at; null for the one at which the first query finds the actor.</param>
internal sealed class EventCursor(string kind, string name, EventPosition? after)
{
    /// <summary>A shape takes reflection to build, and the wait for a workflow's result is a subscription of its own.</summary>
    private static readonly ConditionalWeakTable<IRaftCodec, ConcurrentDictionary<Type, NamedShape>> Readers = [];

    private ShapeHistory _shapes = ShapeHistory.Empty;
    private IList<string> _gone = [];

    /// <summary>The position after the events that were returned; null until it is known.</summary>
    public EventPosition? Position { get; private set; } = after;

    /// <summary>Returns the next query.</summary>
    /// <param name="wait">How long the node may wait for an event.</param>
    /// <param name="isCheck">Whether to ask for no events, only whether the position is valid.</param>
    public byte[] NextQuery(TimeSpan wait, bool isCheck = false) => new ActorQuery
    {
        Poll = new PollEvents
        {
            Kind = kind,
            Name = name,
            After = Position?.ToMark(),

            // If the answer were lost, the repeated query would begin later, and miss what was published meanwhile.
            Wait = Position is null || Position == EventPosition.Oldest ? 0 : (int)wait.TotalMilliseconds,
            IsCheck = isCheck,
        },
    }.ToByteArray();

    /// <summary>Takes the answer to the last query, and returns its events.</summary>
    /// <exception cref="EventsLostException">The events after the position are lost.</exception>
    public IReadOnlyList<StoredEvent> OnAnswer(ReadOnlyMemory<byte> answer)
    {
        var page = EventPage.Parser.ParseFrom(answer.Span);
        if (page.Next is null)
            throw new EventsLostException(
                $"{kind} '{name}' does not have all events after the position {Position}: they are too old, the actor was "
                + "deleted, or the position is from another actor or from before a restore. Read the actor's state again, and "
                + "watch from there.");
        (Position, _gone) = (page.Next.ToPosition(), page.Gone);
        foreach (var shape in page.Shapes.Where(one => _shapes.Find(one.Id) is null)) _shapes = _shapes.With(new(shape));
        return page.Events;
    }

    /// <summary>Checks an event that was returned and whose class this process lacks, before it is skipped.</summary>
    /// <param name="stored">The full name of its class.</param>
    /// <param name="wanted">That of the watched one.</param>
    /// <exception cref="ActorDefinitionException">The watched class may be the same under a new name.</exception>
    public void RequireUnrelated(string stored, StoredName wanted)
    {
        if (_gone.Contains(stored))
            throw new ActorDefinitionException(
                $"{kind} has published the event {StoredName.LocalOf(stored)}, which has no class in this build. If "
                + $"{wanted.Local} is its new name, give that "
                + $"[StoredName(\"{StoredName.LocalOf(stored)}\")]; "
                + $"if not, put [FormerMember(\"{StoredName.LocalOf(stored)}\")] on the actor's class.");
    }

    /// <summary>Checks an event that was returned, before it is read.</summary>
    /// <exception cref="ActorDefinitionException">The type would misread it.</exception>
    public void RequireShape(IRaftCodec codec, PublishedEvent published, Type type)
    {
        var reader = Readers.GetOrAdd(codec, static _ => [])
            .GetOrAdd(type, static (read, codec) => NamedShape.Of(codec, ShapeRole.Event, "", read), codec);
        if (_shapes.FindMisreading(reader, published.Payload.Memory, published.Shape) is { } why)
            throw new ActorDefinitionException(why);
    }
}
