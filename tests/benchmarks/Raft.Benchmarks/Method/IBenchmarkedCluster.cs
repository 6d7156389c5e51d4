using Raft.Host.Commands.Testing;

namespace Raft.Benchmarks.Method;

/// <summary>Nodes on loopback, in processes that serve nothing else. Disposal kills them.</summary>
internal interface IBenchmarkedCluster : IAsyncDisposable
{
    /// <summary>The name under which the figures are printed.</summary>
    string Name { get; }

    /// <summary>The ids of the processes whose processor time counts, with that of their children.</summary>
    IReadOnlyCollection<int> Processes { get; }

    /// <summary>Runs a load for some time.</summary>
    Task<LoadResult> RunAsync(Load load, TimeSpan time, CancellationToken cancellationToken);

    /// <summary>Returns how long the JIT compilers of the nodes and the clients have worked.</summary>
    Task<TimeSpan> CompiledAsync(CancellationToken cancellationToken);

    /// <summary>Gets ready for a load, after other clusters had their turns.</summary>
    Task BeginTurnAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Waits until the nodes leave the processor to the next cluster.</summary>
    Task EndTurnAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
