using Raft.Actors.Protocol;

namespace Raft.Actors.Log;

/// <summary>
/// The replicated log of one node (Raft §5.3): the entries that no snapshot has replaced (§7). The newest ones are in memory; of
/// older ones only the terms are, and the journal has the rest. Pure: it neither writes nor sends. Indexes are contiguous and
/// terms never decrease. An operation that would break this throws, because the caller has a defect.
/// </summary>
internal sealed class RaftLog
{
    private readonly List<LogEntry> _entries = [];

    /// <summary>The terms of the entries that are not in memory, each with the first index of it.</summary>
    private readonly List<(LogIndex First, Term Term)> _olderTerms = [];

    /// <summary>Their hashes, in a signed log: what is read back from the journal must have them.</summary>
    private readonly List<Digest> _olderHashes = [];

    /// <summary>The newest entries as they were appended, with their encoded form; null if they have changed since.</summary>
    private EntryBatch? _newest;

    /// <summary>The last entry that a snapshot has replaced.</summary>
    public LogPoint Start { get; private set; } = LogPoint.Zero;

    /// <summary>The entry after which all entries are in memory: <see cref="Start"/> or a later one.</summary>
    public LogPoint InMemoryAfter { get; private set; } = LogPoint.Zero;

    /// <summary>Encoded size of the entries in memory, in bytes.</summary>
    public long BytesInMemory { get; private set; }

    /// <summary>Index of the first entry that the log has, or of its next entry if it is empty.</summary>
    public LogIndex FirstIndex => Start.Index.Next();

    /// <summary>Index of the last entry; 0 if the log never had one.</summary>
    public LogIndex LastIndex => InMemoryAfter.Index + _entries.Count;

    /// <summary>Term of the last entry; 0 if the log never had one.</summary>
    public Term LastTerm => _entries.Count == 0 ? InMemoryAfter.Term : _entries[^1].Term;

    /// <summary>Log time of the last entry; 0 if the log never had one.</summary>
    public TimeSpan LastTime => _entries.Count == 0 ? InMemoryAfter.Time : _entries[^1].Time;

    /// <summary>The time with a leader since then, as far as this node knows.</summary>
    public IdleTime Idle { get; } = new();

    /// <summary>The entry at <paramref name="index"/>.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The log has no such entry in memory.</exception>
    public LogEntry this[LogIndex index] => _entries[Position(index)];

    /// <summary>The term at <paramref name="index"/>; null after the last entry and before <see cref="Start"/>.</summary>
    public Term? TermAt(LogIndex index) =>
        index == Start.Index ? Start.Term
        : index < Start.Index || index > LastIndex ? null
        : index <= InMemoryAfter.Index ? _olderTerms[_olderTerms.FindLastIndex(older => older.First <= index)].Term
        : _entries[Position(index)].Term;

    /// <summary>
    /// The terms of the committed entries that are not in memory, as a function of their index that no change of the log affects;
    /// null for every other index.
    /// </summary>
    public Func<LogIndex, Term?> OlderTerms()
    {
        var (terms, last) = (_olderTerms.ToArray(), InMemoryAfter.Index);
        return index => index > last ? null : Array.FindLast(terms, older => older.First <= index).Term;
    }

    /// <summary>Index, term and time of the entry at <paramref name="index"/>, which may be <see cref="Start"/>.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The log has no such entry.</exception>
    public LogPoint PointAt(LogIndex index) =>
        index == Start.Index ? Start
        : index == InMemoryAfter.Index ? InMemoryAfter
        : this[index].Point;

    /// <summary>The last entry; <see cref="LogPoint.Zero"/> if the log never had one.</summary>
    public LogPoint Last => PointAt(LastIndex);

    /// <summary>The hash of the entry at <paramref name="index"/>; null if the signed log does not have it.</summary>
    public Digest? HashAt(LogIndex index) =>
        index < Start.Index || index > LastIndex ? null
        : index == Start.Index || index >= InMemoryAfter.Index ? PointAt(index).Hash
        : _olderHashes[(int)(index - FirstIndex)];

    /// <summary>The same as <see cref="OlderTerms"/>, for the hashes of a signed log.</summary>
    public Func<LogIndex, Digest?> OlderHashes()
    {
        var (hashes, first) = (_olderHashes.ToArray(), FirstIndex);
        return index => hashes[index - first];
    }

    /// <summary>Whether the log has an entry with this index and term.</summary>
    public bool Contains(LogIndex index, Term term) => TermAt(index) == term;

    /// <summary>
    /// Whether entries after this one may be appended (the consistency check, §5.3). Entries that a snapshot replaced are
    /// committed, so every leader has the same ones.
    /// </summary>
    public bool Fits(LogIndex previousIndex, Term previousTerm) =>
        previousIndex < Start.Index || Contains(previousIndex, previousTerm);

    /// <summary>
    /// Whether a log that ends with the given entry is at least as up to date as this one: the later last term wins; with equal
    /// terms the longer log wins (§5.4.1).
    /// </summary>
    public bool IsNoNewerThan(LogIndex lastIndex, Term lastTerm) =>
        lastTerm > LastTerm || (lastTerm == LastTerm && lastIndex >= LastIndex);

    /// <summary>Adds entries at the end.</summary>
    /// <exception cref="InvalidOperationException">The entries do not follow the last one; the message contains both.</exception>
    public void Append(IReadOnlyList<LogEntry> entries)
    {
        foreach (var entry in entries)
        {
            if (entry.Index != LastIndex.Next() || entry.Term < LastTerm)
                throw new InvalidOperationException(
                    $"Entry {entry.Index} of term {entry.Term} does not follow entry {LastIndex} of term {LastTerm}.");
            _entries.Add(entry);
            BytesInMemory += entry.EncodedBytes;
        }

        if (entries.Count == 0) return;
        _newest = entries as EntryBatch;
        Idle.Reset();
    }

    /// <summary>Removes the entry at <paramref name="from"/> and all after it.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The log has no such entry.</exception>
    public void TruncateFrom(LogIndex from)
    {
        var position = Position(from);
        for (var i = position; i < _entries.Count; i++) BytesInMemory -= _entries[i].EncodedBytes;
        _entries.RemoveRange(position, _entries.Count - position);
        _newest = null;
        Idle.Reset();
    }

    /// <summary>Drops the entries up to this one, which a snapshot replaces (§7).</summary>
    /// <exception cref="ArgumentOutOfRangeException">The log has no such entry.</exception>
    public void Compact(LogPoint last)
    {
        if (last.Index > InMemoryAfter.Index) Forget(last.Index);
        _olderTerms.RemoveRange(0, Math.Max(0, _olderTerms.FindLastIndex(older => older.First <= last.Index.Next())));
        if (last.Index >= InMemoryAfter.Index) _olderTerms.Clear();
        if (_olderHashes.Count > 0) _olderHashes.RemoveRange(0, (int)(last.Index - Start.Index));
        Start = last;
    }

    /// <summary>
    /// Removes the oldest entries from memory, down to <paramref name="maxBytes"/>, if a quarter more are there: a removal moves
    /// all entries that stay. The log keeps them.
    /// </summary>
    /// <param name="maxBytes">Encoded size of the entries to keep in memory.</param>
    /// <param name="last">The last entry that may be removed; it is on disk.</param>
    /// <param name="removed">Learns of each such entry.</param>
    public void Forget(long maxBytes, LogIndex last, Action<LogEntry>? removed = null)
    {
        if (BytesInMemory <= maxBytes + (maxBytes / 4)) return;
        var (bytes, index) = (BytesInMemory, InMemoryAfter.Index);
        while (bytes > maxBytes && index < LogIndex.Min(last, LastIndex))
        {
            index = index.Next();
            bytes -= this[index].EncodedBytes;
            removed?.Invoke(this[index]);
        }

        if (index > InMemoryAfter.Index) Forget(index);
    }

    private void Forget(LogIndex last)
    {
        var point = PointAt(last);
        var count = (int)(last - InMemoryAfter.Index);
        for (var i = 0; i < count; i++)
        {
            var entry = _entries[i];
            BytesInMemory -= entry.EncodedBytes;
            if (entry.Link is { } link) _olderHashes.Add(link.Hash);
            if (_olderTerms.Count == 0 || _olderTerms[^1].Term != entry.Term) _olderTerms.Add((entry.Index, entry.Term));
        }

        _entries.RemoveRange(0, count);
        _newest = null;
        InMemoryAfter = point;
    }

    /// <summary>Drops all entries, because a snapshot replaces the whole log (§7).</summary>
    /// <param name="start">The last entry that the snapshot replaces.</param>
    public void Restart(LogPoint start)
    {
        _entries.Clear();
        _olderTerms.Clear();
        _olderHashes.Clear();
        _newest = null;
        BytesInMemory = 0;
        Start = InMemoryAfter = start;
        Idle.Reset();
    }

    /// <summary>
    /// The index after which the longest tail in memory starts that ends at <paramref name="last"/> and is within both limits.
    /// </summary>
    /// <param name="last">Last entry of the tail: an entry of the log, or <see cref="Start"/>.</param>
    /// <param name="maxEntries">Maximum number of entries.</param>
    /// <param name="maxBytes">Maximum of their encoded size in bytes.</param>
    public LogIndex BeforeTail(LogIndex last, int maxEntries, long maxBytes)
    {
        var before = last;
        var bytes = 0L;
        while (before > InMemoryAfter.Index && last - before < maxEntries)
        {
            bytes += this[before].EncodedBytes;
            if (bytes > maxBytes) break;
            before = before.Previous();
        }

        return before;
    }

    /// <summary>
    /// Entries from <paramref name="from"/> on, as many as both limits allow, but at least one if there is one.
    /// </summary>
    /// <param name="from">The first index; after <see cref="InMemoryAfter"/>.</param>
    /// <param name="maxEntries">Maximum number of entries.</param>
    /// <param name="maxBytes">Maximum of their encoded size in bytes.</param>
    public IReadOnlyList<LogEntry> Slice(LogIndex from, int maxEntries, int maxBytes)
    {
        if (from > LastIndex) return [];
        if (_newest is { } newest && newest[0].Index == from && newest.Count <= maxEntries && newest.EncodedBytes <= maxBytes)
            return newest;
        var start = Position(from);
        var bytes = 0L;
        var count = 0;
        while (count < maxEntries && start + count < _entries.Count)
        {
            bytes += _entries[start + count].EncodedBytes;
            if (count > 0 && bytes > maxBytes) break;
            count++;
        }

        return _entries.GetRange(start, count);
    }

    /// <summary>
    /// Entries from <paramref name="from"/> to <paramref name="to"/>, both included; empty if <paramref name="to"/> is lower.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The log does not have all of them.</exception>
    public IReadOnlyList<LogEntry> Range(LogIndex from, LogIndex to) =>
        from > to ? [] : _entries.GetRange(Position(from), Position(to) - Position(from) + 1);

    /// <summary>
    /// Compares a leader's entries with this log (§5.3). Entries that the log or its snapshot already has are skipped, and only a
    /// conflicting entry truncates: a delayed message must not remove entries that it does not contradict.
    /// </summary>
    public LogDifference Compare(IReadOnlyList<LogEntry> entries)
    {
        for (var i = 0; i < entries.Count; i++)
        {
            var term = TermAt(entries[i].Index);
            if (term == entries[i].Term || entries[i].Index < Start.Index) continue;
            return new LogDifference(term is null ? null : entries[i].Index, i == 0 ? entries : [.. entries.Skip(i)]);
        }

        return LogDifference.None;
    }

    /// <summary>
    /// Where a leader should continue its search for the last common entry after <paramref name="rejected"/> did not match: one
    /// step per term instead of one per entry (end of §5.3).
    /// </summary>
    public LogConflict ConflictAt(LogIndex rejected) =>
        TermAt(rejected) is { } term && rejected > LogIndex.Zero
            ? new LogConflict(term, LogIndex.Min(FirstIndexOf(term), rejected))
            : new LogConflict(null, LastIndex.Next());

    /// <summary>Last index of <paramref name="term"/>; null if the log has no entry of that term.</summary>
    public LogIndex? LastIndexOf(Term term)
    {
        var next = FirstIndexOf(term.Next());
        return Contains(next.Previous(), term) && next > new LogIndex(1) ? next.Previous() : null;
    }

    /// <summary>First index whose term is <paramref name="term"/> or newer, by binary search: terms never decrease.</summary>
    private LogIndex FirstIndexOf(Term term)
    {
        foreach (var older in _olderTerms)
        {
            if (older.Term >= term) return LogIndex.Max(older.First, FirstIndex);
        }

        int low = 0, high = _entries.Count;
        while (low < high)
        {
            var middle = low + ((high - low) / 2);
            if (_entries[middle].Term < term) low = middle + 1;
            else high = middle;
        }

        return InMemoryAfter.Index.Next() + low;
    }

    private int Position(LogIndex index) =>
        index > InMemoryAfter.Index && index <= LastIndex
            ? (int)(index - InMemoryAfter.Index) - 1
            : throw new ArgumentOutOfRangeException(
                nameof(index),
                $"The log has entries {InMemoryAfter.Index.Next()} to {LastIndex}; {index} was requested.");
}

/// <summary>What a follower has to change to hold a leader's entries.</summary>
/// <param name="TruncateFrom">The follower's first entry that conflicts with the leader's; null if none does.</param>
/// <param name="Missing">The leader's entries that the follower lacks, after truncation.</param>
internal sealed record LogDifference(LogIndex? TruncateFrom, IReadOnlyList<LogEntry> Missing)
{
    /// <summary>No change.</summary>
    public static readonly LogDifference None = new(null, []);
}

/// <summary>A follower's hint for the leader's search for the last common entry (end of Raft §5.3).</summary>
/// <param name="Term">The follower's term at the rejected index; null if its log is too short.</param>
/// <param name="Index">First index of that term, or the index after the follower's last entry.</param>
internal readonly record struct LogConflict(Term? Term, LogIndex Index);
