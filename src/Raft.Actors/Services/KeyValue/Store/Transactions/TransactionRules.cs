using System.Text;
using Raft.Actors.StateMachines.KeyValue.Leases;
using Raft.Actors.StateMachines.KeyValue.Proto;
using Raft.Actors.Tables;
using Raft.Coordination;

namespace Raft.Actors.StateMachines.KeyValue.Transactions;

/// <summary>What makes a transaction valid, whatever the state. The client and the store both check it. Pure.</summary>
internal static class TransactionRules
{
    /// <returns>The problem as a sentence; null if there is none.</returns>
    public static string? Problem(Txn txn)
    {
        var most = Math.Max(txn.Compares.Count, Math.Max(txn.Then.Count, txn.Else.Count));
        if (most > Transaction.MaxOperations)
            return $"The transaction has {most} comparisons or operations in one list; at most {Transaction.MaxOperations} "
                + "are allowed.";
        return txn.Compares.Select(Problem).Concat(txn.Then.Concat(txn.Else).Select(Problem)).FirstOrDefault(p => p is not null)
            ?? Conflict(txn.Then) ?? Conflict(txn.Else);
    }

    /// <summary>Returns the problem of the times to live as a sentence; null if there is none.</summary>
    public static string? ProblemOfTimes(Txn txn) => txn.Then.Concat(txn.Else).Where(put => put.HasTimeToLive)
        .All(put => IsPut(put) && put.Lease == 0 && Lease.IsTimeToLive(put.TimeToLive))
        ? null
        : "A time to live must be from 100 milliseconds to 3,650 days, and belong to a put without a lease.";

    public static bool Puts(Txn txn) => txn.Then.Concat(txn.Else).Any(IsPut);

    public static bool OnlyReads(Txn txn) =>
        txn.Then.Concat(txn.Else).All(operation => KindOf(operation) is KeyOperationKind.Get or KeyOperationKind.GetPrefix);

    /// <returns>The problem of a prefix as a sentence; null if there is none.</returns>
    public static string? ProblemOfPrefix(string prefix) =>
        !RowKey.IsValidText(prefix) ? "The prefix is not valid Unicode."
        : Encoding.UTF8.GetByteCount(prefix) > KeyValueStore.MaxKeyBytes
            ? $"The prefix is longer than a key can be: {KeyValueStore.MaxKeyBytes} bytes."
        : null;

    private static KeyOperationKind KindOf(TxnOperation operation) => (KeyOperationKind)operation.Kind;

    private static bool IsPut(TxnOperation operation) => KindOf(operation) == KeyOperationKind.Put;

    private static string? ProblemOfKey(string key) => KeyValueStore.IsValidKey(key, out var problem) ? null : problem;

    private static string? Problem(TxnCompare compare) =>
        Enum.IsDefined((CompareTarget)compare.Target) && Enum.IsDefined((CompareOperator)compare.Operator)
            ? ProblemOfKey(compare.Key)
            : "A comparison has an unknown target or operator.";

    private static string? Problem(TxnOperation operation) => KindOf(operation) switch
    {
        KeyOperationKind.Get or KeyOperationKind.Put or KeyOperationKind.Delete => ProblemOfKey(operation.Key),
        KeyOperationKind.GetPrefix or KeyOperationKind.DeletePrefix =>
            operation.Limit < 0 ? "A limit is negative." : ProblemOfPrefix(operation.Key) ?? ProblemOfPrefix(operation.After),
        _ => "An operation is of an unknown kind.",
    };

    /// <summary>All changes have one revision, so a key can have only one.</summary>
    private static string? Conflict(IReadOnlyList<TxnOperation> operations)
    {
        foreach (var put in operations.Where(IsPut))
        {
            if (operations.Count(other => Writes(other, put.Key)) > 1)
                return $"The transaction writes the key '{put.Key}' twice; put or delete each key once.";
        }

        return null;
    }

    private static bool Writes(TxnOperation operation, string key) => KindOf(operation) switch
    {
        KeyOperationKind.Put or KeyOperationKind.Delete => operation.Key == key,
        KeyOperationKind.DeletePrefix => key.StartsWith(operation.Key, StringComparison.Ordinal),
        _ => false,
    };
}
