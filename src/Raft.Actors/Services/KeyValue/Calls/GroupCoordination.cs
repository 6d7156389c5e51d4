using Raft.Coordination;

namespace Raft.Actors.Clients.KeyValue;

/// <summary>Gives a <see cref="Coordinator"/> the leases and locks of a group.</summary>
internal sealed class GroupCoordination(LeaseClient leases, LockClient locks) : ICoordinationStore
{
    public Task<long> GrantLeaseAsync(TimeSpan timeToLive, CancellationToken cancellationToken = default) =>
        UrgentRequests.RunAsync(() => leases.GrantAsync(timeToLive, idempotencyKey: null, cancellationToken));

    public Task<TimeSpan?> KeepAliveAsync(long lease, CancellationToken cancellationToken = default) =>
        UrgentRequests.RunAsync(() => leases.KeepAliveAsync(lease, cancellationToken));

    public Task<bool> RevokeLeaseAsync(long lease, CancellationToken cancellationToken = default) =>
        UrgentRequests.RunAsync(() => leases.RevokeAsync(lease, idempotencyKey: null, cancellationToken));

    public Task<LockState> EnqueueAsync(
        string name, long lease, ReadOnlyMemory<byte> value, CancellationToken cancellationToken = default) =>
        UrgentRequests.RunAsync(() => locks.EnqueueAsync(name, lease, value, cancellationToken));

    public Task<LockState> WaitForLockAsync(
        string name, long lease, TimeSpan wait, CancellationToken cancellationToken = default) =>
        UrgentRequests.RunAsync(() => locks.WaitAsync(name, lease, wait, cancellationToken));

    public Task<bool> ProclaimAsync(
        string name, long lease, ReadOnlyMemory<byte> value, CancellationToken cancellationToken = default) =>
        UrgentRequests.RunAsync(() => locks.ProclaimAsync(name, lease, value, idempotencyKey: null, cancellationToken));

    public Task<LockContender?> WaitForHolderAsync(
        string name, long revision, TimeSpan wait, CancellationToken cancellationToken = default) =>
        UrgentRequests.RunAsync(() => locks.WaitForHolderAsync(name, revision, wait, cancellationToken));

    public bool IsTransient(Exception failure) =>
        failure is RaftUnavailableException or OverloadedException or OutcomeUnknownException { IsFinal: false };

    public Exception Unavailable(string message) => new RaftUnavailableException(message);
}
