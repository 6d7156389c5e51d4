using System.Text;
using Raft.Actors.Clients;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Coordination;

namespace Raft.Actors.Lease.Holding;

/// <summary>Deletes a key if it has a revision. Once it has succeeded, no key of that name has that revision.</summary>
internal delegate Task DeleteRevision(string key, long revision, CancellationToken cancellationToken);

/// <summary>
/// The locks of a store, over any transport. However many shards start at once, it has few requests under way. Thread-safe.
/// </summary>
/// <param name="requests">The store.</param>
/// <param name="delete">Deletes a key of the store.</param>
internal sealed class LockStore(ICoordinationStore requests, DeleteRevision delete)
{
    public const int MaxRequests = 64;

    private readonly Turns _turns = new(MaxRequests);

    /// <summary>The store without the limit, so that no renewal waits behind the requests of locks.</summary>
    public ICoordinationStore Leases => requests;

    public static DeleteRevision DeletionIn(KeyValueClient store) =>
        (key, revision, token) => store.DeleteAsync(key, WriteCondition.Revision(revision), cancellationToken: token);

    public Task<LockState> EnqueueAsync(string name, long lease, string owner, CancellationToken cancellationToken) =>
        _turns.RunAsync(
            () => requests.EnqueueAsync(name, lease, Encoding.UTF8.GetBytes(owner), cancellationToken), cancellationToken);

    /// <summary>Waits until the lease holds the lock; not at all if that would hold up many other requests.</summary>
    public Task<LockState> WaitAsync(string name, long lease, TimeSpan wait, CancellationToken cancellationToken)
    {
        var allowed = _turns.Count < MaxRequests / 2 ? wait : TimeSpan.Zero;
        return _turns.RunAsync(() => requests.WaitForLockAsync(name, lease, allowed, cancellationToken), cancellationToken);
    }

    public Task<LockState> ReadAsync(string name, long lease, CancellationToken cancellationToken) =>
        WaitAsync(name, lease, TimeSpan.Zero, cancellationToken);

    /// <summary>Leaves a lock's queue. Because it names the token, a request that arrives late can't end a later place.</summary>
    public Task LeaveAsync(string name, long lease, long token, CancellationToken cancellationToken) => _turns.RunAsync(
        async () =>
        {
            await delete(LockClient.KeyOf(name, lease), token, cancellationToken).ConfigureAwait(false);
            return true;
        },
        cancellationToken);
}
