using Raft.Actors.Tables;

namespace Raft.ReplicatedActors.Storage;

/// <summary>Counts the paused workflows of a group by their reminders, so that nobody has to read their states.</summary>
internal sealed class PausedWorkflows
{
    private const string Total = "paused of ";

    private readonly Dictionary<string, long> _counts = new(StringComparer.Ordinal);

    /// <summary>Learns each new number of a kind.</summary>
    private Action<string, long>? _watcher;

    public long CountOf(string kind) => _counts.GetValueOrDefault(kind);

    /// <summary>Tells a watcher the numbers now, and then each change. The former watcher is told that there are none.</summary>
    public void ReportTo(Action<string, long>? watcher)
    {
        foreach (var (kind, count) in _counts)
        {
            _watcher?.Invoke(kind, 0);
            watcher?.Invoke(kind, count);
        }

        _watcher = watcher;
    }

    public void Replace(string kind, IReadOnlyList<Reminder>? before, IReadOnlyList<Reminder>? after)
    {
        if (!ReferenceEquals(before, after) && CountIn(after) - CountIn(before) is var change and not 0)
            Set(kind, CountOf(kind) + change);
    }

    public void Summarize(Totals totals)
    {
        foreach (var (kind, count) in _counts) totals[Total + kind] = count;
    }

    public void Resume(Totals totals)
    {
        foreach (var kind in _counts.Keys.ToArray()) Set(kind, 0);
        foreach (var (kind, count) in totals.Under(Total)) Set(kind, count);
    }

    private static int CountIn(IReadOnlyList<Reminder>? reminders)
    {
        for (var i = 0; i < reminders?.Count; i++)
        {
            if (reminders[i].Dated is { Subscriber: "", Publisher: "", Due: var due } && Undated.IsOfPause(due)) return 1;
        }

        return 0;
    }

    private void Set(string kind, long count)
    {
        if (count == 0) _counts.Remove(kind);
        else _counts[kind] = count;
        _watcher?.Invoke(kind, count);
    }
}
