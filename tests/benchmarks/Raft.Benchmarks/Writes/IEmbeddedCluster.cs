namespace Raft.Benchmarks.Writes;

/// <summary>Three nodes in this process, one of which leads.</summary>
internal interface IEmbeddedCluster : IAsyncDisposable
{
    /// <summary>Writes through the leader, and completes when the write is acknowledged.</summary>
    /// <param name="number">The number of the request, from 0.</param>
    Task WriteAsync(int number);
}
