using Raft.Actors.Tables;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Storage;

/// <summary>
/// The actors that have reminders with a date or messages to try again, ordered by the first date. Every node keeps it up to
/// date, so a new leader need not look at all actors.
/// </summary>
internal sealed class DueActors(StateTables tables)
{
    private const char OfReminders = '0';
    private const char OfInbox = '1';
    private const char OfUndated = '2';

    /// <summary>By date, kind of work and actor.</summary>
    private readonly StoredMap<bool> _actors = tables.Add(ActorTables.Due, RowFormats.None);

    /// <summary>An actor can appear twice: for its reminders, and for its inbox. Dates are Unix time in milliseconds.</summary>
    public IEnumerable<(long Due, string Key)> All =>
        In(new KeyRange(RowKey.Of(Undated.End))).Select(static one => (RowKey.NumberIn(one.Row), one.Key));

    /// <summary>Whether an actor has got another date since the leader last looked.</summary>
    public bool HasChanged { get; set; }

    /// <summary>The size of all reminders with a date.</summary>
    public long Bytes { get; set; }

    /// <summary>Returns the rows from one date or <see cref="Undated"/> value on, and before another.</summary>
    public static KeyRange Between(long first, long end) => new(RowKey.Of(first), RowKey.Of(end));

    /// <summary>Returns some rows, with the keys of their actors.</summary>
    public IEnumerable<(string Row, string Key)> In(KeyRange range) =>
        _actors.KeysIn(range).Select(static row => (row, row[(RowKey.NumberLength + 1)..]));

    public void Replace(string key, IReadOnlyList<Reminder>? before, IReadOnlyList<Reminder>? after)
    {
        if (ReferenceEquals(before, after)) return;
        Bytes += BytesOf(after) - BytesOf(before);
        Move(key, OfReminders, FirstOf(before, isUndated: false), FirstOf(after, isUndated: false));
        Move(key, OfUndated, FirstOf(before, isUndated: true), FirstOf(after, isUndated: true));
    }

    /// <summary>The next attempt in an actor's inbox has another date; null stands for none.</summary>
    public void ReplaceInbox(string key, long? before, long? after) => Move(key, OfInbox, before, after);

    private void Move(string key, char work, long? before, long? after)
    {
        HasChanged |= after is not null && work != OfUndated;
        if (before == after) return;
        if (before is { } former) _actors.Remove(RowKey.Of(former) + work + key);
        if (after is { } first) _actors.Set(RowKey.Of(first) + work + key, true);
    }

    private static long BytesOf(IReadOnlyList<Reminder>? reminders) =>
        reminders?.Sum(reminder => (long)(reminder.Dated?.CalculateSize() ?? 0)) ?? 0;

    private static long? FirstOf(IReadOnlyList<Reminder>? reminders, bool isUndated)
    {
        long? first = null;
        for (var i = 0; i < reminders?.Count; i++)
        {
            if (reminders[i].Dated is { Subscriber: "", Publisher: "", Due: var due } && Undated.Is(due) == isUndated)
                first = first < due ? first : due;
        }

        return first;
    }
}
