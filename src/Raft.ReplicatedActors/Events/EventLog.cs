using Raft.Actors.Tables;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Events;

/// <summary>What is known of the newest events of one actor without reading them.</summary>
/// <param name="Floor">The position before the oldest event; all events after it are kept.</param>
/// <param name="End">The position after the newest event.</param>
internal readonly record struct EventLog(EventPosition Floor, EventPosition End)
{
    private const int Numbers = 10;

    public static RowFormat<EventLog> Format { get; } = new(
        static (row, _, log) => RowFormats.WriteNumbers(
            row, log.Floor.Number, (long)log.Floor.Tag, log.End.Number, (long)log.End.Tag, log.Count, log.Bytes, log.StoredBytes,
            log.Slot ?? -1, log.Oldest.Number, log.Oldest.Expires),
        static row => Of(position => RowFormats.NumberAt(row, position)),
        static _ => Numbers * sizeof(long));

    /// <summary>The number of events.</summary>
    public int Count { get; init; }

    /// <summary>The sum of their <see cref="KeptEvent.Bytes"/>.</summary>
    public long Bytes { get; init; }

    /// <summary>Their size in a snapshot.</summary>
    public long StoredBytes { get; init; }

    /// <summary>The actor's slot; null in one of the first groups.</summary>
    public int? Slot { get; init; }

    /// <summary>The number of the oldest event, and when it expires; zeros if there is none.</summary>
    public (long Number, long Expires) Oldest { get; init; }

    public static EventLog From(EventPosition floor) => new(floor, floor);

    private static EventLog Of(Func<int, long> number) =>
        new(new EventPosition(number(0), (ulong)number(1)), new EventPosition(number(2), (ulong)number(3)))
        {
            Count = (int)number(4),
            Bytes = number(5),
            StoredBytes = number(6),
            Slot = number(7) < 0 ? null : (int)number(7),
            Oldest = (number(8), number(9)),
        };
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
