using Raft.Actors.Clients;
using Raft.Coordination;
using Raft.Simulation.Engine;

namespace Raft.Simulation.Leasing;

/// <summary>Tells the ledger what the store promises a contender, and can keep that contender from renewing its lease.</summary>
internal sealed class ObservedCoordination(ICoordinationStore store, LeaseLedger leases, EventLoop loop) : ICoordinationStore
{
    /// <summary>Whether keep-alives fail, as they do behind a partition.</summary>
    public bool IsCutOff { get; set; }

    public async Task<long> GrantLeaseAsync(TimeSpan timeToLive, CancellationToken cancellationToken = default)
    {
        var sentAt = loop.Now;
        var lease = await store.GrantLeaseAsync(timeToLive, cancellationToken).ConfigureAwait(false);
        leases.OnPromised(lease, sentAt);
        return lease;
    }

    public async Task<TimeSpan?> KeepAliveAsync(long lease, CancellationToken cancellationToken = default)
    {
        if (IsCutOff) throw new RaftUnavailableException("The contender is cut off.");
        var sentAt = loop.Now;
        var timeToLive = await store.KeepAliveAsync(lease, cancellationToken).ConfigureAwait(false);
        if (timeToLive is not null) leases.OnPromised(lease, sentAt);
        return timeToLive;
    }

    public Task<bool> RevokeLeaseAsync(long lease, CancellationToken cancellationToken = default) =>
        store.RevokeLeaseAsync(lease, cancellationToken);

    public Task<LockState> EnqueueAsync(
        string name, long lease, ReadOnlyMemory<byte> value, CancellationToken cancellationToken = default) =>
        store.EnqueueAsync(name, lease, value, cancellationToken);

    public Task<LockState> WaitForLockAsync(
        string name, long lease, TimeSpan wait, CancellationToken cancellationToken = default) =>
        store.WaitForLockAsync(name, lease, wait, cancellationToken);

    public Task<bool> ProclaimAsync(
        string name, long lease, ReadOnlyMemory<byte> value, CancellationToken cancellationToken = default) =>
        store.ProclaimAsync(name, lease, value, cancellationToken);

    public Task<LockContender?> WaitForHolderAsync(
        string name, long revision, TimeSpan wait, CancellationToken cancellationToken = default) =>
        store.WaitForHolderAsync(name, revision, wait, cancellationToken);

    public bool IsTransient(Exception failure) => store.IsTransient(failure);

    public Exception Unavailable(string message) => store.Unavailable(message);
}
