using System.Runtime.InteropServices;
using Raft.Actors.Persistence.Protocol;

namespace Raft.Actors.Persistence.Storage;

/// <summary>
/// Finds events by persistence id and sequence number. An index of SQLite would touch another page for each event. This one
/// gathers the entries of each id in memory, and writes them as one row, a run, when it is full or needed. It follows from the
/// events, so snapshots don't have it.
/// </summary>
internal sealed class EventIndex(Database database, Table events)
{
    private const int MaxRunEntries = 128;
    private const int MaxPendingBytes = 512 * 1024;
    private const int EntryBytes = 16;
    private const int RunOverhead = 128;

    /// <summary>The number of a row is that of its last event.</summary>
    private readonly Table _runs = new(database, "runs");
    private readonly Dictionary<string, List<Entry>> _pending = new(StringComparer.Ordinal);
    private int _pendingBytes;

    /// <summary>The numbers of a persistence id must rise.</summary>
    public void Add(string owner, long number, long id)
    {
        if (!_pending.TryGetValue(owner, out var run))
        {
            _pending[owner] = run = [];
            _pendingBytes += OverheadOf(owner);
        }

        run.Add(new Entry(number, id));
        _pendingBytes += EntryBytes;
        if (run.Count == MaxRunEntries) Flush(owner);
        if (_pendingBytes < MaxPendingBytes) return;
        foreach (var waiting in _pending.Keys.ToArray()) Flush(waiting);
    }

    public long HighestOf(string owner) => _pending.TryGetValue(owner, out var run) ? run[^1].Number : _runs.HighestOf(owner);

    /// <summary>Returns the events between two sequence numbers, inclusive.</summary>
    public IEnumerable<Row> Of(string owner, long from, long to)
    {
        Flush(owner);
        foreach (var (number, id) in _runs.Of(owner, from, long.MaxValue).SelectMany(EntriesOf))
        {
            if (number > to) yield break;
            if (number >= from) yield return events.Get(id) ?? throw database.Fail("an event is missing");
        }
    }

    /// <summary>Removes the entries up to a sequence number, inclusive.</summary>
    public void Remove(string owner, long to)
    {
        Flush(owner);
        while (_runs.Of(owner, 0, long.MaxValue).FirstOrDefault() is { } run)
        {
            _runs.Delete(run);
            if (run.Number <= to) continue;
            Write(owner, [.. EntriesOf(run).Where(entry => entry.Number > to)]);
            return;
        }
    }

    private static int OverheadOf(string owner) => RunOverhead + (2 * owner.Length);

    private static Entry[] EntriesOf(Row run) => MemoryMarshal.Cast<byte, Entry>(run.Body.Span).ToArray();

    private void Flush(string owner)
    {
        if (!_pending.Remove(owner, out var run)) return;
        _pendingBytes -= OverheadOf(owner) + (run.Count * EntryBytes);
        Write(owner, CollectionsMarshal.AsSpan(run));
    }

    private void Write(string owner, ReadOnlySpan<Entry> run) => _runs.Add(owner, run[^1].Number, MemoryMarshal.AsBytes(run));

    private readonly record struct Entry(long Number, long Id);
}
