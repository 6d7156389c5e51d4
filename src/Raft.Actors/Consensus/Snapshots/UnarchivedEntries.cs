using Raft.Actors.Configuration;
using Raft.Actors.Protocol;

namespace Raft.Actors.Snapshots;

/// <summary>
/// The newest committed entries that the archive lacks, as far as the process has memory for them. Each replica keeps them,
/// because a snapshot may drop them from its log just before it is elected.
/// </summary>
internal sealed class UnarchivedEntries(UnarchivedBudget budget)
{
    /// <summary>What an entry takes in memory beyond its encoded size.</summary>
    private const int Overhead = 128;

    private readonly Queue<(LogPoint Previous, IReadOnlyList<LogEntry> Entries, long Bytes)> _runs = new();

    public void Add(LogPoint previous, IReadOnlyList<LogEntry> entries)
    {
        var bytes = 0L;
        for (var i = 0; i < entries.Count; i++) bytes += entries[i].EncodedBytes + Overhead;
        _runs.Enqueue((previous, entries, bytes));
        budget.Add(bytes);
        while (budget.IsExceeded && _runs.Count > 0) RemoveFirst();
    }

    public void RemoveTo(LogIndex last)
    {
        while (_runs.TryPeek(out var run) && run.Entries[^1].Index <= last) RemoveFirst();
    }

    public bool HasAllAfter(LogIndex index) => _runs.TryPeek(out var run) && run.Previous.Index <= index;

    /// <summary>Returns an entry and up to a number of those that follow it; null if the next one is not here.</summary>
    public CommittedEntries? After(LogIndex after, int count)
    {
        var (previous, found) = (default(LogPoint?), new List<LogEntry>());
        foreach (var (before, entries, _) in _runs)
        {
            var skipped = after + found.Count - before.Index;
            if (skipped >= entries.Count) continue;
            if (skipped < 0) break;
            previous ??= skipped == 0 ? before : entries[(int)skipped - 1].Point;
            for (var i = (int)skipped; i < entries.Count && found.Count < count; i++) found.Add(entries[i]);
            if (found.Count == count) break;
        }

        return previous is null ? null : new CommittedEntries(previous, found);
    }

    private void RemoveFirst() => budget.Add(-_runs.Dequeue().Bytes);
}
