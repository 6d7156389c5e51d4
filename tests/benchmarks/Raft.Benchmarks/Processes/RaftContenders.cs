using Raft.Benchmarks.Locks;
using Raft.Client;
using Raft.Coordination;

namespace Raft.Benchmarks.Processes;

/// <summary>Contenders with a client of Raft.Client each.</summary>
/// <param name="urls">The nodes that they use in turn.</param>
/// <param name="count">The number of contenders.</param>
internal sealed class RaftContenders(IReadOnlyList<string> urls, int count) : IContenders, IDisposable
{
    private static readonly LockOptions Options = new() { TimeToLive = HandOvers.TimeToLive };

    private readonly RaftKeyValueClient[] _clients =
        [.. Enumerable.Range(0, count).Select(i => new RaftKeyValueClient($"Endpoints={urls[i % urls.Count]}"))];

    /// <inheritdoc/>
    public Acquire WithNewLeases(int contender) => async () =>
    {
        var handle = await _clients[contender].Coordinator.AcquireAsync(HandOvers.Lock, Options);
        return () => handle.DisposeAsync().AsTask();
    };

    /// <inheritdoc/>
    public async Task<Acquire> WithOneLeaseAsync(int contender)
    {
        var locks = _clients[contender].Locks;
        var lease = await _clients[contender].Leases.GrantAsync(HandOvers.TimeToLive);
        return async () =>
        {
            var state = await locks.EnqueueAsync(HandOvers.Lock, lease);
            while (state.Status == LockStatus.Waiting)
                state = await locks.WaitAsync(HandOvers.Lock, lease, Timeout.InfiniteTimeSpan);
            return state.Status == LockStatus.Held
                ? () => locks.ReleaseAsync(HandOvers.Lock, lease)
                : throw new InvalidOperationException($"Lease {lease} has ended.");
        };
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach (var client in _clients) client.Dispose();
    }
}
