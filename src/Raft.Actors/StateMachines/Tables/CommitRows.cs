using Google.Protobuf;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines.Proto;
using Raft.Actors.Stores;

namespace Raft.Actors.Tables;

/// <summary>What a snapshot has besides rows.</summary>
/// <param name="Opening">Its first record, with the hashes.</param>
/// <param name="Head">
/// The record that ends the runtime's rows, and the state machine's head. Empty while only those rows are being restored.
/// </param>
internal readonly record struct SnapshotStart(byte[] Opening, ReadOnlyMemory<byte> Head);

/// <summary>
/// Table 0 of a store: the record of the last commit, and the <see cref="SnapshotStart"/>. A snapshot is the values of three
/// ranges of keys. Format 1 has nothing in the first two, and all sessions and effects in its head.
/// </summary>
internal static class CommitRows
{
    public const int Format = 2;

    private const int PartBytes = 256 * 1024;

    private static readonly byte[] RecordKey = [0];
    private static readonly byte[] OpeningKey = [0, 1];

    /// <summary>The ranges whose values make up a snapshot, in its order.</summary>
    public static IReadOnlyList<StoreScan> Snapshot { get; } =
    [
        new(OpeningKey, KeyOfPart(0)) { IsBulk = true },
        new([OwnTables.Sessions], [OwnTables.BriefKeys + 1]) { IsBulk = true },
        new(KeyOfPart(0), [StateTables.FirstIndex]) { IsBulk = true },
    ];

    /// <summary>Returns the record of the last commit; null if there has been none.</summary>
    public static StoreCommit? RecordIn(IStoreReader store) =>
        store.Get(RecordKey) is { } record ? StoreCommit.Parser.ParseFrom(record) : null;

    public static LogPoint LastEntry(this StoreCommit record) =>
        new(new LogIndex(record.Index), new Term(record.Term), TimeSpan.FromTicks(record.Time));

    /// <summary>Returns the size of the state as a snapshot.</summary>
    public static long SnapshotBytes(this StoreCommit record) => record.StartBytes + record.OwnBytes + record.RowBytes;

    /// <summary>Reads what a snapshot has besides rows.</summary>
    public static IEnumerable<byte[]> StartIn(IStoreReader store, StoreCommit record) =>
        Enumerable.Range(0, record.StartParts).Select(KeyOfPart).Prepend(OpeningKey).Skip(record.Format > 1 ? 0 : 1)
            .Select(key => store.Get(key) ?? throw new DamagedStoreException("it lacks its sessions"));

    /// <summary>Returns all changes of one commit, and completes its record as they are read.</summary>
    /// <param name="record">The record, with the entry and the totals.</param>
    /// <param name="start">What is not in rows.</param>
    /// <param name="rows">The changes of the tables.</param>
    /// <param name="before">The store, which nobody else changes.</param>
    /// <param name="reclaimed">How many deleted bytes were freed since the previous commit.</param>
    public static IEnumerable<StoreChange> Of(
        StoreCommit record, SnapshotStart start, IEnumerable<StoreChange> rows, IStoreReader before, long reclaimed)
    {
        var previous = RecordIn(before) ?? new StoreCommit();
        var sums = new RowSums(previous.RowBytes, previous.RowHash);
        var own = new RowSums(previous.OwnBytes, previous.OwnHash) { IsOfOwn = true };
        foreach (var row in rows)
        {
            sums.Apply(row, previous.RowBytes == 0 ? null : before);
            own.Apply(row, previous.OwnBytes == 0 ? null : before);
            yield return row;
        }

        var (opening, head) = start;
        (record.Format, record.StartBytes) = (Format, opening.Length + head.Length);
        (record.StartParts, record.RowBytes, record.RowHash) = ((head.Length + PartBytes - 1) / PartBytes, sums.Bytes, sums.Hash);
        (record.OwnBytes, record.OwnHash) = (own.Bytes, own.Hash);
        record.DeletedBytes = Math.Max(0, previous.DeletedBytes - reclaimed) + sums.DeletedBytes + own.DeletedBytes;
        yield return new StoreChange(RecordKey, record.ToByteArray());
        yield return new StoreChange(OpeningKey, opening);
        for (var part = 0; part < Math.Max(record.StartParts, previous.StartParts); part++)
        {
            var left = head[Math.Min(part * PartBytes, head.Length)..];
            var bytes = left.IsEmpty ? null : left[..Math.Min(PartBytes, left.Length)].ToArray();
            yield return new StoreChange(KeyOfPart(part), bytes);
        }
    }

    private static byte[] KeyOfPart(int part) => RowKey.Encode(0, RowKey.Of(part));
}
