using Raft.Benchmarks.Typed;
using Raft.ReplicatedActors.Projections;

namespace Raft.Benchmarks.Rows;

/// <summary>Stores nothing. It counts, because a projection that falls behind would look cheap.</summary>
internal sealed class IdleProjection : IProjection<OrderState>
{
    private long _states;

    /// <summary>The number of states that it has got, without those of new orders.</summary>
    public long States => Interlocked.Read(ref _states);

    public Task ApplyAsync(IReadOnlyList<StateChange<OrderState>> changes, long version, CancellationToken cancellationToken)
    {
        Interlocked.Add(ref _states, changes.Count(change => change.State is { Changes: > 1 }));
        return Task.CompletedTask;
    }

    public Task RemoveOlderAsync(long version, CancellationToken cancellationToken) => Task.CompletedTask;

    public Task<long?> GetVersionAsync(CancellationToken cancellationToken) => Task.FromResult<long?>(null);
}
