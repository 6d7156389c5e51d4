using Google.Protobuf;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines.Proto;
using Raft.Actors.Stores;

namespace Raft.Actors.Tables;

/// <summary>
/// The runtime's rows in a store: the record of the last commit, and in parts what a snapshot has before the state machine's
/// rows. They sort before those rows, so a snapshot is the values of one range of keys.
/// </summary>
internal static class CommitRows
{
    public const int Format = 1;

    private const int PartBytes = 256 * 1024;

    private static readonly byte[] RecordKey = [0];

    /// <summary>Reads the values that make up a snapshot.</summary>
    public static StoreScan Snapshot { get; } = new(KeyOfPart(0), [StateTables.FirstIndex]) { IsBulk = true };

    /// <summary>Returns the record of the last commit; null if there has been none.</summary>
    public static StoreCommit? RecordIn(IStoreReader store) =>
        store.Get(RecordKey) is { } record ? StoreCommit.Parser.ParseFrom(record) : null;

    public static LogPoint LastEntry(this StoreCommit record) =>
        new(new LogIndex(record.Index), new Term(record.Term), TimeSpan.FromTicks(record.Time));

    /// <summary>Reads the sessions and the state machine's head.</summary>
    public static IEnumerable<byte[]> StartIn(IStoreReader store, StoreCommit record) =>
        Enumerable.Range(0, record.StartParts)
            .Select(part => store.Get(KeyOfPart(part)) ?? throw new DamagedStoreException("it lacks its sessions"));

    /// <summary>Returns all changes of one commit, and completes its record as they are read.</summary>
    /// <param name="record">The record, with the entry and the totals.</param>
    /// <param name="start">The sessions and the head.</param>
    /// <param name="rows">The changes of the tables.</param>
    /// <param name="before">The store, which nobody else changes.</param>
    /// <param name="reclaimed">How many deleted bytes were freed since the previous commit.</param>
    public static IEnumerable<StoreChange> Of(
        StoreCommit record, ReadOnlyMemory<byte> start, IEnumerable<StoreChange> rows, IStoreReader before, long reclaimed)
    {
        var previous = RecordIn(before) ?? new StoreCommit();
        var sums = new RowSums(previous.RowBytes, previous.RowHash);
        foreach (var row in rows)
        {
            sums.Apply(row, previous.RowBytes == 0 ? null : before);
            yield return row;
        }

        (record.Format, record.StartBytes, record.StartParts) = (Format, start.Length, 1 + ((start.Length - 1) / PartBytes));
        (record.RowBytes, record.RowHash) = (sums.Bytes, sums.Hash);
        record.DeletedBytes = Math.Max(0, previous.DeletedBytes - reclaimed) + sums.DeletedBytes;
        yield return new StoreChange(RecordKey, record.ToByteArray());
        for (var part = 0; part < Math.Max(record.StartParts, previous.StartParts); part++)
        {
            var left = start[Math.Min(part * PartBytes, start.Length)..];
            var bytes = left.IsEmpty ? null : left[..Math.Min(PartBytes, left.Length)].ToArray();
            yield return new StoreChange(KeyOfPart(part), bytes);
        }
    }

    private static byte[] KeyOfPart(int part) => RowKey.Encode(0, RowKey.Of(part));
}
