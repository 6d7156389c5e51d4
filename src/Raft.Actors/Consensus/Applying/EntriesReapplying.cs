using Raft.Actors.Protocol;
using Raft.Actors.Storage;

namespace Raft.Actors.Applying;

/// <summary>
/// Passes committed entries from the journal to the state machine after a restart, if there are more than fit into the log's
/// memory. It is a few reads ahead of the state machine, so that no more than these are in memory.
/// </summary>
/// <param name="from">The first entry.</param>
/// <param name="to">The last one.</param>
/// <param name="before">The journal must keep its events after this one until all entries are applied.</param>
/// <param name="termAt">The term of each of the entries.</param>
/// <param name="journal">The node's journal.</param>
/// <param name="apply">Makes the state machine apply entries.</param>
internal sealed class EntriesReapplying(
    LogIndex from,
    LogIndex to,
    long before,
    Func<LogIndex, Term?> termAt,
    DurableJournal journal,
    Action<IReadOnlyList<LogEntry>> apply)
{
    private const int MaxReadsAhead = 2;

    private readonly Queue<LogIndex> _ahead = new();
    private LogIndex _next = from;
    private bool _isReading;

    /// <summary>The journal must keep its events after this one.</summary>
    public long Before => before;

    /// <summary>Whether the state machine gets these entries now.</summary>
    public bool HasBegun { get; private set; }

    /// <summary>The state machine has everything before the first entry.</summary>
    public void Begin()
    {
        HasBegun = true;
        Continue();
    }

    /// <summary>The state machine has applied everything up to <paramref name="last"/>.</summary>
    /// <returns>Whether these were all entries.</returns>
    public bool OnApplied(LogIndex last)
    {
        while (_ahead.TryPeek(out var read) && read <= last) _ahead.Dequeue();
        if (HasBegun) Continue();
        return last >= to;
    }

    private void Continue()
    {
        if (_isReading || _ahead.Count == MaxReadsAhead || _next > to) return;
        _isReading = true;
        journal.ReadEntries(_next, termAt, entries =>
        {
            _isReading = false;
            _next = entries[^1].Index.Next();
            _ahead.Enqueue(entries[^1].Index);
            apply(entries);
            Continue();
        });
    }
}
