using Google.Protobuf;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Storage;

/// <summary>
/// Applies the steps of moves, on every node. One entry of the source turns the actors of some slots into handoff data, and one
/// of the target turns that into actors again; so no group ever has an actor that it does not own.
/// </summary>
/// <param name="store">The group's state.</param>
internal sealed class MoveApplier(ActorStore store)
{
    /// <summary>Learns of slots that have left.</summary>
    public Action<SlotRange> OnLeft { get; init; } = _ => { };

    public Action OnArrived { get; init; } = () => { };

    public Action OnFinished { get; init; } = () => { };

    /// <summary>Takes the actors of some slots out of the group.</summary>
    public void Detach(CommandContext context, DetachedSlots detached)
    {
        var slots = SlotRange.Of(detached.Move.Slots);
        var shared = new SnapshotHeader { Version = store.Version, IsUpgraded = store.IsUpgraded, Date = store.Date };
        var data = new HandoffData { Shared = shared, Time = (long)context.Time.TotalMilliseconds };
        shared.Received.Add(store.Received.State());
        shared.Shapes.Add(store.Shapes.Stored);
        shared.Attempts.Add(store.Attempts.All.Where(attempt => attempt.HasEnded));
        var keys = detached.Keys.ToHashSet(StringComparer.Ordinal);
        store.Calls.Export(shared, keys);
        store.Calls.Open.Export(shared, slots);
        if (store.Format >= Formats.Inboxes) data.Lanes.Add(LanesOf(context, keys));
        store.Events.Export(shared, slots);
        store.Feeds.WriteTo(shared);
        store.Actors.Indexes.WriteTo(shared);
        foreach (var (key, slot) in detached.Keys.Zip(detached.Slots))
        {
            if (store.Events.Take(key, slot) is { } events) data.Actors.Add(new StoredActor { Key = key, Events = events });
            if (store.Inboxes.Take(key) is { } inbox) data.Actors.Add(new StoredActor { Key = key, Inbox = inbox });
            data.Actors.Add(store.Records.Take(key));
            if (store.Actors.Find(key) is not { } record) continue;
            data.Actors.Add(record.ToStored(key));
            data.Actors.Add(store.Rows.Take(record.Rows).Select(row => new StoredActor { Row = row }));
            store.Actors.Remove(ActorKey.Parse(key).Kind, key);
        }

        store.Slots.OnDetached(detached.Move, data.ToByteString(), context.Time);
        OnLeft(slots);
    }

    /// <summary>Applies a part of a handoff, or the end of a move.</summary>
    public Outcome Apply(CommandContext context, MoveStep step)
    {
        if (step.Finish is { } finished)
        {
            store.Slots.OnFinished(finished);
            OnFinished();
            return Outcomes.Done(store.OwnSlots.ToByteArray());
        }

        return step.Part is { } part && Receive(context, part) is { } received
            ? Outcomes.Done(new HandoffReceipt { Received = received }.ToByteArray())
            : Outcomes.Refused("The command is not a valid step of a move.");
    }

    /// <summary>Undelivered messages stay in this outbox, and their senders' next ones must not overtake them.</summary>
    private IEnumerable<LaneEnd> LanesOf(CommandContext context, HashSet<string> senders) =>
        Lanes.EndsIn(context.Outbox?.All ?? [], store.Slots.Group!.Value, senders);

    private static HandoffData? Assemble(IReadOnlyList<HandoffPart> parts) =>
        Entries.ParseHandoff(Entries.Join([.. parts.Select(part => part.Bytes)])) is { Shared: not null } data
        && data.Actors.All(IsValid) && data.Lanes.All(lane => lane.Receiver.Contains('/', StringComparison.Ordinal))
            ? data
            : null;

    private static bool IsValid(StoredActor actor) =>
        (actor.Row is { } row ? row.Key.Length > CollectionHandle.IdLength : actor.Key.Contains('/', StringComparison.Ordinal))
        && actor.Change == 0 && actor.IndexEntries.All(entry => entry.Length >= IndexEntries.IdLength)
        && actor.Collections.All(collection => collection.Id.Length == CollectionHandle.IdLength)
        && (actor.Events is not { } log || (log.Floor is not null && log.Events.All(one => one is { Mark: { }, Event: { } })));

    /// <returns>The bytes of the handoff data that the group has; null if the part or the handoff data is invalid.</returns>
    private int? Receive(CommandContext context, HandoffPart part)
    {
        var slots = SlotRange.Of(part.Slots);
        if (slots.Count == 0 || slots.End > SlotRange.All(store.Groups).End || store.Slots.Group < store.Groups) return null;
        if (store.Slots.HasArrived(slots.First)) return part.Length;

        var parts = store.Slots.Stage(part);
        var received = parts is [.., var last] ? last.Offset + last.Bytes.Length : 0;
        if (received < part.Length) return received;

        store.Slots.Unstage(slots);
        if (Assemble(parts) is not { } data) return null;
        Install(context, slots, data);
        return part.Length;
    }

    /// <summary>Each group has a log time of its own, so times are carried over as the time that is left.</summary>
    private void Install(CommandContext context, SlotRange slots, HandoffData data)
    {
        var (shared, later) = (data.Shared, (long)context.Time.TotalMilliseconds - data.Time);
        store.Slots.OnArrived(slots);
        if (shared.Version > store.Version) store.Begin(store.Groups, shared.Version);
        if (shared.Date > store.Date) store.OnDecidedAt(shared.Date);
        store.IsUpgraded |= shared.IsUpgraded;
        store.Received.Import(shared.Received);
        store.Attempts.Import(shared.Attempts);
        store.Calls.Import(shared, context.Time);
        store.Events.Import(shared);
        store.Actors.Indexes.Import(shared);
        foreach (var feed in shared.Feeds.Where(feed => feed.IsOn)) store.Feeds.Start(feed.Kind);
        foreach (var shape in shared.Shapes) store.Shapes.Record(shape);
        foreach (var actor in data.Actors)
        {
            foreach (var reminder in actor.Reminders.Where(reminder => reminder.Due > 0))
                reminder.Due = Math.Max(1, reminder.Due + later);
            foreach (var stored in actor.Events?.Events ?? []) stored.Expires += later;
            if (actor.Record?.Head is { AnswerUntil: > 0 and < long.MaxValue } head) head.AnswerUntil += later;
            store.Restore(actor);
        }

        store.Inboxes.RetryWaiting();
        foreach (var lane in data.Lanes) context.Emit(Lanes.BarrierFor(lane));
        OnArrived();
    }
}
