using Raft.Actors.StateMachines.KeyValue.Keys;
using Raft.Actors.StateMachines.KeyValue.Leases;
using Raft.Actors.StateMachines.KeyValue.Proto;
using Raft.Coordination;

namespace Raft.Actors.StateMachines.KeyValue.Transactions;

/// <summary>Executes one transaction. Each operation sees the earlier ones; if one is refused, they are all undone.</summary>
internal sealed class TransactionRun(KeySpace keys, LeaseTable leases)
{
    /// <summary>The most bytes that an entry adds to an answer besides its own encoding.</summary>
    private const int EntryOverhead = 4;

    private readonly List<(string Key, StoredKey Before, StoredKey After)> _changes = [];

    /// <summary>Null unless puts can have a time to live.</summary>
    private CommandContext? _expiring;
    private long _revision;
    private int _answerBytes;
    private int _deleted;

    public StoreResult Apply(CommandContext context, Txn txn)
    {
        _revision = context.Index.Value;
        var result = Run(txn);
        foreach (var (key, _, after) in _changes) context.Publish(key, after.Exists ? after.Bytes : (ReadOnlyMemory<byte>?)null);
        return result;
    }

    /// <summary>Applies a transaction whose times to live count. In others they are skipped, as earlier releases do.</summary>
    public StoreResult ApplyExpiring(CommandContext context, Txn txn)
    {
        _expiring = context;
        return TransactionRules.ProblemOfTimes(txn) is null ? Apply(context, txn) : Refusal(StoreOutcome.Invalid);
    }

    public StoreResult Read(Txn txn) => TransactionRules.OnlyReads(txn) ? Run(txn) : Refusal(StoreOutcome.Invalid);

    private static StoreResult Refusal(StoreOutcome outcome) => new() { Outcome = outcome };

    private StoreResult Run(Txn txn)
    {
        if (TransactionRules.Problem(txn) is not null) return Refusal(StoreOutcome.Invalid);
        var holds = txn.Compares.All(Holds);
        var result = new StoreResult { Outcome = holds ? StoreOutcome.Done : StoreOutcome.ConditionFailed };
        foreach (var operation in holds ? txn.Then : txn.Else)
        {
            var done = new TxnOperationResult();
            result.Results.Add(done);
            if (Execute(operation, done) is not { } refusal) continue;
            Undo();
            return refusal;
        }

        return result;
    }

    /// <summary>As in etcd, the numbers of a key that does not exist are 0, and no comparison of its value holds.</summary>
    private bool Holds(TxnCompare compare)
    {
        var stored = keys.Find(compare.Key);
        int? order = (CompareTarget)compare.Target switch
        {
            CompareTarget.Value => stored.Exists ? stored.Bytes.AsSpan().SequenceCompareTo(compare.Value.Span) : null,
            CompareTarget.Version => stored.Version.CompareTo(compare.Number),
            CompareTarget.CreateRevision => stored.CreateRevision.CompareTo(compare.Number),
            CompareTarget.Revision => stored.Revision.CompareTo(compare.Number),
            _ => stored.VisibleLease.CompareTo(compare.Number),
        };
        return (CompareOperator)compare.Operator switch
        {
            CompareOperator.Equal => order == 0,
            CompareOperator.Greater => order > 0,
            CompareOperator.Less => order < 0,
            _ => order is < 0 or > 0,
        };
    }

    /// <returns>The refusal of the whole transaction; null if the operation is done.</returns>
    private StoreResult? Execute(TxnOperation operation, TxnOperationResult result)
    {
        var isPrefix = (KeyOperationKind)operation.Kind is KeyOperationKind.GetPrefix or KeyOperationKind.DeletePrefix;
        var current = isPrefix ? default : keys.Find(operation.Key);
        var named = isPrefix ? keys.WithPrefix(operation.Key, operation.After)
            : current.Exists ? [(operation.Key, current)] : [];
        return (KeyOperationKind)operation.Kind switch
        {
            KeyOperationKind.Put => Put(operation, current),
            KeyOperationKind.Get or KeyOperationKind.GetPrefix => Get(named, operation.Limit, result),
            _ => Delete(named, operation.Limit, result),
        };
    }

    private StoreResult? Put(TxnOperation put, StoredKey current)
    {
        if (leases.RefusalToAttach(put.Lease, current) is { } refusal) return refusal;
        var lease = put.HasTimeToLive && _expiring is { } context ? leases.AddImplicit(context, put.TimeToLive) : put.Lease;
        Change(put.Key, current, current.Overwritten(put.Value.Memory, _revision, lease));
        return null;
    }

    private StoreResult? Get(IEnumerable<(string Key, StoredKey Value)> named, int limit, TxnOperationResult result)
    {
        limit = limit is > 0 and < KeyValueStore.MaxRangeKeys ? limit : KeyValueStore.MaxRangeKeys;
        foreach (var (key, stored) in named)
        {
            var item = stored.ToItem(key);
            (item.Lease, item.TimeToLive) = (stored.VisibleLease, leases.TimeToLiveOf(stored));
            var bytes = _answerBytes + item.CalculateSize() + EntryOverhead;
            result.More = result.Entries.Count == limit || bytes > Transaction.MaxAnswerBytes;
            if (result.More) return result.Entries.Count == 0 ? Refusal(StoreOutcome.AnswerTooLarge) : null;
            _answerBytes = bytes;
            result.Entries.Add(item);
        }

        return null;
    }

    private StoreResult? Delete(IEnumerable<(string Key, StoredKey Value)> named, int limit, TxnOperationResult result)
    {
        var room = KeyValueStore.MaxDeletedKeys - _deleted;
        var most = limit > 0 ? Math.Min(limit, room) : room;
        string[] found = [.. named.Take(most + 1).Select(row => row.Key)];
        result.More = found.Length > most;
        if (result.More && limit <= 0) return Refusal(StoreOutcome.TooManyDeletions);
        result.Deleted = Math.Min(found.Length, most);
        _deleted += result.Deleted;
        foreach (var key in found.Take(most)) Change(key, keys.Find(key), after: default);
        return null;
    }

    private void Change(string key, StoredKey before, StoredKey after)
    {
        keys.Replace(key, before, after);
        _changes.Add((key, before, after));
    }

    private void Undo()
    {
        for (var i = _changes.Count - 1; i >= 0; i--) keys.Replace(_changes[i].Key, _changes[i].After, _changes[i].Before);
        _changes.Clear();
    }
}
