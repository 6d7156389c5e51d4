using System.Buffers;
using System.Buffers.Binary;
using System.IO.Hashing;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Shapes;

namespace Raft.ReplicatedActors.Events;

/// <summary>
/// The events of a group's actors, as a part of its replicated state. The log of an actor outlasts the actor until its events
/// expire, so that subscribers get the last ones.
/// </summary>
/// <param name="exists">Returns whether the actor with a key exists.</param>
internal sealed class EventLogs(Func<string, bool> exists)
{
    /// <summary>The size at which a page ends. With one more event it still fits into a message.</summary>
    private const int PageBytes = 128 * 1024;

    /// <summary>The number of logs that one command clears of old events, so that none takes long.</summary>
    private const int MaxExpiring = 64;

    private readonly CapturableMap<EventLog> _logs = new();

    /// <summary>The oldest event of each log. Those that came from other groups can have the same number.</summary>
    private readonly SortedSet<(long Expires, long Number, string Key)> _oldest = new(
        Comparer<(long Expires, long Number, string Key)>.Create(
            (left, right) => (left.Expires, left.Number).CompareTo((right.Expires, right.Number)) is var order and not 0
                ? order
                : string.CompareOrdinal(left.Key, right.Key)));

    /// <summary>The highest number of an event, also of the groups from which slots have come.</summary>
    private long _published;

    /// <summary>The number of the newest event of a log that was removed. An earlier position may have missed it.</summary>
    private long _forgotten;

    /// <summary>The same for each slot of an added group, whose slots have brought numbers that can't be compared.</summary>
    private SlotMap _forgottenOfSlots = new();

    /// <summary>The size of all events.</summary>
    public long Bytes { get; private set; }

    /// <summary>Learns the key of an actor that has new events.</summary>
    public Action<string> OnPublished { get; set; } = _ => { };

    /// <summary>Learns the id of an event's shape, with 1 if the event is added and -1 if it is dropped.</summary>
    public Action<ulong, int> OnCounted { get; init; } = (_, _) => { };

    /// <summary>Returns the group's shapes.</summary>
    public Func<ShapeHistory> Shapes { get; init; } = () => ShapeHistory.Empty;

    /// <summary>Returns the position after the newest event of an actor.</summary>
    public EventPosition EndOf(string key) => _logs.TryGetValue(key, out var log) ? log.End : new EventPosition(_published, 0);

    /// <summary>Adds the events of a committed command, and drops the oldest ones beyond the limits.</summary>
    public void Publish(string key, PublishedEvents published, CommandContext command)
    {
        if (published.Events.Count == 0) return;
        int? slot = published.HasSlot ? published.Slot : null;
        if (!_logs.TryGetValue(key, out var log))
            log = EventLog.From(new EventPosition(ForgottenOf(slot), 0)) with { Slot = slot };
        var expires = MillisecondsOf(command.Time) + published.MaxAge;
        foreach (var next in published.Events)
            log = With(log, new KeptEvent(new EventPosition(++_published, TagOf(log.End, next, command)), next, expires));
        while (log.Events.Count > 1 && (log.Events.Count > published.MaxCount || log.Bytes > published.MaxBytes))
            log = WithoutOldest(log);
        Set(key, log);
        OnPublished(key);
    }

    /// <summary>An actor was deleted.</summary>
    public void OnDeleted(string key)
    {
        if (_logs.TryGetValue(key, out var log) && log.Events.IsEmpty) Forget(key, log);
    }

    /// <summary>Drops events that are too old at the time of a command.</summary>
    public void Expire(TimeSpan time)
    {
        var now = MillisecondsOf(time);
        for (var i = 0; i < MaxExpiring && _oldest.Count > 0 && _oldest.Min.Expires <= now; i++)
        {
            var key = _oldest.Min.Key;
            var log = _logs[key];
            while (!log.Events.IsEmpty && log.Events[0].Expires <= now) log = WithoutOldest(log);
            Set(key, log);
            if (!exists(key)) OnDeleted(key);
        }
    }

    /// <summary>Returns the events that follow a position.</summary>
    /// <param name="poll">The actor and the position.</param>
    /// <param name="slot">The actor's slot; null will do in one of the first groups.</param>
    public EventPage Read(PollEvents poll, int? slot = null)
    {
        var key = ActorKey.Of(poll.Kind, poll.Name);
        var after = poll.After?.ToPosition() ?? EndOf(key);
        if (!_logs.TryGetValue(key, out var log))
        {
            var missesNothing = after.Tag == 0 && ForgottenOf(slot) <= after.Number && after.Number <= _published;
            return new EventPage { Next = missesNothing || after == EventPosition.Oldest ? EndOf(key).ToMark() : null };
        }

        if (after == EventPosition.Oldest) after = log.Floor;
        if (log.IndexAfter(after) is not { } first) return new EventPage();
        var page = new EventPage { Next = after.ToMark() };
        for (int at = first, bytes = 0; !poll.IsCheck && at < log.Events.Count && bytes < PageBytes; at++)
        {
            var next = log.Events[at];
            page.Events.Add(next.ToStored());
            page.Next = page.Events[^1].Mark;
            bytes += next.Bytes;
        }

        page.Shapes.Add(Shapes().WithNamesakes(page.Events.Select(stored => stored.Event.Shape)).Select(shape => shape.Stored));
        return page;
    }

    /// <summary>Captures the logs. A snapshot has each in a record of its own, and the counters in its header.</summary>
    public IStateCapture Capture(SnapshotHeader? header)
    {
        if (header is not null) (header.EventsPublished, header.EventsForgotten) = (_published, _forgotten);
        header?.ForgottenOfSlots = _forgottenOfSlots.ToRuns();
        return _logs.Capture(Write);
    }

    public void Clear()
    {
        _logs.Clear();
        _oldest.Clear();
        (_published, _forgotten, Bytes) = (0, 0, 0);
    }

    public void Restore(SnapshotHeader header)
    {
        (_published, _forgotten) = (header.EventsPublished, header.EventsForgotten);
        _forgottenOfSlots = SlotMap.Of(header.ForgottenOfSlots);
    }

    public void Restore(string key, StoredEvents stored) => Set(key, stored.Events.Aggregate(
        EventLog.From(stored.Floor.ToPosition()) with { Slot = stored.HasSlot ? stored.Slot : null },
        (log, next) => With(log, KeptEvent.Of(next))));

    /// <summary>The keys of the actors that have a log, from one on, in order.</summary>
    public IEnumerable<string> KeysFrom(string first) => _logs.KeysFrom(first);

    public long BytesOf(string key) => _logs.TryGetValue(key, out var log) ? log.Bytes : 0;

    /// <summary>Removes the log of an actor that moves to another group, and returns it; null if it has none.</summary>
    public StoredEvents? Take(string key, int slot)
    {
        if (!_logs.TryGetValue(key, out var log)) return null;
        foreach (var kept in log.Events) OnCounted(kept.Event.Shape, -1);
        Set(key, EventLog.From(log.End));
        _logs.Remove(key);
        return (log with { Slot = slot }).ToStored();
    }

    /// <summary>Writes down which positions are valid for those actors of some slots that have no log.</summary>
    public void Export(SnapshotHeader shared, SlotRange slots)
    {
        var forgotten = new SlotMap();
        foreach (var (run, number) in _forgottenOfSlots.RunsIn(slots)) forgotten.Raise(run, Math.Max(number, _forgotten));
        (shared.EventsPublished, shared.ForgottenOfSlots) = (_published, forgotten.ToRuns());
    }

    /// <summary>Slots arrive. Their next events get higher numbers than all of their positions have.</summary>
    public void Import(SnapshotHeader shared)
    {
        _published = Math.Max(_published, shared.EventsPublished);
        _forgottenOfSlots.Raise(shared.ForgottenOfSlots);
    }

    private static int Write(IBufferWriter<byte> snapshot, string key, EventLog log)
    {
        SnapshotRecords.Write(snapshot, new StoredActor { Key = key, Events = log.ToStored() });
        return key.Length + (int)log.Bytes;
    }

    private static long MillisecondsOf(TimeSpan time) => time.Ticks / TimeSpan.TicksPerMillisecond;

    /// <summary>
    /// After a restore or a recovery, numbers, indexes and terms repeat. The tags form a chain, so two histories have the same
    /// tag only while they have the same events.
    /// </summary>
    private static ulong TagOf(EventPosition previous, PublishedEvent next, CommandContext command)
    {
        Span<byte> source = stackalloc byte[4 * sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(source, command.Index.Value);
        BinaryPrimitives.WriteInt64LittleEndian(source[sizeof(long)..], command.Term.Value);
        BinaryPrimitives.WriteInt64LittleEndian(source[(2 * sizeof(long))..], command.Time.Ticks);
        BinaryPrimitives.WriteUInt64LittleEndian(source[(3 * sizeof(long))..], XxHash3.HashToUInt64(next.Payload.Span));
        return Math.Max(1, XxHash3.HashToUInt64(source, unchecked((long)previous.Tag)));
    }

    private EventLog With(EventLog log, KeptEvent next)
    {
        OnCounted(next.Event.Shape, 1);
        return log.With(next);
    }

    private EventLog WithoutOldest(EventLog log)
    {
        OnCounted(log.Events[0].Event.Shape, -1);
        return log.WithoutOldest();
    }

    private void Set(string key, EventLog log)
    {
        if (_logs.TryGetValue(ref key, out var former))
        {
            Bytes -= former.Bytes;
            if (former.Events is [var was, ..]) _oldest.Remove((was.Expires, was.Position.Number, key));
        }

        Bytes += log.Bytes;
        if (log.Events is [var oldest, ..]) _oldest.Add((oldest.Expires, oldest.Position.Number, key));
        _logs.Set(key, log);
    }

    private long ForgottenOf(int? slot) => slot is { } known ? Math.Max(_forgotten, _forgottenOfSlots[known]) : _forgotten;

    private void Forget(string key, EventLog log)
    {
        if (log.Slot is { } slot) _forgottenOfSlots.Raise(new SlotRange(slot, slot + 1), log.End.Number);
        else _forgotten = Math.Max(_forgotten, log.End.Number);
        _logs.Remove(key);
    }
}
