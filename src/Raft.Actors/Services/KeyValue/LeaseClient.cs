using Raft.Actors.Clients.KeyValue;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Actors.StateMachines.KeyValue.Leases;
using Raft.Actors.StateMachines.KeyValue.Proto;
using Raft.Coordination;

namespace Raft.Actors.Clients;

/// <summary>
/// The leases of a store, for a caller that keeps them alive itself or lets them expire. The methods throw what those of
/// <see cref="IRaftClient"/> throw. Thread-safe.
/// </summary>
public sealed class LeaseClient
{
    private readonly StoreCalls _calls;

    internal LeaseClient(IRaftClient client) => _calls = new StoreCalls(client);

    /// <summary>The shortest time to live: 100 milliseconds.</summary>
    public static TimeSpan MinTimeToLive => Lease.MinTimeToLive;

    /// <summary>The longest time to live: 3,650 days.</summary>
    public static TimeSpan MaxTimeToLive => Lease.MaxTimeToLive;

    /// <summary>Grants a lease. It lasts for at least its time to live from when this method was first called.</summary>
    /// <param name="timeToLive">From <see cref="MinTimeToLive"/> to <see cref="MaxTimeToLive"/>.</param>
    /// <param name="idempotencyKey">Makes all grants with the same idempotency key one grant; null for a new lease.</param>
    /// <param name="cancellationToken">Stops waiting; a lease that is granted nevertheless expires.</param>
    /// <returns>The lease's id: the log index of the grant.</returns>
    /// <exception cref="ArgumentOutOfRangeException">The time to live is too short or too long.</exception>
    public async Task<long> GrantAsync(
        TimeSpan timeToLive, IdempotencyKey? idempotencyKey = null, CancellationToken cancellationToken = default)
    {
        if (timeToLive < MinTimeToLive || timeToLive > MaxTimeToLive)
            throw new ArgumentOutOfRangeException(nameof(timeToLive), "A lease lasts from 100 milliseconds to 3,650 days.");
        var grant = new Command { GrantLease = (long)Math.Ceiling(timeToLive.TotalMilliseconds) };
        return (await _calls.ProposeAsync(grant, idempotencyKey, cancellationToken).ConfigureAwait(false)).Result.Lease;
    }

    /// <summary>
    /// Renews a lease. It then lasts for at least its time to live from when this method was called. That needs a log entry only
    /// after a change of leader or a long silence.
    /// </summary>
    /// <returns>Its time to live; null if the lease has ended.</returns>
    public async Task<TimeSpan?> KeepAliveAsync(long lease, CancellationToken cancellationToken = default)
    {
        var query = new KeyQuery { KeepAlive = lease };
        var result = (await _calls.QueryAsync(query, cancellationToken).ConfigureAwait(false)).Answer;
        if (result.Outcome == StoreOutcome.NeedsEntry)
        {
            var renew = new Command { RenewLease = lease };
            result = (await _calls.ProposeAsync(renew, key: null, cancellationToken).ConfigureAwait(false)).Result;
        }

        return result.Outcome == StoreOutcome.Done ? TimeSpan.FromMilliseconds(result.TimeToLive) : null;
    }

    /// <summary>Ends a lease, deletes its keys in one revision, and so releases its locks.</summary>
    /// <param name="lease">The lease.</param>
    /// <param name="idempotencyKey">Makes all calls with the same idempotency key one call; null for an independent one.</param>
    /// <param name="cancellationToken">Stops waiting; the outcome is then unknown.</param>
    /// <returns>False if the lease had ended before.</returns>
    public async Task<bool> RevokeAsync(
        long lease, IdempotencyKey? idempotencyKey = null, CancellationToken cancellationToken = default)
    {
        var revoke = new Command { RevokeLease = lease };
        var applied = await _calls.ProposeAsync(revoke, idempotencyKey, cancellationToken).ConfigureAwait(false);
        return applied.Result.Outcome == StoreOutcome.Done;
    }

    /// <summary>Reads the remaining time of a lease, and a page of its keys. This does not renew it.</summary>
    /// <param name="lease">The lease.</param>
    /// <param name="keyLimit">Maximum number of keys, up to <see cref="KeyValueStore.MaxRangeKeys"/>.</param>
    /// <param name="keysAfter">Only keys after this one; empty for the first page.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>Null if the lease has ended.</returns>
    public async Task<LeaseDetails?> GetAsync(
        long lease, int keyLimit = KeyValueStore.MaxRangeKeys, string keysAfter = "",
        CancellationToken cancellationToken = default)
    {
        var query = new KeyQuery { Lease = new LeaseQuery { Id = lease, KeyLimit = keyLimit, KeysAfter = keysAfter } };
        var result = (await _calls.QueryAsync(query, cancellationToken).ConfigureAwait(false)).Answer;
        return result.Leases is [var state] ? new LeaseDetails(InfoOf(state), [.. state.Keys], result.More) : null;
    }

    /// <summary>Lists a page of leases, in the order of their ids.</summary>
    /// <param name="limit">Maximum number of leases, up to <see cref="KeyValueStore.MaxRangeKeys"/>.</param>
    /// <param name="after">Only leases after this one: <see cref="LeasePage.Next"/> of the previous page; 0 at first.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public async Task<LeasePage> ListAsync(
        int limit = KeyValueStore.MaxRangeKeys, long after = 0, CancellationToken cancellationToken = default)
    {
        var query = new KeyQuery { Leases = new LeaseRange { Limit = limit, After = after } };
        var (index, result) = await _calls.QueryAsync(query, cancellationToken).ConfigureAwait(false);
        long? next = !result.More ? null : result.Lease != 0 ? result.Lease : result.Leases[^1].Id;
        return new LeasePage([.. result.Leases.Select(InfoOf)], next, index.Value);
    }

    private static LeaseInfo InfoOf(LeaseState state) =>
        new(state.Id, TimeSpan.FromMilliseconds(state.TimeToLive), TimeSpan.FromMilliseconds(state.Remaining), state.KeyCount);
}

/// <summary>A page of leases.</summary>
/// <param name="Leases">The leases, in the order of their ids.</param>
/// <param name="Next">The lease after which the next page starts; null on the last page.</param>
/// <param name="Index">Last log index that the page reflects.</param>
public sealed record LeasePage(IReadOnlyList<LeaseInfo> Leases, long? Next, long Index);
