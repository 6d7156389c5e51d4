namespace Raft.ReplicatedActors.Machine;

/// <summary>
/// The actors that have reminders with a date or messages to try again, ordered by the first date. Every node keeps it up to
/// date, so a new leader need not look at all actors.
/// </summary>
internal sealed class DueActors
{
    private readonly SortedSet<DueActor> _actors = new(Comparer<DueActor>.Create(static (a, b) =>
        (a.Due, a.IsInbox).CompareTo((b.Due, b.IsInbox)) is var order and not 0 ? order : string.CompareOrdinal(a.Key, b.Key)));

    /// <summary>An actor can appear twice: for its reminders, and for its inbox.</summary>
    public IEnumerable<DueActor> All => _actors;

    /// <summary>Whether an actor has got another date since the leader last looked.</summary>
    public bool HasChanged { get; set; }

    /// <summary>The size of all reminders with a date.</summary>
    public long Bytes { get; private set; }

    public void Replace(string key, IReadOnlyList<Reminder>? before, IReadOnlyList<Reminder>? after)
    {
        if (ReferenceEquals(before, after)) return;
        Bytes += BytesOf(after) - BytesOf(before);
        if (FirstOf(before) is { } former) _actors.Remove(new(former, key, IsInbox: false));
        if (FirstOf(after) is { } first) HasChanged |= _actors.Add(new(first, key, IsInbox: false));
    }

    /// <summary>The next attempt in an actor's inbox has another date; null stands for none.</summary>
    public void ReplaceInbox(string key, long? before, long? after)
    {
        if (before is { } former) _actors.Remove(new(former, key, IsInbox: true));
        if (after is { } first) HasChanged |= _actors.Add(new(first, key, IsInbox: true));
    }

    public void Clear()
    {
        _actors.Clear();
        Bytes = 0;
    }

    private static long BytesOf(IReadOnlyList<Reminder>? reminders) =>
        reminders?.Sum(reminder => (long)(reminder.Dated?.CalculateSize() ?? 0)) ?? 0;

    private static long? FirstOf(IReadOnlyList<Reminder>? reminders) =>
        reminders?.Min(reminder => reminder.Dated is { Subscriber: "", Publisher: "" } dated ? dated.Due : (long?)null);
}

/// <summary>An actor that has work at a date.</summary>
/// <param name="Due">The date, as Unix time in milliseconds.</param>
/// <param name="Key">The actor's key.</param>
/// <param name="IsInbox">Whether the work is a message in its inbox; otherwise it is a reminder.</param>
internal readonly record struct DueActor(long Due, string Key, bool IsInbox);
