using Google.Protobuf;
using Raft.Actors.StateMachines.KeyValue.Keys;
using Raft.Actors.StateMachines.KeyValue.Proto;
using Raft.Coordination;

namespace Raft.Actors.Clients.KeyValue;

/// <summary>Converts transactions to their messages, and messages to their results.</summary>
internal static class TransactionCodec
{
    public static Txn ToProto(Transaction transaction) => new()
    {
        Compares = { transaction.If.Select(ToProto) },
        Then = { transaction.Then.Select(ToProto) },
        Else = { transaction.Else.Select(ToProto) },
    };

    public static Command CommandOf(Txn txn) =>
        txn.Then.Any(put => put.HasTimeToLive) || txn.Else.Any(put => put.HasTimeToLive)
            ? new Command { ExpiringTxn = txn }
            : new Command { Txn = txn };

    public static TimeSpan? TimeToLiveOf(long milliseconds) => milliseconds == 0 ? null : TimeSpan.FromMilliseconds(milliseconds);

    /// <exception cref="LeaseNotFoundException">A put names a lease that has ended.</exception>
    public static TransactionResult ResultOf(StoreResult result, long index) => result.Outcome == StoreOutcome.LeaseNotFound
        ? throw new LeaseNotFoundException(result.Lease)
        : new TransactionResult(
            result.Outcome == StoreOutcome.Done,
            [.. result.Results.Select(one => new KeyOperationResult([.. one.Entries.Select(EntryOf)], one.Deleted, one.More))],
            index);

    private static KeyEntry EntryOf(Item item)
    {
        var stored = StoredKey.Of(item);
        return new KeyEntry(item.Key, stored.Bytes, stored.Revision, stored.CreateRevision, stored.Version, stored.Lease)
        {
            TimeToLive = TimeToLiveOf(item.TimeToLive),
        };
    }

    private static TxnCompare ToProto(Compare compare) => new()
    {
        Key = compare.Key,
        Target = (int)compare.Target,
        Operator = (int)compare.Operator,
        Number = compare.Number,
        Value = UnsafeByteOperations.UnsafeWrap(compare.Bytes),
    };

    private static TxnOperation ToProto(KeyOperation operation)
    {
        var proto = new TxnOperation
        {
            Kind = (int)operation.Kind,
            Key = operation.Key,
            Value = UnsafeByteOperations.UnsafeWrap(operation.Value),
            Lease = operation.Lease,
            Limit = operation.Limit,
            After = operation.After,
        };
        if (operation.TimeToLive is { } time) proto.TimeToLive = (long)time.TotalMilliseconds;
        return proto;
    }
}
