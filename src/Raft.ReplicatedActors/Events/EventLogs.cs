using System.Buffers.Binary;
using System.IO.Hashing;
using Raft.Actors.StateMachines;
using Raft.Actors.Tables;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Shapes;

namespace Raft.ReplicatedActors.Events;

/// <summary>
/// The events of a group's actors, as a part of its replicated state. The log of an actor outlasts the actor until its events
/// expire, so that subscribers get the last ones.
/// </summary>
/// <param name="tables">The tables of the group.</param>
/// <param name="exists">Returns whether the actor with a key exists.</param>
internal sealed class EventLogs(StateTables tables, Func<string, bool> exists)
{
    /// <summary>The size at which a page ends. With one more event it still fits into a message.</summary>
    private const int PageBytes = 128 * 1024;

    /// <summary>The number of logs that one command clears of old events, so that none takes long.</summary>
    private const int MaxExpiring = 64;

    private readonly StoredMap<EventLog> _logs = tables.Add(ActorTables.EventLogs, EventLog.Format);
    private readonly EventRows _events = new(tables);

    /// <summary>
    /// The oldest event of each log, by its expiry, its number and its actor. Those that came from other groups can have the same
    /// number.
    /// </summary>
    private readonly StoredMap<bool> _oldest = tables.Add(ActorTables.OldestEvents, RowFormats.None);

    /// <summary>No event expires before this log time, so most commands need not look.</summary>
    private long _firstExpiry;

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
    public EventPosition EndOf(string key) => _logs.Find(key)?.End ?? new EventPosition(_published, 0);

    /// <summary>Adds the events of a committed command, and drops the oldest ones beyond the limits.</summary>
    public void Publish(string key, PublishedEvents published, CommandContext command)
    {
        if (published.Events.Count == 0) return;
        int? slot = published.HasSlot ? published.Slot : null;
        var log = _logs.Find(key) ?? EventLog.From(new EventPosition(ForgottenOf(slot), 0)) with { Slot = slot };
        var expires = MillisecondsOf(command.Time) + published.MaxAge;
        foreach (var next in published.Events)
            log = With(key, log, new KeptEvent(new EventPosition(++_published, TagOf(log.End, next, command)), next, expires));
        while (log.Count > 1 && (log.Count > published.MaxCount || log.Bytes > published.MaxBytes))
            log = WithoutOldest(key, log);
        Set(key, log);
        OnPublished(key);
    }

    /// <summary>An actor was deleted.</summary>
    public void OnDeleted(string key)
    {
        if (_logs.Find(key) is { Count: 0 } log) Forget(key, log);
    }

    /// <summary>Drops events that are too old at the time of a command.</summary>
    public void Expire(TimeSpan time)
    {
        var now = MillisecondsOf(time);
        for (var i = 0; i < MaxExpiring && FirstExpiredAt(now) is { } key; i++)
        {
            var log = _logs[key];
            while (log.Count > 0 && log.Oldest.Expires <= now) log = WithoutOldest(key, log);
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
        if (_logs.Find(key) is not { } log)
        {
            var missesNothing = after.Tag == 0 && ForgottenOf(slot) <= after.Number && after.Number <= _published;
            return new EventPage { Next = missesNothing || after == EventPosition.Oldest ? EndOf(key).ToMark() : null };
        }

        if (after == EventPosition.Oldest) after = log.Floor;
        if (!Continues(key, log, after)) return new EventPage();
        var (page, bytes) = (new EventPage { Next = after.ToMark() }, 0);
        foreach (var next in poll.IsCheck || after == log.End ? [] : _events.From(key, after.Number + 1))
        {
            page.Events.Add(next.ToStored());
            page.Next = page.Events[^1].Mark;
            if ((bytes += next.Bytes) >= PageBytes) break;
        }

        page.Shapes.Add(Shapes().WithNamesakes(page.Events.Select(stored => stored.Event.Shape)).Select(shape => shape.Stored));
        return page;
    }

    /// <summary>Captures the logs. A snapshot has each in a record of its own.</summary>
    public IStateCapture Capture() => _events.Capture();

    public void WriteTo(SnapshotHeader header)
    {
        (header.EventsPublished, header.EventsForgotten) = (_published, _forgotten);
        header.ForgottenOfSlots = _forgottenOfSlots.ToRuns();
    }

    public void Summarize(Totals totals) => totals["event bytes"] = Bytes;

    public void Resume(Totals totals) => (Bytes, _firstExpiry) = (totals["event bytes"], 0);

    public void Restore(SnapshotHeader header)
    {
        (_published, _forgotten) = (header.EventsPublished, header.EventsForgotten);
        _forgottenOfSlots = SlotMap.Of(header.ForgottenOfSlots);
    }

    public void Restore(string key, StoredEvents stored)
    {
        // Only an invalid handoff has a log twice.
        Take(key, slot: 0);
        Set(key, stored.Events.Aggregate(
            EventLog.From(stored.Floor.ToPosition()) with { Slot = stored.HasSlot ? stored.Slot : null },
            (log, next) => log.Count == 0 || next.Mark.Number > log.End.Number ? With(key, log, KeptEvent.Of(next)) : log));
    }

    /// <summary>The keys of the actors that have a log, from one on, in order.</summary>
    public IEnumerable<string> KeysFrom(string first) => _logs.KeysIn(new KeyRange(first));

    public long BytesOf(string key) => _logs.Find(key)?.Bytes ?? 0;

    /// <summary>Removes the log of an actor that moves to another group, and returns it; null if it has none.</summary>
    public StoredEvents? Take(string key, int slot)
    {
        if (_logs.Find(key) is not { } log) return null;
        var stored = new StoredEvents { Floor = log.Floor.ToMark(), Slot = slot };
        while (log.Count > 0)
        {
            log = _events.RemoveOldest(key, log, out var kept);
            OnCounted(kept.Event.Shape, -1);
            stored.Events.Add(kept.ToStored());
        }

        Set(key, log);
        Remove(key, log);
        return stored;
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

    private static string OldestOf(string key, EventLog log) =>
        RowKey.Of(log.Oldest.Expires) + RowKey.Of(log.Oldest.Number) + key;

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

    /// <summary>Whether the log has the event that follows a position, or will have it next.</summary>
    private bool Continues(string key, EventLog log, EventPosition position)
    {
        if (position == log.Floor || position == log.End) return true;

        // The subscriber saw an actor without events. Nothing may have been dropped since, nor published before.
        if (position.Tag == 0)
            return log.Floor.Tag == 0 && log.Floor.Number <= position.Number && position.Number < log.Oldest.Number;
        return position.Number > log.Floor.Number && _events.From(key, position.Number).FirstOrDefault().Position == position;
    }

    /// <returns>The key of the log whose oldest event has expired first; null if none has.</returns>
    private string? FirstExpiredAt(long now)
    {
        if (_firstExpiry > now) return null;
        var first = _oldest.KeysIn(KeyRange.All).FirstOrDefault();
        _firstExpiry = first is null ? long.MaxValue : RowKey.NumberIn(first);
        return _firstExpiry <= now ? first![(2 * RowKey.NumberLength)..] : null;
    }

    private EventLog With(string key, EventLog log, KeptEvent next)
    {
        OnCounted(next.Event.Shape, 1);
        return _events.Add(key, log, next);
    }

    private EventLog WithoutOldest(string key, EventLog log)
    {
        log = _events.RemoveOldest(key, log, out var removed);
        OnCounted(removed.Event.Shape, -1);
        return log;
    }

    private void Set(string key, EventLog log)
    {
        var former = _logs.Find(ref key);
        Bytes += log.Bytes - (former?.Bytes ?? 0);
        if (former?.Oldest != log.Oldest)
        {
            if (former is { Count: > 0 } was) _oldest.Remove(OldestOf(key, was));
            if (log.Count > 0) _oldest.Set(OldestOf(key, log), true);
            if (log.Count > 0) _firstExpiry = Math.Min(_firstExpiry, log.Oldest.Expires);
        }

        _logs.Set(key, log);
        _events.Frame(key, log, isNew: former is null);
    }

    private void Remove(string key, EventLog log)
    {
        _logs.Remove(key);
        _events.Remove(key, log);
    }

    private long ForgottenOf(int? slot) => slot is { } known ? Math.Max(_forgotten, _forgottenOfSlots[known]) : _forgotten;

    private void Forget(string key, EventLog log)
    {
        if (log.Slot is { } slot) _forgottenOfSlots.Raise(new SlotRange(slot, slot + 1), log.End.Number);
        else _forgotten = Math.Max(_forgotten, log.End.Number);
        Remove(key, log);
    }
}
