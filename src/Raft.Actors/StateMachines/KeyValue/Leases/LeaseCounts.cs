using Raft.Actors.StateMachines.KeyValue.Keys;
using Raft.Actors.Telemetry;

namespace Raft.Actors.StateMachines.KeyValue.Leases;

/// <summary>Reads only plain numbers of the store, which is safe on any thread.</summary>
internal sealed class LeaseCounts(LeaseTable leases, LockQueues queues) : ILeaseCounts
{
    public int Leases => leases.Count;

    public int Locks => queues.Count;

    public int Waiters => queues.Waiters;

    public long Expired => leases.Expired;
}
