using System.Net;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using Raft.Coordination;

namespace Raft.Client;

/// <summary>
/// The key-value store of a cluster, over HTTP. Reads are linearizable. If a node fails, the client repeats the request at the
/// next one, a write with the same idempotency key. A request that fails throws <see cref="RaftRequestException"/>. Thread-safe;
/// use one client for each cluster.
/// </summary>
public sealed class RaftKeyValueClient : IDisposable
{
    private readonly ConnectionSettings _settings;
    private readonly TimeProvider _time;
    private readonly Failover _nodes;
    private readonly StoreCalls _calls;

    /// <summary>Creates a client. It connects at its first request.</summary>
    /// <param name="connectionString"><c>Endpoints=URL,URL,…</c>, and optionally Token, CaFile, Timeout and ApiPrefix.</param>
    /// <exception cref="ArgumentException">The connection string is invalid.</exception>
    public RaftKeyValueClient(string connectionString)
        : this(new ConnectionSettings(connectionString), handler: null, TimeProvider.System)
    {
    }

    internal RaftKeyValueClient(ConnectionSettings settings, HttpMessageHandler? handler, TimeProvider time)
    {
        var http = new HttpClient(handler ?? settings.CreateHandler()) { Timeout = Timeout.InfiniteTimeSpan };
        (_settings, _time) = (settings, time);
        _nodes = new Failover([.. settings.Apis.Select(api => new NodeEndpoint(api, http))], time);
        _calls = new StoreCalls(settings, _nodes, time);
        (Leases, Locks) = (new RaftLeaseClient(_calls), new RaftLockClient(_calls));
        Coordinator = new Coordinator(AsCoordinationStore(), time);
    }

    /// <summary>The leases, for a caller that keeps them alive itself or lets them expire.</summary>
    public RaftLeaseClient Leases { get; }

    /// <summary>The locks and elections, for a caller that owns a lease.</summary>
    public RaftLockClient Locks { get; }

    /// <summary>Leases that are kept alive, and locks and elections with a handle. Dispose of the handles first.</summary>
    public Coordinator Coordinator { get; }

    /// <summary>Returns the leases and locks as the interface that does not depend on the transport.</summary>
    internal ICoordinationStore AsCoordinationStore() => new HttpCoordination(Leases, Locks, _calls);

    /// <summary>Returns the value of a key; null if the key does not exist.</summary>
    public async Task<StoredValue?> GetAsync(string key, CancellationToken cancellationToken = default)
    {
        var answer = await SendAsync(new(HttpMethod.Get, PathOf(key)), cancellationToken).ConfigureAwait(false);
        var (version, created, lease) = answer.Key;
        return answer.Status == HttpStatusCode.OK
            ? new StoredValue(answer.Body, answer.Revision)
            {
                Version = version,
                CreateRevision = created,
                Lease = lease,
                TimeToLive = answer.TimeToLive.Whole,
                Remaining = answer.TimeToLive.Remaining,
            }
            : null;
    }

    /// <summary>Writes a key. If it had a lease or a time to live, it has none afterwards.</summary>
    /// <param name="key">The key.</param>
    /// <param name="value">The value. A text is stored as UTF-8.</param>
    /// <param name="ifRevision">The revision that the key must have; 0 if it must not exist; null for no condition.</param>
    /// <param name="idempotencyKey">Makes several calls one write; by default each call has a new one.</param>
    /// <param name="cancellationToken">Ends the wait. The write may still be applied.</param>
    /// <returns>The new revision; null if the condition failed.</returns>
    public async Task<long?> PutAsync(
        string key, ReadOnlyMemory<byte> value, long? ifRevision = null, Guid? idempotencyKey = null,
        CancellationToken cancellationToken = default)
    {
        var write = Write(HttpMethod.Put, key, ifRevision, idempotencyKey) with { Body = value };
        var answer = await SendAsync(write, cancellationToken).ConfigureAwait(false);
        return answer.Status == HttpStatusCode.OK ? answer.Revision : null;
    }

    /// <inheritdoc cref="PutAsync(string, ReadOnlyMemory{byte}, long?, Guid?, CancellationToken)"/>
    public Task<long?> PutAsync(
        string key, string value, long? ifRevision = null, Guid? idempotencyKey = null,
        CancellationToken cancellationToken = default) =>
        PutAsync(key, Encoding.UTF8.GetBytes(value), ifRevision, idempotencyKey, cancellationToken);

    /// <summary>Writes a key that is deleted when a lease ends.</summary>
    /// <param name="key">The key.</param>
    /// <param name="value">The value.</param>
    /// <param name="lease">The lease.</param>
    /// <param name="ifRevision">The revision that the key must have; 0 if it must not exist; null for no condition.</param>
    /// <param name="idempotencyKey">Makes several calls one write; by default each call has a new one.</param>
    /// <param name="cancellationToken">Ends the wait. The write may still be applied.</param>
    /// <returns>The new revision; null if the condition failed.</returns>
    /// <exception cref="RaftRequestException">With the status 404, the lease has ended.</exception>
    public async Task<long?> PutWithLeaseAsync(
        string key, ReadOnlyMemory<byte> value, long lease, long? ifRevision = null, Guid? idempotencyKey = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(key);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(lease);
        var put = KeyOperation.Put(key, value, lease);
        return await WriteAsync(put, ifRevision, idempotencyKey, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Writes a key that is deleted after a time, unless it is written again before.</summary>
    /// <param name="key">The key.</param>
    /// <param name="value">The value.</param>
    /// <param name="timeToLive">From 100 milliseconds to 3,650 days.</param>
    /// <param name="ifRevision">The revision that the key must have; 0 if it must not exist; null for no condition.</param>
    /// <param name="idempotencyKey">Makes several calls one write; by default each call has a new one.</param>
    /// <param name="cancellationToken">Ends the wait. The write may still be applied.</param>
    /// <returns>The new revision; null if the condition failed.</returns>
    public async Task<long?> PutWithTimeToLiveAsync(
        string key, ReadOnlyMemory<byte> value, TimeSpan timeToLive, long? ifRevision = null, Guid? idempotencyKey = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(key);
        var put = KeyOperation.PutWithTimeToLive(key, value, timeToLive);
        return await WriteAsync(put, ifRevision, idempotencyKey, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Executes a transaction. One that can only read and has no idempotency key needs no log entry.</summary>
    /// <param name="transaction">The transaction.</param>
    /// <param name="idempotencyKey">Makes several calls one transaction; by default each write has a new one.</param>
    /// <param name="cancellationToken">Ends the wait. The transaction may still be executed.</param>
    /// <exception cref="RaftRequestException">With the status 404, a put names a lease that has ended.</exception>
    public async Task<TransactionResult> TransactAsync(
        Transaction transaction, Guid? idempotencyKey = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(transaction);
        var isRead = transaction.Then.Concat(transaction.Else)
            .All(operation => operation.Kind is KeyOperationKind.Get or KeyOperationKind.GetPrefix);
        var call = new StoreCall(HttpMethod.Post, "txn") { Body = TransactionJson.Of(transaction), IsRead = isRead };
        if (!isRead || idempotencyKey is not null) call = call.Once(idempotencyKey);
        return (await _calls.RequireAsync(call, CoordinationJson.Default.TransactionResultJson, cancellationToken)
            .ConfigureAwait(false)).Json.ToResult();
    }

    /// <summary>Deletes all keys with a prefix in one revision, or none if there are more than 100,000.</summary>
    /// <param name="prefix">The prefix, which must not be empty.</param>
    /// <param name="idempotencyKey">Makes several calls one write; by default each call has a new one.</param>
    /// <param name="cancellationToken">Ends the wait. The keys may still be deleted.</param>
    /// <returns>The number of keys that were deleted.</returns>
    public async Task<int> DeletePrefixAsync(
        string prefix, Guid? idempotencyKey = null, CancellationToken cancellationToken = default)
    {
        var delete = new Transaction { Then = [KeyOperation.DeletePrefix(prefix)] };
        return (await TransactAsync(delete, idempotencyKey, cancellationToken).ConfigureAwait(false)).Results[0].Deleted;
    }

    /// <summary>Deletes a key.</summary>
    /// <param name="key">The key.</param>
    /// <param name="ifRevision">The revision that the key must have, at least 1; null for no condition.</param>
    /// <param name="idempotencyKey">Makes several calls one write; by default each call has a new one.</param>
    /// <param name="cancellationToken">Ends the wait. The key may still be deleted.</param>
    /// <returns>False if the key does not exist, or the condition failed.</returns>
    public async Task<bool> DeleteAsync(
        string key, long? ifRevision = null, Guid? idempotencyKey = null, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfZero(ifRevision ?? 1, nameof(ifRevision));
        var write = Write(HttpMethod.Delete, key, ifRevision, idempotencyKey);
        var answer = await SendAsync(write, cancellationToken).ConfigureAwait(false);
        return answer.Status == HttpStatusCode.OK;
    }

    /// <summary>Lists the keys with a prefix, in order. Each page is a separate read, so a long list is not a snapshot.</summary>
    public async IAsyncEnumerable<string> ListAsync(
        string prefix = "", [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        for (var cursor = ""; cursor is not null;)
        {
            var path = $"kv?prefix={Uri.EscapeDataString(prefix)}&cursor={cursor}";
            var answer = await SendAsync(new(HttpMethod.Get, path), cancellationToken).ConfigureAwait(false);
            var page = JsonSerializer.Deserialize(answer.Body, ApiJson.Default.KeyPage)!;
            foreach (var listed in page.Keys) yield return listed.Key;
            cursor = page.Cursor;
        }
    }

    /// <summary>
    /// Returns a log index that covers all acknowledged writes. To keep a copy of keys, get it, read the keys, and then watch
    /// after it.
    /// </summary>
    public async Task<long> GetIndexAsync(CancellationToken cancellationToken = default) =>
        (await SendAsync(new(HttpMethod.Get, "kv?limit=1"), cancellationToken).ConfigureAwait(false)).Index;

    /// <summary>
    /// Returns each change of the keys with a prefix once, in log order, until it is cancelled. If a node fails, the watch
    /// resumes at the next one without a gap; once it has begun, it outlasts an outage of any length.
    /// </summary>
    /// <param name="prefix">The start of the keys; empty for all.</param>
    /// <param name="after">
    /// The log index after which to begin, such as <see cref="KeyChange.ResumeAfter"/>; null for the time at which the
    /// enumeration connects.
    /// </param>
    /// <param name="cancellationToken">Ends the watch.</param>
    /// <exception cref="RaftRequestException">
    /// No node began the watch in time, or one refused it. With the status <see cref="HttpStatusCode.Gone"/>, the cluster no
    /// longer has the next change: read the keys again.
    /// </exception>
    public IAsyncEnumerable<KeyChange> WatchAsync(
        string prefix = "", long? after = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(prefix);
        ArgumentOutOfRangeException.ThrowIfNegative(after ?? 0, nameof(after));
        return new StoreWatch(_settings, _nodes, _time, prefix, after).ReadAsync(cancellationToken);
    }

    /// <summary>Closes the connections.</summary>
    public void Dispose() => _nodes.Dispose();

    private async Task<long?> WriteAsync(
        KeyOperation put, long? ifRevision, Guid? idempotencyKey, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(ifRevision ?? 0, nameof(ifRevision));
        var transaction = new Transaction
        {
            If = ifRevision is { } revision ? [Compare.Revision(put.Key, CompareOperator.Equal, revision)] : [],
            Then = [put],
        };
        var result = await TransactAsync(transaction, idempotencyKey, cancellationToken).ConfigureAwait(false);
        return result.Succeeded ? result.Index : null;
    }

    private Task<Answer> SendAsync(StoreCall call, CancellationToken cancellationToken) =>
        _nodes.SendAsync(new StoreAttempts(_settings, _time, call), cancellationToken);

    private static StoreCall Write(HttpMethod method, string key, long? ifRevision, Guid? idempotencyKey)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(ifRevision ?? 0, nameof(ifRevision));
        return new StoreCall(method, PathOf(key)) { IfRevision = ifRevision }.Once(idempotencyKey);
    }

    private static string PathOf(string key) => $"kv/{StoreCalls.Segment(key, nameof(key))}";
}
