using System.Collections.Immutable;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Events;

/// <summary>The newest events of one actor. It never changes, so that a snapshot can be written while commands go on.</summary>
/// <param name="Floor">The position before the oldest event; all events after it are here.</param>
/// <param name="Events">The events, the oldest first.</param>
/// <param name="Bytes">The sum of their <see cref="KeptEvent.Bytes"/>.</param>
internal readonly record struct EventLog(EventPosition Floor, ImmutableList<KeptEvent> Events, long Bytes)
{
    private static readonly Comparer<KeptEvent> ByNumber =
        Comparer<KeptEvent>.Create((left, right) => left.Position.Number.CompareTo(right.Position.Number));

    /// <summary>The actor's slot; null in one of the first groups.</summary>
    public int? Slot { get; init; }

    /// <summary>The position after the newest event.</summary>
    public EventPosition End => Events.IsEmpty ? Floor : Events[^1].Position;

    public static EventLog From(EventPosition floor) => new(floor, [], 0);

    public EventLog With(KeptEvent next) => this with { Events = Events.Add(next), Bytes = Bytes + next.Bytes };

    public EventLog WithoutOldest() =>
        this with { Floor = Events[0].Position, Events = Events.RemoveAt(0), Bytes = Bytes - Events[0].Bytes };

    public StoredEvents ToStored()
    {
        var stored = new StoredEvents { Floor = Floor.ToMark(), Events = { Events.Select(kept => kept.ToStored()) } };
        if (Slot is { } slot) stored.Slot = slot;
        return stored;
    }

    /// <summary>Returns the index of the event that follows a position; null if that event is gone or unknown.</summary>
    public int? IndexAfter(EventPosition position)
    {
        if (position == Floor) return 0;

        // The subscriber saw an actor without events. Nothing may have been dropped since, nor published before.
        if (position.Tag == 0)
            return Floor.Tag == 0 && Floor.Number <= position.Number && position.Number < Events[0].Position.Number ? 0 : null;
        var at = Events.BinarySearch(new KeptEvent(position, Event: null!, Expires: 0), ByNumber);
        return at >= 0 && Events[at].Position.Tag == position.Tag ? at + 1 : null;
    }
}

/// <summary>An event in the log of its actor.</summary>
/// <param name="Position">The position after it.</param>
/// <param name="Event">The event.</param>
/// <param name="Expires">The log time at which it is dropped, in milliseconds.</param>
internal readonly record struct KeptEvent(EventPosition Position, PublishedEvent Event, long Expires)
{
    /// <summary>About what the objects of an event take in memory, and more than its position takes in a message.</summary>
    private const int Overhead = 128;

    public int Bytes => BytesOf(Event);

    /// <summary>The size by which limits count an event.</summary>
    public static int BytesOf(PublishedEvent published) => Overhead + published.CalculateSize();

    public static KeptEvent Of(StoredEvent stored) => new(stored.Mark.ToPosition(), stored.Event, stored.Expires);

    public StoredEvent ToStored() => new() { Mark = Position.ToMark(), Event = Event, Expires = Expires };
}
