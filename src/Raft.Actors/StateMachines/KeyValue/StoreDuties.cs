using Google.Protobuf;
using Raft.Actors.StateMachines.KeyValue.Keys;
using Raft.Actors.StateMachines.KeyValue.Leases;
using Raft.Actors.StateMachines.KeyValue.Locks;
using Raft.Actors.StateMachines.KeyValue.Proto;

namespace Raft.Actors.StateMachines.KeyValue;

/// <summary>What the store does while its node leads: it times the leases, and answers those who wait for a lock.</summary>
internal sealed class StoreDuties(LeaseKeeper leases, LockWaits waits) : ILeaderDuties
{
    public static bool Answers(ReadOnlySpan<byte> query) =>
        StoreVersions.FirstField(query) is >= KeyQuery.KeepAliveFieldNumber and <= KeyQuery.WaitFieldNumber;

    /// <inheritdoc/>
    public void Answer(ReadOnlyMemory<byte> query, Action<ReadOnlyMemory<byte>> answer)
    {
        var parsed = KeyValueStore.ParseQuery(query);
        void Send(StoreResult result) => answer(result.ToByteArray());
        switch (parsed.QueryCase)
        {
            case KeyQuery.QueryOneofCase.KeepAlive:
                Send(leases.Refusal(parsed.Scope, parsed.KeepAlive) ?? leases.KeepAlive(parsed.KeepAlive));
                break;
            case KeyQuery.QueryOneofCase.Lease:
                Send(leases.Refusal(parsed.Scope, parsed.Lease.Id) ?? leases.Describe(parsed.Lease));
                break;
            case KeyQuery.QueryOneofCase.Leases:
                Send(KeyScope.Of(parsed.Scope) is { } scope ? leases.List(parsed.Leases, scope) : leases.List(parsed.Leases));
                break;
            case KeyQuery.QueryOneofCase.Wait: waits.Begin(parsed.Wait, Send); break;
            default: throw new FormatException("The bytes are several queries of the key-value store.");
        }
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
    }
}
