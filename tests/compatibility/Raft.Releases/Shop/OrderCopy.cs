using System.Collections.Concurrent;
using Raft.ReplicatedActors.Projections;

namespace Raft.Releases.Shop;

/// <summary>A projection that notes the names that it gets.</summary>
/// <param name="highest">The version that it has got so far.</param>
internal sealed class OrderCopy(long highest) : IProjection<OrderState>
{
    public ConcurrentQueue<string> Names { get; } = new();

    public long Version { get; private set; } = highest;

    /// <summary>A name whose batch fails.</summary>
    public string? Rejects { get; init; }

    public bool HasRejected { get; private set; }

    public async Task ApplyAsync(
        IReadOnlyList<StateChange<OrderState>> changes, long version, CancellationToken cancellationToken)
    {
        HasRejected |= changes.Any(change => change.Name == Rejects);
        if (HasRejected) throw new IOException("The copy is down.");
        Version = version;
        foreach (var change in changes) Names.Enqueue(change.Name);
    }

    public Task RemoveOlderAsync(long version, CancellationToken cancellationToken) => Task.CompletedTask;

    public async Task<long?> GetVersionAsync(CancellationToken cancellationToken) => Version;
}
