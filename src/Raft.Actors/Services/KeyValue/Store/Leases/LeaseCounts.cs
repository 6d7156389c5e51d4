using Raft.Actors.Protocol;
using Raft.Actors.StateMachines.KeyValue.Keys;
using Raft.Actors.Telemetry;

namespace Raft.Actors.StateMachines.KeyValue.Leases;

/// <summary>Reads only plain numbers of the store, which is safe on any thread.</summary>
internal sealed class LeaseCounts(LeaseTable leases, KeySpace keys) : ILeaseCounts
{
    public int Leases => leases.Count;

    public LimitUse MostKeys => keys.MostAttached.Read();

    public int Locks => keys.Queues.Count;

    public int Waiters => keys.Queues.Waiters;

    public long Expired => leases.Expired;
}
