using Google.Protobuf;
using Raft.Actors.Clients.KeyValue;
using Raft.Actors.Dispatching;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Actors.StateMachines.KeyValue.Keys;
using Raft.Actors.StateMachines.KeyValue.Proto;
using Raft.Actors.StateMachines.KeyValue.Transactions;
using Raft.Coordination;

namespace Raft.Actors.Clients;

/// <summary>Reads and writes a group whose state machine is the <see cref="KeyValueStore"/>. Thread-safe.</summary>
/// <example>
/// <code>
/// var store = new KeyValueClient(client);
/// var write = await store.PutAsync("colour", "red"u8.ToArray(), WriteCondition.Absent);
/// var read = await store.GetAsync("colour");
/// </code>
/// </example>
/// <param name="client">
/// The client of the group, whose exceptions all methods throw (<see cref="IRaftClient"/>). The caller disposes of it.
/// </param>
public sealed class KeyValueClient(IRaftClient client)
{
    /// <summary>The leases, for a caller that keeps them alive itself or lets them expire.</summary>
    public LeaseClient Leases => field ??= new LeaseClient(client);

    /// <summary>The locks and elections, for a caller that owns a lease.</summary>
    public LockClient Locks => field ??= new LockClient(client);

    /// <summary>Leases that are kept alive, and locks and elections with a handle.</summary>
    public Coordinator Coordinator => field ??= new Coordinator(AsCoordinationStore(), SpareTime.Instance);

    /// <summary>Returns the leases and locks as the interface that does not depend on the transport.</summary>
    internal ICoordinationStore AsCoordinationStore() => new GroupCoordination(Leases, Locks);

    /// <summary>Sets a key. If it had a lease or a time to live, it has none afterwards.</summary>
    /// <param name="key">1 to <see cref="KeyValueStore.MaxKeyBytes"/> bytes of UTF-8.</param>
    /// <param name="value">The value.</param>
    /// <param name="condition">The condition under which the write happens.</param>
    /// <param name="idempotencyKey">
    /// Makes all writes with the same idempotency key one write; null for an independent write.
    /// </param>
    /// <param name="cancellationToken">Stops waiting; the outcome is then unknown.</param>
    /// <returns>The outcome, and the key's revision.</returns>
    /// <exception cref="ArgumentException">The key is not valid.</exception>
    public Task<KeyValueWrite> PutAsync(
        string key,
        ReadOnlyMemory<byte> value,
        WriteCondition condition,
        IdempotencyKey? idempotencyKey = null,
        CancellationToken cancellationToken = default)
    {
        Check(key);
        var put = new Put { Key = key, Value = UnsafeByteOperations.UnsafeWrap(value) };
        if (condition.ExpectedRevision is { } revision) put.ExpectedRevision = revision;
        return WriteAsync(new Command { Put = put }, idempotencyKey, cancellationToken);
    }

    /// <summary>Sets a key that is deleted when a lease ends.</summary>
    /// <param name="key">1 to <see cref="KeyValueStore.MaxKeyBytes"/> bytes of UTF-8.</param>
    /// <param name="value">The value.</param>
    /// <param name="lease">The lease.</param>
    /// <param name="condition">The condition under which the write happens.</param>
    /// <param name="idempotencyKey">
    /// Makes all writes with the same idempotency key one write; null for an independent write.
    /// </param>
    /// <param name="cancellationToken">Stops waiting; the outcome is then unknown.</param>
    /// <returns>The outcome, and the key's revision.</returns>
    /// <exception cref="ArgumentException">The key is not valid.</exception>
    /// <exception cref="LeaseNotFoundException">The lease has ended; nothing has changed.</exception>
    public async Task<KeyValueWrite> PutWithLeaseAsync(
        string key,
        ReadOnlyMemory<byte> value,
        long lease,
        WriteCondition condition = default,
        IdempotencyKey? idempotencyKey = null,
        CancellationToken cancellationToken = default)
    {
        Check(key);
        if (lease == 0) throw new LeaseNotFoundException(lease);
        var put = KeyOperation.Put(key, value, lease);
        return await WriteAsync(put, condition, idempotencyKey, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Sets a key that is deleted after a time, unless it is put again before.</summary>
    /// <param name="key">1 to <see cref="KeyValueStore.MaxKeyBytes"/> bytes of UTF-8.</param>
    /// <param name="value">The value.</param>
    /// <param name="timeToLive">From <see cref="LeaseClient.MinTimeToLive"/> to <see cref="LeaseClient.MaxTimeToLive"/>.</param>
    /// <param name="condition">The condition under which the write happens.</param>
    /// <param name="idempotencyKey">
    /// Makes all writes with the same idempotency key one write; null for an independent write.
    /// </param>
    /// <param name="cancellationToken">Stops waiting; the outcome is then unknown.</param>
    /// <returns>The outcome, and the key's revision.</returns>
    /// <exception cref="ArgumentException">The key or the time to live is not valid.</exception>
    /// <exception cref="RequestRefusedException">A member runs an earlier release; nothing has changed.</exception>
    public Task<KeyValueWrite> PutWithTimeToLiveAsync(
        string key,
        ReadOnlyMemory<byte> value,
        TimeSpan timeToLive,
        WriteCondition condition = default,
        IdempotencyKey? idempotencyKey = null,
        CancellationToken cancellationToken = default)
    {
        Check(key);
        return WriteAsync(KeyOperation.PutWithTimeToLive(key, value, timeToLive), condition, idempotencyKey, cancellationToken);
    }

    /// <summary>Executes a transaction. One that can only read and has no idempotency key is a linearizable query.</summary>
    /// <param name="transaction">The transaction.</param>
    /// <param name="idempotencyKey">
    /// Makes all transactions with the same idempotency key one transaction; null for an independent one.
    /// </param>
    /// <param name="cancellationToken">Stops waiting; the outcome is then unknown.</param>
    /// <exception cref="ArgumentException">A key is not valid or is written twice, or there are too many operations.</exception>
    /// <exception cref="LeaseNotFoundException">A put names a lease that has ended; nothing has changed.</exception>
    /// <exception cref="RequestRefusedException">It would read or delete too much; nothing has changed.</exception>
    public async Task<TransactionResult> TransactAsync(
        Transaction transaction, IdempotencyKey? idempotencyKey = null, CancellationToken cancellationToken = default)
    {
        var (txn, calls) = (TransactionCodec.ToProto(transaction), new StoreCalls(client));
        if (TransactionRules.Problem(txn) is { } problem) throw new ArgumentException(problem, nameof(transaction));
        if (idempotencyKey is null && TransactionRules.OnlyReads(txn))
        {
            var (index, read) = await calls.QueryAsync(new KeyQuery { Txn = txn }, cancellationToken).ConfigureAwait(false);
            if (read.Outcome != StoreOutcome.NeedsEntry) return TransactionCodec.ResultOf(read, index.Value);
        }

        var command = TransactionCodec.CommandOf(txn);
        var applied = await calls.ProposeAsync(command, idempotencyKey, cancellationToken).ConfigureAwait(false);
        return TransactionCodec.ResultOf(applied.Result, applied.Index.Value) with { Term = applied.Term.Value };
    }

    /// <summary>Removes all keys with a prefix, in one revision.</summary>
    /// <param name="prefix">The prefix, which must not be empty.</param>
    /// <param name="idempotencyKey">
    /// Makes all writes with the same idempotency key one write; null for an independent write.
    /// </param>
    /// <param name="cancellationToken">Stops waiting; the outcome is then unknown.</param>
    /// <returns>The number of keys that were removed.</returns>
    /// <exception cref="ArgumentException">The prefix is not valid.</exception>
    /// <exception cref="RequestRefusedException">
    /// There are more than <see cref="KeyValueStore.MaxDeletedKeys"/>. <see cref="KeyOperation.DeletePrefix"/> takes a limit.
    /// </exception>
    public async Task<int> DeletePrefixAsync(
        string prefix, IdempotencyKey? idempotencyKey = null, CancellationToken cancellationToken = default)
    {
        var delete = new Transaction { Then = [KeyOperation.DeletePrefix(prefix)] };
        return (await TransactAsync(delete, idempotencyKey, cancellationToken).ConfigureAwait(false)).Results[0].Deleted;
    }

    /// <summary>Removes a key.</summary>
    /// <param name="key">The key.</param>
    /// <param name="condition">The condition under which the write happens.</param>
    /// <param name="idempotencyKey">
    /// Makes all writes with the same idempotency key one write; null for an independent write.
    /// </param>
    /// <param name="cancellationToken">Stops waiting; the outcome is then unknown.</param>
    /// <returns>The outcome, and the key's revision.</returns>
    /// <exception cref="ArgumentException">The key is not valid.</exception>
    public Task<KeyValueWrite> DeleteAsync(
        string key,
        WriteCondition condition,
        IdempotencyKey? idempotencyKey = null,
        CancellationToken cancellationToken = default)
    {
        Check(key);
        var delete = new Delete { Key = key };
        if (condition.ExpectedRevision is { } revision) delete.ExpectedRevision = revision;
        return WriteAsync(new Command { Delete = delete }, idempotencyKey, cancellationToken);
    }

    /// <summary>Reads a key.</summary>
    /// <param name="key">The key.</param>
    /// <param name="consistency">How recent the answer must be.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>The value and its revision; no value if the key does not exist.</returns>
    /// <exception cref="ArgumentException">The key is not valid.</exception>
    public async Task<KeyValueRead> GetAsync(
        string key,
        ReadConsistency consistency = ReadConsistency.Linearizable,
        CancellationToken cancellationToken = default)
    {
        Check(key);
        var answer = await QueryAsync(new KeyQuery { Get = key }, consistency, cancellationToken).ConfigureAwait(false);
        var result = GetResult.Parser.ParseFrom(answer.Answer.Span);
        return new KeyValueRead(
            result.HasValue ? result.Value.Memory : (ReadOnlyMemory<byte>?)null, result.Revision, answer.AppliedIndex.Value)
        {
            CreateRevision = result.CreateRevision,
            Version = result.Version,
            Lease = result.Lease,
            TimeToLive = TransactionCodec.TimeToLiveOf(result.TimeToLive),
            Remaining = result.HasRemaining ? TimeSpan.FromMilliseconds(result.Remaining) : null,
        };
    }

    /// <summary>Lists a page of keys, in ordinal order.</summary>
    /// <param name="prefix">Only keys with this prefix; empty for all keys.</param>
    /// <param name="limit">Maximum number of keys in the page, up to <see cref="KeyValueStore.MaxRangeKeys"/>.</param>
    /// <param name="after">
    /// Only keys after this one: <see cref="KeyPage.Next"/> of the previous page; empty for the first page.
    /// </param>
    /// <param name="consistency">How recent the answer must be.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public async Task<KeyPage> ListAsync(
        string prefix,
        int limit,
        string after = "",
        ReadConsistency consistency = ReadConsistency.Linearizable,
        CancellationToken cancellationToken = default)
    {
        var range = new StateMachines.KeyValue.Proto.Range { Prefix = prefix, Limit = limit, After = after };
        var answer = await QueryAsync(new KeyQuery { Range = range }, consistency, cancellationToken).ConfigureAwait(false);
        var result = RangeResult.Parser.ParseFrom(answer.Answer.Span);
        return new KeyPage(
            [.. result.Keys.Select(ListingOf)],
            result.More ? result.Keys[^1].Key : null,
            answer.AppliedIndex.Value);
    }

    /// <summary>Returns a client that reaches only some keys, and the locks and leases of those.</summary>
    internal KeyValueClient LimitedTo(KeyScope scope) => new(new ScopedClient(client, scope));

    internal async Task<KeyValueWrite> WriteAsync(
        Command command, IdempotencyKey? idempotencyKey, CancellationToken cancellationToken)
    {
        var bytes = command.ToByteArray();
        var applied = idempotencyKey is { } key
            ? await client.ProposeAsync(bytes, key, cancellationToken).ConfigureAwait(false)
            : await client.ProposeAsync(bytes, cancellationToken).ConfigureAwait(false);
        var result = WriteResult.Parser.ParseFrom(applied.Result.Span);
        return new KeyValueWrite(
            (WriteOutcome)result.Outcome, result.Revision, applied.Index.Value, applied.Term.Value);
    }

    internal Task<Answered<ReadOnlyMemory<byte>>> QueryAsync(
        KeyQuery query, ReadConsistency consistency, CancellationToken cancellationToken) =>
        client.QueryAsync(query.ToByteArray(), consistency, cancellationToken);

    private async Task<KeyValueWrite> WriteAsync(
        KeyOperation put, WriteCondition condition, IdempotencyKey? idempotencyKey, CancellationToken cancellationToken)
    {
        var command = TransactionCodec.CommandOf(TransactionCodec.ToProto(SinglePut.Of(put, condition)));
        var (index, term, applied) =
            await new StoreCalls(client).ProposeAsync(command, idempotencyKey, cancellationToken).ConfigureAwait(false);
        var result = TransactionCodec.ResultOf(applied, index.Value);
        var revision = result.Succeeded ? index.Value : result.Results[0].Entries is [var current] ? current.Revision : 0;
        var outcome = result.Succeeded ? WriteOutcome.Done : WriteOutcome.ConditionFailed;
        return new KeyValueWrite(outcome, revision, index.Value, term.Value);
    }

    private static KeyListing ListingOf(KeyRevision key) =>
        new(key.Key, key.Revision, key.Bytes) { Lease = key.Lease, TimeToLive = TransactionCodec.TimeToLiveOf(key.TimeToLive) };

    private static void Check(string key)
    {
        if (!KeyValueStore.IsValidKey(key, out var problem)) throw new ArgumentException(problem, nameof(key));
    }
}
