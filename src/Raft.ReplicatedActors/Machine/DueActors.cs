namespace Raft.ReplicatedActors.Machine;

/// <summary>
/// The actors that have reminders with a date, ordered by the first of those. Every node keeps it up to date, so a new leader
/// need not look at all actors.
/// </summary>
internal sealed class DueActors
{
    private readonly SortedSet<(long Due, string Key)> _actors = new(Comparer<(long Due, string Key)>.Create(
        static (a, b) => a.Due != b.Due ? a.Due.CompareTo(b.Due) : string.CompareOrdinal(a.Key, b.Key)));

    /// <summary>The dates are Unix times in milliseconds.</summary>
    public IEnumerable<(long Due, string Key)> All => _actors;

    /// <summary>Whether an actor has got another date since the leader last looked.</summary>
    public bool HasChanged { get; set; }

    /// <summary>The size of all reminders with a date.</summary>
    public long Bytes { get; private set; }

    public void Replace(string key, IReadOnlyList<Reminder>? before, IReadOnlyList<Reminder>? after)
    {
        if (ReferenceEquals(before, after)) return;
        Bytes += BytesOf(after) - BytesOf(before);
        if (FirstOf(before) is { } former) _actors.Remove((former, key));
        if (FirstOf(after) is { } first) HasChanged |= _actors.Add((first, key));
    }

    public void Clear()
    {
        _actors.Clear();
        Bytes = 0;
    }

    private static long BytesOf(IReadOnlyList<Reminder>? reminders) =>
        reminders?.Sum(reminder => (long)(reminder.Dated?.CalculateSize() ?? 0)) ?? 0;

    private static long? FirstOf(IReadOnlyList<Reminder>? reminders) => reminders?.Min(reminder => reminder.Dated?.Due);
}
