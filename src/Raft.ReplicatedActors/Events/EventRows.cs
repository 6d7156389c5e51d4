using System.Buffers;
using Google.Protobuf;
using Raft.Actors.StateMachines;
using Raft.Actors.Tables;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Events;

/// <summary>
/// The events of all actors, a row each, so that a new one does not rewrite megabytes. A snapshot has one record for each log. So
/// the rows are that record in pieces: what it has before the events, each event as a field, and what it has after them.
/// </summary>
internal sealed class EventRows(StateTables tables)
{
    private const long Start = long.MinValue;
    private const long End = long.MaxValue;

    private static readonly RowFormat<ReadOnlyMemory<byte>> Format =
        new(static (row, _, piece) => row.Write(piece.Span), static row => row, static piece => piece.Length);

    /// <summary>By actor and the event's number.</summary>
    private readonly StoredMap<ReadOnlyMemory<byte>> _pieces = tables.Add(ActorTables.Events, Format);

    /// <summary>Returns the events of a log from a number on. None may be changed meanwhile.</summary>
    public IEnumerable<KeptEvent> From(string key, long number) =>
        _pieces.In(new KeyRange(KeyOf(key, number), KeyOf(key, End))).Select(static row => EventIn(row.Value));

    /// <summary>Returns the log with a further event.</summary>
    public EventLog Add(string key, EventLog log, KeptEvent next)
    {
        var piece = new StoredEvents { Events = { next.ToStored() } }.ToByteArray();
        _pieces.Set(KeyOf(key, next.Position.Number), piece);
        return log with
        {
            End = next.Position,
            Count = log.Count + 1,
            Bytes = log.Bytes + next.Bytes,
            StoredBytes = log.StoredBytes + piece.Length,
            Oldest = log.Count == 0 ? (next.Position.Number, next.Expires) : log.Oldest,
        };
    }

    /// <summary>Returns a log without its oldest event.</summary>
    public EventLog RemoveOldest(string key, EventLog log, out KeptEvent removed)
    {
        var row = KeyOf(key, log.Oldest.Number);
        var first = _pieces.In(new KeyRange(row, KeyOf(key, End))).Take(2).Select(static row => row.Value).ToList();
        _pieces.Remove(row);
        removed = EventIn(first[0]);
        return log with
        {
            Floor = removed.Position,
            Count = log.Count - 1,
            Bytes = log.Bytes - removed.Bytes,
            StoredBytes = log.StoredBytes - first[0].Length,
            Oldest = first is [_, var next] && EventIn(next) is var oldest ? (oldest.Position.Number, oldest.Expires) : default,
        };
    }

    /// <summary>Writes the pieces before and after the events of a log that has changed.</summary>
    public void Frame(string key, EventLog log, bool isNew)
    {
        var floor = new StoredEvents { Floor = log.Floor.ToMark() };
        var end = log.Slot is { } slot ? new StoredEvents { Slot = slot }.ToByteArray() : [];
        var rest = checked((int)log.StoredBytes + end.Length);
        var (actor, length) = (new StoredActor { Key = key }, floor.CalculateSize() + rest);
        var record = actor.CalculateSize() + CodedOutputStream.ComputeTagSize(StoredActor.EventsFieldNumber)
            + CodedOutputStream.ComputeLengthSize(length) + length;
        var start = new byte[sizeof(int) + record - rest];
        using (var fields = new CodedOutputStream(start))
        {
            fields.WriteSFixed32(record);
            actor.WriteTo(fields);
            fields.WriteTag(StoredActor.EventsFieldNumber, WireFormat.WireType.LengthDelimited);
            fields.WriteLength(length);
            floor.WriteTo(fields);
        }

        _pieces.Set(KeyOf(key, Start), start);
        if (isNew && end.Length > 0) _pieces.Set(KeyOf(key, End), end);
    }

    /// <summary>Removes a log that has no events.</summary>
    public void Remove(string key, EventLog log)
    {
        _pieces.Remove(KeyOf(key, Start));
        if (log.Slot is not null) _pieces.Remove(KeyOf(key, End));
    }

    public IStateCapture Capture() => _pieces.Capture();

    private static string KeyOf(string key, long number) => RowKey.Of(key) + RowKey.Of(number);

    private static KeptEvent EventIn(ReadOnlyMemory<byte> piece) =>
        KeptEvent.Of(StoredEvents.Parser.ParseFrom(piece.Span).Events[0]);
}
