using Raft.Actors.StateMachines.KeyValue;
using Raft.Coordination;

namespace Raft.Actors.Clients.KeyValue;

/// <summary>A put with a lease or a time to live, which the store takes only as a transaction.</summary>
internal static class SinglePut
{
    /// <summary>If the condition fails, the transaction reads the key, for its revision.</summary>
    public static Transaction Of(KeyOperation put, WriteCondition condition) => condition.ExpectedRevision is { } expected
        ? new Transaction
        {
            If = [Compare.Revision(put.Key, CompareOperator.Equal, expected)],
            Then = [put],
            Else = [KeyOperation.Get(put.Key)],
        }
        : new Transaction { Then = [put] };
}
