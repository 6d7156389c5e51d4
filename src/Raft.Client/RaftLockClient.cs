using System.Runtime.CompilerServices;
using Raft.Coordination;
using static System.FormattableString;

namespace Raft.Client;

/// <summary>
/// The locks and elections of a cluster, for a caller that owns a lease and keeps it alive itself; a <see cref="Coordinator"/>
/// does that for its callers. A lease is one contender: all who use it hold its locks together. A request that fails throws
/// <see cref="RaftRequestException"/>; a wait comes on top of the client's timeout. Thread-safe.
/// </summary>
public sealed class RaftLockClient
{
    private static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(30);

    private readonly StoreCalls _calls;

    internal RaftLockClient(StoreCalls calls) => _calls = calls;

    /// <inheritdoc cref="ICoordinationStore.EnqueueAsync"/>
    public async Task<LockState> EnqueueAsync(
        string name, long lease, ReadOnlyMemory<byte> value = default, CancellationToken cancellationToken = default)
    {
        var call = new StoreCall(HttpMethod.Put, PathOf("locks", name, lease)) { Body = value, Negative = StoreCall.NoSuchLease };
        var state = await _calls.SendAsync(call, CoordinationJson.Default.LockState, cancellationToken).ConfigureAwait(false);
        return state ?? new LockState(LockStatus.Absent, FencingToken: 0, Holder: null);
    }

    /// <inheritdoc cref="ICoordinationStore.WaitForLockAsync"/>
    public Task<LockState> WaitAsync(string name, long lease, TimeSpan wait, CancellationToken cancellationToken = default) =>
        WaitAsync(PathOf("holders", name, lease), wait, cancellationToken);

    /// <summary>Releases a lock, or leaves its queue. The lease goes on.</summary>
    /// <param name="name">The lock.</param>
    /// <param name="lease">The lease.</param>
    /// <param name="idempotencyKey">Makes several calls one write; by default each call has a new one.</param>
    /// <param name="cancellationToken">Ends the wait. The lock may still be released.</param>
    /// <returns>False if the lease was not in the queue.</returns>
    public Task<bool> ReleaseAsync(
        string name, long lease, Guid? idempotencyKey = null, CancellationToken cancellationToken = default) => ChangeAsync(
        new StoreCall(HttpMethod.Delete, PathOf("locks", name, lease)) { Negative = StoreCall.NoSuchKey },
        idempotencyKey,
        cancellationToken);

    /// <summary>Changes the value of a lock's holder.</summary>
    /// <param name="name">The lock.</param>
    /// <param name="lease">The holder's lease.</param>
    /// <param name="value">The new value.</param>
    /// <param name="idempotencyKey">Makes several calls one write; by default each call has a new one.</param>
    /// <param name="cancellationToken">Ends the wait. The value may still be changed.</param>
    /// <returns>False if the lease does not hold the lock; then nothing has changed.</returns>
    public Task<bool> ProclaimAsync(
        string name, long lease, ReadOnlyMemory<byte> value, Guid? idempotencyKey = null,
        CancellationToken cancellationToken = default) => ChangeAsync(
        new StoreCall(HttpMethod.Put, PathOf("holders", name, lease)) { Body = value, Negative = StoreCall.ConditionFailed },
        idempotencyKey,
        cancellationToken);

    /// <summary>Returns the holder of a lock; null if it is free.</summary>
    public Task<LockContender?> GetHolderAsync(string name, CancellationToken cancellationToken = default) =>
        WaitForHolderAsync(name, revision: 0, TimeSpan.Zero, cancellationToken);

    /// <inheritdoc cref="ICoordinationStore.WaitForHolderAsync"/>
    public async Task<LockContender?> WaitForHolderAsync(
        string name, long revision, TimeSpan wait, CancellationToken cancellationToken = default)
    {
        var path = Invariant($"holders/{StoreCalls.Segment(name, nameof(name))}?revision={revision}");
        return (await WaitAsync(path, wait, cancellationToken).ConfigureAwait(false)).Holder;
    }

    /// <summary>Lists the holder of a lock and those who wait, up to 1,000.</summary>
    public async Task<LockContenders> GetContendersAsync(string name, CancellationToken cancellationToken = default)
    {
        var call = new StoreCall(HttpMethod.Get, $"locks/{StoreCalls.Segment(name, nameof(name))}");
        var (queue, index) = await _calls.RequireAsync(call, CoordinationJson.Default.ContendersJson, cancellationToken)
            .ConfigureAwait(false);
        return new LockContenders(queue.Contenders, queue.More, index);
    }

    /// <summary>Lists the locks with a prefix that are held, in order. Each page is a separate read.</summary>
    public async IAsyncEnumerable<LockInfo> ListAsync(
        string prefix = "", [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        var path = $"locks?limit=1000&prefix={StoreCalls.Escape(prefix, nameof(prefix))}";
        for (var after = ""; after is not null;)
        {
            var call = new StoreCall(HttpMethod.Get, $"{path}&after={Uri.EscapeDataString(after)}");
            var (page, _) = await _calls.RequireAsync(call, CoordinationJson.Default.LockPageJson, cancellationToken)
                .ConfigureAwait(false);
            foreach (var held in page.Locks) yield return held;
            after = page.Next;
        }
    }

    private static string PathOf(string route, string name, long lease)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(lease);
        return Invariant($"{route}/{StoreCalls.Segment(name, nameof(name))}?lease={lease}");
    }

    private async Task<bool> ChangeAsync(StoreCall call, Guid? idempotencyKey, CancellationToken cancellationToken)
    {
        var once = call.Once(idempotencyKey);
        return await _calls.SendAsync(once, CoordinationJson.Default.LockChangeJson, cancellationToken).ConfigureAwait(false)
            is not null;
    }

    private async Task<LockState> WaitAsync(string path, TimeSpan wait, CancellationToken cancellationToken)
    {
        var call = new StoreCall(HttpMethod.Get, path)
        {
            Wait = wait == Timeout.InfiniteTimeSpan ? LongestWait : new(Math.Clamp(wait.Ticks, 0, LongestWait.Ticks)),
        };
        return (await _calls.RequireAsync(call, CoordinationJson.Default.LockState, cancellationToken).ConfigureAwait(false))
            .Json;
    }
}
