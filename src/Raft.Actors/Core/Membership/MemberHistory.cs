using Raft.Actors.Protocol;

namespace Raft.Actors.Membership;

/// <summary>
/// Who the members are as of each entry of the log: those with which the log starts, and each later entry that changes them or
/// readmits one. The newest entry counts, committed or not (Raft §6). Pure.
/// </summary>
/// <param name="start">The members as of the start of the log.</param>
/// <param name="decode">Reads the members from an entry that changes them; null if it names none.</param>
internal sealed class MemberHistory(ClusterConfiguration start, Func<ReadOnlyMemory<byte>, ClusterConfiguration?> decode)
{
    private readonly List<(LogIndex Index, ClusterConfiguration Members)> _changes = [];

    /// <summary>The members as of the start of the log.</summary>
    public ClusterConfiguration Start { get; private set; } = start;

    /// <summary>The members according to the newest entry.</summary>
    public ClusterConfiguration Current { get; private set; } = start;

    /// <summary>The members before the newest change; the current ones if there was none.</summary>
    public ClusterConfiguration Previous => _changes.Count > 1 ? _changes[^2].Members : Start;

    /// <summary>Index of the newest entry that changed the members; 0 if the log has none.</summary>
    public LogIndex ChangedAt => _changes.Count == 0 ? LogIndex.Zero : _changes[^1].Index;

    /// <summary>Starts over with the members as of the start of another log.</summary>
    public void Restart(ClusterConfiguration members)
    {
        _changes.Clear();
        Start = Current = members;
    }

    /// <summary>Records the changes among entries appended to the log.</summary>
    /// <returns>Whether there is one.</returns>
    public bool Append(IReadOnlyList<LogEntry> entries)
    {
        var before = Current;
        for (var i = 0; i < entries.Count; i++)
        {
            if (After(entries[i]) is not { } changed) continue;
            _changes.Add((entries[i].Index, changed));
            Current = changed;
        }

        return Current != before;
    }

    /// <summary>Removes the changes among entries truncated from the log.</summary>
    public void TruncateFrom(LogIndex from)
    {
        _changes.RemoveAll(change => change.Index >= from);
        Current = _changes.Count == 0 ? Start : _changes[^1].Members;
    }

    /// <summary>The log starts after this entry from now on.</summary>
    public void Compact(LogIndex start)
    {
        Start = AsOf(start);
        _changes.RemoveAll(change => change.Index <= start);
    }

    /// <summary>The members according to the log up to an entry.</summary>
    public ClusterConfiguration AsOf(LogIndex index)
    {
        var members = Start;
        foreach (var (at, changed) in _changes)
        {
            if (at <= index) members = changed;
        }

        return members;
    }

    private ClusterConfiguration? After(LogEntry entry) => entry.Kind switch
    {
        EntryKind.Configuration => decode(entry.Command),
        EntryKind.Readmission when Incarnation.Decode(entry.Command.Span) is { } member => Current.With(member),
        _ => null,
    };
}
