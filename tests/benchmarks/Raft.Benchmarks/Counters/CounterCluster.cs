using System.Diagnostics;
using Raft.Benchmarks.Method;
using Raft.Benchmarks.Processes;

namespace Raft.Benchmarks.Counters;

/// <summary>
/// Counters on three nodes, each in a process of its own. The callers run in the same processes, as those of a service do.
/// </summary>
internal sealed class CounterCluster : WorkerCluster
{
    /// <summary>The number of callers on each node that create the counters.</summary>
    private const int Creators = 64;

    private CounterCluster(string name, IEnumerable<WorkerProcess> nodes)
        : base(name, nodes)
    {
    }

    /// <summary>Returns what starts the nodes with new data, and creates the counters.</summary>
    /// <param name="system">What the nodes run: a name of <see cref="CounterNodeCommand.Systems"/>.</param>
    /// <param name="actors">The number of counters.</param>
    /// <param name="groups">The number of Raft groups.</param>
    /// <param name="build">The libraries that the nodes run.</param>
    public static Start<CounterCluster> Of(string system, int actors, int groups, Build build) => async (data, token) =>
    {
        // Each silo keeps up to 100 connections, and the server's default is 100 in all.
        var server = system == OrleansCounters.Name ? await StartServerAsync("max_connections=320") : null;
        var store = server is null ? data : await server.CreateDatabaseAsync();
        if (server is not null) await OrleansTables.CreateAsync(store, CancellationToken.None);
        var (port, program) = (RaftProcess.FreePorts(2 * ServiceHost.Count), build.Benchmark(data));
        var nodes = Enumerable.Range(0, ServiceHost.Count).Select(
            i => WorkerProcess.AsService(program, CounterNodeCommand.Name, system, $"{i}", $"{port}", store, $"{groups}"));
        var cluster = new CounterCluster(build.NameOf(system), nodes) { Server = server };
        await cluster.OrKillAsync(cluster.CreateAsync(actors, token));
        return cluster;
    };

    /// <summary>Kills the process that has a counter.</summary>
    /// <returns>The time from the SIGKILL until the counter answers a call that another process began after it.</returns>
    /// <exception cref="TimeoutException">It does not answer.</exception>
    public async Task<TimeSpan> KillOwnerAsync(CancellationToken cancellationToken)
    {
        var owner = Array.FindIndex(await AskAllAsync(CounterOrder.Has, _ => [0], cancellationToken), answer => answer is [1]);
        if (owner < 0) throw new InvalidOperationException("No process says that it has the counter.");
        var killedAt = Stopwatch.GetTimestamp();
        await KillAsync(Workers[owner]);
        await Workers[0].AskAsync(CounterOrder.UntilAnswered, [0], cancellationToken);
        return Stopwatch.GetElapsedTime(killedAt);
    }

    /// <summary>Waits until a counter answers on each node, and calls each counter once, so that all exist.</summary>
    private async Task CreateAsync(int actors, CancellationToken cancellationToken)
    {
        int StartOf(int node) => (int)((long)actors * node / ServiceHost.Count);
        await AskAllAsync(CounterOrder.UntilAnswered, _ => [0], cancellationToken);
        await AskAllAsync(CounterOrder.Each, node => [Creators, StartOf(node), StartOf(node + 1)], cancellationToken);
    }
}
