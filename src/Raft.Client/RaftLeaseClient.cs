using System.Runtime.CompilerServices;
using System.Text;
using Raft.Coordination;
using static System.FormattableString;

namespace Raft.Client;

/// <summary>
/// The leases of a cluster, for a caller that keeps them alive itself or lets them expire. A request that fails throws
/// <see cref="RaftRequestException"/>. Thread-safe.
/// </summary>
public sealed class RaftLeaseClient
{
    private readonly StoreCalls _calls;

    internal RaftLeaseClient(StoreCalls calls) => _calls = calls;

    /// <summary>Grants a lease. It lasts for at least its time to live from when this method was first called.</summary>
    /// <param name="timeToLive">From 100 milliseconds to 3,650 days.</param>
    /// <param name="idempotencyKey">Makes several calls one grant; by default each call has a new one.</param>
    /// <param name="cancellationToken">Ends the wait. A lease that is granted nevertheless expires.</param>
    /// <returns>The lease's id.</returns>
    /// <exception cref="ArgumentOutOfRangeException">The time to live is too short or too long.</exception>
    public async Task<long> GrantAsync(
        TimeSpan timeToLive, Guid? idempotencyKey = null, CancellationToken cancellationToken = default)
    {
        if (timeToLive < TimeSpan.FromMilliseconds(100) || timeToLive > TimeSpan.FromDays(3650))
            throw new ArgumentOutOfRangeException(nameof(timeToLive), "A lease lasts from 100 milliseconds to 3,650 days.");
        var call = new StoreCall(HttpMethod.Post, "leases")
        {
            Body = Encoding.UTF8.GetBytes(Invariant($"{{\"ttlMs\":{(long)Math.Ceiling(timeToLive.TotalMilliseconds)}}}")),
        }.Once(idempotencyKey);
        return (await _calls.RequireAsync(call, CoordinationJson.Default.GrantJson, cancellationToken).ConfigureAwait(false))
            .Json.Id;
    }

    /// <summary>
    /// Renews a lease. It then lasts for at least its time to live from when this method was called. While a node is silent, the
    /// client also asks the next one, every 200 milliseconds.
    /// </summary>
    /// <returns>Its time to live; null if the lease has ended.</returns>
    public async Task<TimeSpan?> KeepAliveAsync(long lease, CancellationToken cancellationToken = default)
    {
        var call = new StoreCall(HttpMethod.Post, $"{PathOf(lease)}/keep-alive")
        {
            Body = "{}"u8.ToArray(),
            Negative = StoreCall.NoSuchLease,
            IsUrgent = true,
        };
        var renewed = await _calls.SendAsync(call, CoordinationJson.Default.GrantJson, cancellationToken).ConfigureAwait(false);
        return renewed is null ? null : TimeSpan.FromMilliseconds(renewed.TtlMs);
    }

    /// <summary>Ends a lease, deletes its keys in one revision, and so releases its locks.</summary>
    /// <param name="lease">The lease.</param>
    /// <param name="idempotencyKey">Makes several calls one write; by default each call has a new one.</param>
    /// <param name="cancellationToken">Ends the wait. The lease may still be revoked.</param>
    /// <returns>False if the lease had ended before.</returns>
    public async Task<bool> RevokeAsync(long lease, Guid? idempotencyKey = null, CancellationToken cancellationToken = default)
    {
        var call = new StoreCall(HttpMethod.Delete, PathOf(lease)) { Negative = StoreCall.NoSuchLease }.Once(idempotencyKey);
        return await _calls.SendAsync(call, CoordinationJson.Default.RevokedJson, cancellationToken).ConfigureAwait(false)
            is not null;
    }

    /// <summary>Reads the remaining time of a lease, and a page of its keys. This does not renew it.</summary>
    /// <param name="lease">The lease.</param>
    /// <param name="keyLimit">Maximum number of keys, from 1 to 1,000.</param>
    /// <param name="keysAfter">Only keys after this one; empty for the first page.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>Null if the lease has ended.</returns>
    public async Task<LeaseDetails?> GetAsync(
        long lease, int keyLimit = 1000, string keysAfter = "", CancellationToken cancellationToken = default)
    {
        var path = Invariant($"{PathOf(lease)}?limit={keyLimit}&after={StoreCalls.Escape(keysAfter, nameof(keysAfter))}");
        var call = new StoreCall(HttpMethod.Get, path) { Negative = StoreCall.NoSuchLease };
        var page = await _calls.SendAsync(call, CoordinationJson.Default.LeaseKeysJson, cancellationToken).ConfigureAwait(false);
        return page is null ? null : new LeaseDetails(page.Lease.ToInfo(), page.Keys, More: page.Next is not null);
    }

    /// <summary>Lists the leases by their ids. Each page is a separate read, so a long list is not a snapshot.</summary>
    public async IAsyncEnumerable<LeaseInfo> ListAsync([EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        for (long? after = 0; after is not null;)
        {
            var call = new StoreCall(HttpMethod.Get, Invariant($"leases?limit=1000&after={after}"));
            var (page, _) = await _calls.RequireAsync(call, CoordinationJson.Default.LeasePageJson, cancellationToken)
                .ConfigureAwait(false);
            foreach (var lease in page.Leases) yield return lease.ToInfo();
            after = page.Next;
        }
    }

    private static string PathOf(long lease)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(lease);
        return Invariant($"leases/{lease}");
    }
}
