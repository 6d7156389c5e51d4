using System.Text;
using Google.Protobuf;
using Raft.Actors.Clients.KeyValue;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Actors.StateMachines.KeyValue.Keys;
using Raft.Actors.StateMachines.KeyValue.Proto;
using Raft.Actors.Tables;
using Raft.Coordination;

namespace Raft.Actors.Clients;

/// <summary>
/// The locks and elections of a store, for a caller that owns a lease and keeps it alive itself; a <see cref="Coordinator"/> does
/// that for its callers. A lease is one contender: all who use it hold its locks together. The methods throw what those of
/// <see cref="IRaftClient"/> throw, and <see cref="ArgumentException"/> for an invalid name. Thread-safe.
/// </summary>
public sealed class LockClient
{
    /// <summary>Maximum length of a lock's name in bytes of UTF-8.</summary>
    public const int MaxNameBytes = KeyValueStore.MaxKeyBytes - LockQueues.SuffixBytes;

    private readonly StoreCalls _calls;

    internal LockClient(IRaftClient client) => _calls = new StoreCalls(client);

    /// <summary>Whether <paramref name="name"/> may be used: 1 to <see cref="MaxNameBytes"/> bytes of valid UTF-8.</summary>
    /// <param name="name">The name of a lock.</param>
    /// <param name="problem">The problem as a sentence; null if there is none.</param>
    public static bool IsValidName(string name, out string? problem)
    {
        problem = name.Length == 0 ? "The lock's name is empty; name one."
            : !RowKey.IsValidText(name) ? "The lock's name is not valid Unicode."
            : Encoding.UTF8.GetByteCount(name) is > MaxNameBytes and var bytes
                ? $"The lock's name has {bytes} bytes; at most {MaxNameBytes} are allowed."
            : null;
        return problem is null;
    }

    /// <summary>Returns the key that a lease has while it holds a lock or waits for it.</summary>
    public static string KeyOf(string name, long lease) => LockQueues.KeyOf(name, lease);

    /// <inheritdoc cref="ICoordinationStore.EnqueueAsync"/>
    public async Task<LockState> EnqueueAsync(
        string name, long lease, ReadOnlyMemory<byte> value = default, CancellationToken cancellationToken = default)
    {
        var command = new Command { Lock = ContenderOf(name, lease, value) };
        return StateOf((await _calls.ProposeAsync(command, key: null, cancellationToken).ConfigureAwait(false)).Result, lease);
    }

    /// <inheritdoc cref="ICoordinationStore.WaitForLockAsync"/>
    public async Task<LockState> WaitAsync(string name, long lease, TimeSpan wait, CancellationToken cancellationToken = default)
    {
        // Without a lease the store would wait for another holder.
        var result = await WaitAsync(name, lease, revision: 0, lease == 0 ? TimeSpan.Zero : wait, cancellationToken)
            .ConfigureAwait(false);
        return StateOf(result, lease);
    }

    /// <summary>Releases a lock, or leaves its queue. The lease goes on.</summary>
    /// <param name="name">The lock.</param>
    /// <param name="lease">The lease.</param>
    /// <param name="idempotencyKey">Makes all calls with the same idempotency key one call; null for an independent one.</param>
    /// <param name="cancellationToken">Stops waiting; the outcome is then unknown.</param>
    /// <returns>False if the lease was not in the queue.</returns>
    public async Task<bool> ReleaseAsync(
        string name, long lease, IdempotencyKey? idempotencyKey = null, CancellationToken cancellationToken = default)
    {
        var command = new Command { Delete = new Delete { Key = KeyOf(Checked(name), lease) } };
        var applied = await _calls.ProposeAsync(command, idempotencyKey, cancellationToken).ConfigureAwait(false);
        return applied.Result.Outcome == StoreOutcome.Done;
    }

    /// <summary>Changes the value of a lock's holder.</summary>
    /// <param name="name">The lock.</param>
    /// <param name="lease">The holder's lease.</param>
    /// <param name="value">The new value.</param>
    /// <param name="idempotencyKey">Makes all calls with the same idempotency key one call; null for an independent one.</param>
    /// <param name="cancellationToken">Stops waiting; the outcome is then unknown.</param>
    /// <returns>False if the lease does not hold the lock; then nothing has changed.</returns>
    public async Task<bool> ProclaimAsync(
        string name, long lease, ReadOnlyMemory<byte> value, IdempotencyKey? idempotencyKey = null,
        CancellationToken cancellationToken = default)
    {
        var command = new Command { Proclaim = ContenderOf(name, lease, value) };
        var applied = await _calls.ProposeAsync(command, idempotencyKey, cancellationToken).ConfigureAwait(false);
        return applied.Result.Outcome == StoreOutcome.Done;
    }

    /// <summary>Returns the holder of a lock; null if it is free.</summary>
    public Task<LockContender?> GetHolderAsync(string name, CancellationToken cancellationToken = default) =>
        WaitForHolderAsync(name, revision: 0, TimeSpan.Zero, cancellationToken);

    /// <inheritdoc cref="ICoordinationStore.WaitForHolderAsync"/>
    public async Task<LockContender?> WaitForHolderAsync(
        string name, long revision, TimeSpan wait, CancellationToken cancellationToken = default) =>
        HolderOf(await WaitAsync(name, lease: 0, revision, wait, cancellationToken).ConfigureAwait(false));

    /// <summary>Lists the holder of a lock and those who wait, up to <see cref="KeyValueStore.MaxRangeKeys"/>.</summary>
    /// <param name="name">The lock.</param>
    /// <param name="consistency">How recent the answer must be.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public async Task<LockContenders> GetContendersAsync(
        string name, ReadConsistency consistency = ReadConsistency.Linearizable, CancellationToken cancellationToken = default)
    {
        var query = new KeyQuery { Contenders = Checked(name) };
        var (index, result) = await _calls.QueryAsync(query, cancellationToken, consistency).ConfigureAwait(false);
        return new LockContenders([.. result.Contenders.Select(ContenderOf)], result.More, index.Value);
    }

    /// <summary>Lists a page of the locks that are held, in the ordinal order of their names.</summary>
    /// <param name="prefix">Only names with this prefix; empty for all.</param>
    /// <param name="limit">Maximum number of locks, up to <see cref="KeyValueStore.MaxRangeKeys"/>.</param>
    /// <param name="after">Only names after this one: <see cref="LockPage.Next"/> of the previous page; empty at first.</param>
    /// <param name="consistency">How recent the answer must be.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public async Task<LockPage> ListAsync(
        string prefix = "", int limit = KeyValueStore.MaxRangeKeys, string after = "",
        ReadConsistency consistency = ReadConsistency.Linearizable, CancellationToken cancellationToken = default)
    {
        var query = new KeyQuery { Locks = new LockRange { Prefix = prefix, Limit = limit, After = after } };
        var (index, result) = await _calls.QueryAsync(query, cancellationToken, consistency).ConfigureAwait(false);
        static LockInfo InfoOf(LockItem one) => new(LockQueues.NameOf(one.Holder.Key), ContenderOf(one.Holder), one.Waiters);
        LockInfo[] locks = [.. result.Locks.Select(InfoOf)];
        return new LockPage(locks, result.More ? locks[^1].Name : null, index.Value);
    }

    private static string Checked(string name) =>
        IsValidName(name, out var problem) ? name : throw new ArgumentException(problem, nameof(name));

    private static Contender ContenderOf(string name, long lease, ReadOnlyMemory<byte> value) =>
        new() { Name = Checked(name), Lease = lease, Value = UnsafeByteOperations.UnsafeWrap(value) };

    private static LockContender ContenderOf(Item item) =>
        new(item.Key, item.Lease, StoredKey.Of(item).CreateRevision, item.Value.Memory, item.Revision);

    private static LockContender? HolderOf(StoreResult result) => result.Holder is { } holder ? ContenderOf(holder) : null;

    private static LockState StateOf(StoreResult result, long lease) => new(
        result.Token == 0 ? LockStatus.Absent : result.Holder.Lease == lease ? LockStatus.Held : LockStatus.Waiting,
        result.Token,
        HolderOf(result));

    private async Task<StoreResult> WaitAsync(
        string name, long lease, long revision, TimeSpan wait, CancellationToken cancellationToken)
    {
        var milliseconds = wait == Timeout.InfiniteTimeSpan ? int.MaxValue : (long)Math.Ceiling(wait.TotalMilliseconds);
        var query = new LockWait { Name = Checked(name), Lease = lease, Revision = revision, Milliseconds = milliseconds };
        return (await _calls.QueryAsync(new KeyQuery { Wait = query }, cancellationToken).ConfigureAwait(false)).Answer;
    }
}

/// <summary>A page of locks.</summary>
/// <param name="Locks">The locks, in order.</param>
/// <param name="Next">The name after which the next page starts; null on the last page.</param>
/// <param name="Index">Last log index that the page reflects.</param>
public sealed record LockPage(IReadOnlyList<LockInfo> Locks, string? Next, long Index);
