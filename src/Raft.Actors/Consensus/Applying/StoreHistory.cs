using System.IO.Hashing;
using Raft.Actors.Log;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines.Proto;
using Raft.Actors.Tables;

namespace Raft.Actors.Applying;

/// <summary>
/// Tells whether a state store comes from the entries of a log. Within one history, the same index and term mean the same entries
/// (Raft §5.3). But a copy of a node that has gone on by itself can reach them too, and with similar work the same log time.
/// So a commit also has the hashes of its last entries. Pure.
/// </summary>
internal sealed class StoreHistory
{
    /// <summary>Several, because the last entry alone may be one that every copy appends, such as a no-op.</summary>
    public const int HashedEntries = 8;

    /// <summary>Commits that the log has contradicted. It may no longer have the proof in its memory.</summary>
    private readonly HashSet<StoreCommit> _foreign = [];

    /// <summary>What is left of the entries up to <see cref="_lastForgotten"/> that the replay has dropped from memory.</summary>
    private List<(long Time, ulong Hash)> _forgotten = [];
    private LogIndex _lastForgotten;

    /// <summary>Returns the hashes for a commit: of this entry and those before it, as far as they are in memory.</summary>
    public static IReadOnlyList<ulong> HashesUpTo(LogIndex last, RaftLog log)
    {
        List<ulong> hashes = [];
        for (var index = last; hashes.Count < HashedEntries && IsInMemory(index, log); index = index.Previous())
            hashes.Add(HashOf(log[index]));
        return hashes;
    }

    /// <summary>The replay of the journal drops an entry from memory, before any store has been compared with it.</summary>
    public void OnForgotten(LogEntry entry)
    {
        if (entry.Index != _lastForgotten.Next()) _forgotten.Clear();
        _forgotten.Add((Milliseconds(entry.Time), HashOf(entry)));
        _lastForgotten = entry.Index;
    }

    /// <summary>The start has compared all stores.</summary>
    public void Release() => _forgotten = [];

    /// <summary>Whether the log has this index and term, and knows no other log time for them.</summary>
    public bool IsInLog(LogPoint entry, RaftLog log) => log.Contains(entry.Index, entry.Term)
        && (TimeAt(entry.Index, log) is not { } time || time == Milliseconds(entry.Time));

    /// <summary>Whether the log has the last entry of a commit, and contradicts nothing that the commit says.</summary>
    public bool IsInLog(StoreCommit record, RaftLog log)
    {
        var last = record.LastEntry();
        if (!log.Contains(last.Index, last.Term)) return false;
        bool Differs(ulong hash, int back) => HashAt(new LogIndex(record.Index - back), log) is { } own && own != hash;
        if (!IsInLog(last, log) || record.EntryHashes.Where(Differs).Any()) _foreign.Add(record);
        return !_foreign.Contains(record);
    }

    /// <summary>Stores keep this hash, so it must never change (docs/formats.md).</summary>
    private static ulong HashOf(LogEntry entry) => XxHash3.HashToUInt64(entry.Command.Span, seed: Milliseconds(entry.Time));

    /// <summary>The journal keeps log times in milliseconds.</summary>
    private static long Milliseconds(TimeSpan time) => time.Ticks / TimeSpan.TicksPerMillisecond;

    private static bool IsInMemory(LogIndex index, RaftLog log) => index > log.InMemoryAfter.Index && index <= log.LastIndex;

    private long? TimeAt(LogIndex index, RaftLog log) => index == log.Start.Index || index >= log.InMemoryAfter.Index
        ? Milliseconds(log.PointAt(index).Time)
        : ForgottenAt(index, log)?.Time;

    private ulong? HashAt(LogIndex index, RaftLog log) =>
        IsInMemory(index, log) ? HashOf(log[index]) : ForgottenAt(index, log)?.Hash;

    private (long Time, ulong Hash)? ForgottenAt(LogIndex index, RaftLog log) =>
        index > log.Start.Index && index <= _lastForgotten && _lastForgotten - index is var back && back < _forgotten.Count
            ? _forgotten[^((int)back + 1)]
            : null;
}
