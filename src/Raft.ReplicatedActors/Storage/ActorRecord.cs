using System.IO.Hashing;
using Google.Protobuf;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Storage.Rows;

namespace Raft.ReplicatedActors.Storage;

/// <summary>An actor that nobody uses at the moment: its state as bytes, and its reminders.</summary>
/// <param name="State">The bytes of the state. They never change.</param>
/// <param name="Reminders">The reminders; null for none, which most actors have.</param>
internal readonly record struct ActorRecord(ReadOnlyMemory<byte> State, IReadOnlyList<Reminder>? Reminders)
{
    /// <summary>Counts the decisions that have changed the actor; 0 if none has since the version upgrade.</summary>
    public long Revision { get; init; }

    /// <summary>The id of the state's shape; 0 if it was written without one.</summary>
    public ulong Shape { get; init; }

    /// <summary>Its <see cref="IndexEntries"/>, which never change; null for none.</summary>
    public string[]? Indexed { get; init; }

    /// <summary>Its stored collections; null for none.</summary>
    public ActorRows? Rows { get; init; }

    /// <summary>The size of the state with the rows of its collections.</summary>
    public long StateBytes => State.Length + (Rows?.Bytes ?? 0);

    /// <summary>Differs between states that may have other index entries.</summary>
    public ulong StateHash => XxHash3.HashToUInt64(State.Span, (long)Shape);

    /// <summary>The reminders of an actor of revision 0, as the log has them. None of those has a date.</summary>
    public IEnumerable<KeptReminder> KeptReminders => (Reminders ?? [])
        .Select(one => new KeptReminder { Name = one.Name, Effect = ActorKey.Bytes(one.Effect), Due = one.StoredDue });

    /// <summary>About what it takes without the rows of its collections.</summary>
    public long Bytes => State.Length + (Reminders?.Sum(one => one.Name.Length + (one.Dated?.CalculateSize() ?? 0L)) ?? 0)
        + IndexEntries.MemoryOf(Indexed);

    public static ActorRecord Of(StoredActor actor)
    {
        Reminder[]? reminders = actor.Reminders.Count == 0
            ? null
            : [.. actor.Reminders.Select(Reminder.Of)];
        return new ActorRecord(actor.State.Memory, reminders)
        {
            Revision = actor.Revision,
            Shape = actor.Shape,
            Indexed = IndexEntries.From(actor.IndexEntries),
            Rows = actor.Collections.Count == 0 ? null : new ActorRows(actor.Collections),
        };
    }

    public StoredActor ToStored(string key)
    {
        var actor = new StoredActor { Key = key, State = UnsafeByteOperations.UnsafeWrap(State), Revision = Revision };
        actor.Shape = Shape;
        if (Indexed is not null) actor.IndexEntries.Add(Indexed);
        if (Rows is not null) actor.Collections.Add(Rows.Collections);
        foreach (var one in Reminders ?? [])
            actor.Reminders.Add(new StoredReminder
            {
                Name = one.Name,
                Effect = ActorKey.Bytes(one.Effect),
                Due = one.StoredDue,
                Dated = one.Dated,
                Shape = one.Dated is null ? one.Shape : 0,
            });
        return actor;
    }

    /// <summary>Returns a hash of the state and of which reminders there are.</summary>
    public ulong Hash() => (Reminders ?? []).Aggregate(
        XxHash3.HashToUInt64(State.Span), (sum, one) => sum + XxHash3.HashToUInt64(one.Effect.ToByteArray()));

    /// <summary>Returns the effect of a reminder; null if there is none.</summary>
    public Guid? EffectOf(string reminder)
    {
        foreach (var one in Reminders ?? [])
        {
            if (one.Name == reminder) return one.Effect;
        }

        return null;
    }

    /// <summary>Returns the actor with a reminder, which replaces the one with the same name.</summary>
    public ActorRecord With(Reminder reminder) => this with { Reminders = [.. Others(reminder.Name), reminder] };

    /// <summary>Returns the actor without a reminder.</summary>
    public ActorRecord Without(string reminder)
    {
        Reminder[] others = [.. Others(reminder)];
        return this with { Reminders = others.Length == 0 ? null : others };
    }

    private IEnumerable<Reminder> Others(string reminder) => (Reminders ?? []).Where(one => one.Name != reminder);
}

/// <summary>A reminder that an actor has set.</summary>
/// <param name="Name">The reminder's name.</param>
/// <param name="Effect">The effect that will bring its command.</param>
/// <param name="Due">The log time at which it comes; null if an older program wrote the snapshot.</param>
internal readonly record struct Reminder(string Name, Guid Effect, TimeSpan? Due)
{
    /// <summary>The date and the command of a reminder that no effect brings; otherwise null. It never changes.</summary>
    public DatedReminder? Dated { get; init; }

    /// <summary>The id of its command's shape; 0 if it was written without one.</summary>
    public ulong Shape
    {
        get => Dated?.Shape ?? field;
        init;
    }

    /// <summary>The due time as it is stored: in milliseconds, 0 if it is not known.</summary>
    public long StoredDue => (long)(Due?.TotalMilliseconds ?? 0);

    public static Reminder Of(StoredReminder stored) =>
        Of(stored.Name, stored.Effect, stored.Due) with { Dated = stored.Dated, Shape = stored.Shape };

    public static Reminder Of(string name, ByteString effect, long due) =>
        new(name, ReceivedMessages.IdOf(effect), due == 0 ? null : TimeSpan.FromMilliseconds(due));

    /// <returns>Null for none.</returns>
    public static IReadOnlyList<Reminder>? AllOf(IReadOnlyList<KeptReminder> kept) =>
        kept.Count == 0 ? null : [.. kept.Select(one => Of(one.Name, one.Effect, one.Due))];
}
