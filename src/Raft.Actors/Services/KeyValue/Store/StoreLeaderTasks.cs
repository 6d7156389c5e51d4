using Google.Protobuf;
using Raft.Actors.StateMachines.KeyValue.Keys;
using Raft.Actors.StateMachines.KeyValue.Leases;
using Raft.Actors.StateMachines.KeyValue.Locks;
using Raft.Actors.StateMachines.KeyValue.Proto;

namespace Raft.Actors.StateMachines.KeyValue;

/// <summary>What the store does while its node leads: it times the leases, and answers those who wait for a lock.</summary>
internal sealed class StoreLeaderTasks(LeaseKeeper leases, LockWaits waits, Action onEnded) : ILeaderTasks
{
    public static bool Answers(ReadOnlySpan<byte> query) =>
        StoreVersions.FirstField(query) is >= KeyQuery.KeepAliveFieldNumber and <= KeyQuery.WaitFieldNumber;

    public StoreResult Answer(KeyQuery query) => query.QueryCase switch
    {
        KeyQuery.QueryOneofCase.KeepAlive => leases.Refusal(query.Scope, query.KeepAlive) ?? leases.KeepAlive(query.KeepAlive),
        KeyQuery.QueryOneofCase.Lease => leases.Refusal(query.Scope, query.Lease.Id) ?? leases.Describe(query.Lease),
        KeyQuery.QueryOneofCase.Leases =>
            KeyScope.Of(query.Scope) is { } scope ? leases.List(query.Leases, scope) : leases.List(query.Leases),
        _ => throw new FormatException("The bytes are several queries of the key-value store."),
    };

    /// <inheritdoc cref="LeaseKeeper.RemainingOf"/>
    public long RemainingOf(Lease lease) => leases.RemainingOf(lease);

    public bool TryBegin(KeyQuery query, IPendingQuery pending)
    {
        if (query.Wait is { } wait) waits.Begin(wait, result => pending.Answer(result.ToByteArray()));
        return query.Wait is not null;
    }

    /// <inheritdoc/>
    public TimeSpan? Continue()
    {
        var (first, second) = (leases.Continue(), waits.Continue());
        return first is null || second < first ? second : first;
    }

    /// <inheritdoc/>
    public void End()
    {
        leases.End();
        waits.End();
        onEnded();
    }
}
