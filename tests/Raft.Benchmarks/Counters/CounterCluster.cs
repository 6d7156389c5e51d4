using System.Diagnostics;

namespace Raft.Benchmarks.Counters;

/// <summary>
/// Counters on three nodes, each in a process of its own. The callers run in the same processes, as those of a service do.
/// </summary>
internal sealed class CounterCluster : IAsyncDisposable
{
    /// <summary>The number of nodes.</summary>
    public const int Size = 3;

    /// <summary>The number of callers on each node that create the counters.</summary>
    private const int Creators = 64;

    /// <summary>The share of the time below which the JIT compilers of all nodes together count as quiet.</summary>
    private const double QuietShare = 0.05;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(10);

    private readonly CounterProcess[] _nodes;
    private readonly int[] _processes;

    private CounterCluster(CounterProcess[] nodes, int[] servers)
    {
        _nodes = nodes;
        _processes = [.. nodes.Select(node => node.Id), .. servers];
    }

    /// <summary>Starts the nodes, and waits until a counter answers on each of them.</summary>
    /// <param name="system">What the nodes run: a name of <see cref="CounterNodeCommand.Systems"/>.</param>
    /// <param name="data">Where the counters are: see <see cref="CounterNode.Data"/>.</param>
    /// <param name="groups">The number of Raft groups.</param>
    /// <param name="servers">The ids of other processes that work for the nodes, such as a database server.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="TimeoutException">A node does not answer.</exception>
    public static async Task<CounterCluster> StartAsync(
        string system, string data, int groups, int[] servers, CancellationToken cancellationToken)
    {
        var firstPort = $"{RaftProcess.FreePorts(2 * Size)}";
        var cluster = new CounterCluster(
            [.. Enumerable.Range(0, Size).Select(i => CounterProcess.Start(system, $"{i}", firstPort, data, $"{groups}"))],
            servers);
        try
        {
            await cluster.AskAllAsync(CounterOrder.UntilAnswered, _ => [0], cancellationToken);
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    /// <summary>Calls each counter once, so that all exist.</summary>
    /// <param name="actors">The number of counters.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="TimeoutException">It takes too long.</exception>
    public Task CreateAsync(int actors, CancellationToken cancellationToken)
    {
        int StartOf(int node) => (int)((long)actors * node / Size);
        return AskAllAsync(CounterOrder.Each, node => [Creators, StartOf(node), StartOf(node + 1)], cancellationToken);
    }

    /// <summary>Calls random counters, with few and with many callers, until the JIT compiler has gone quiet.</summary>
    /// <param name="actors">The number of counters.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>How long that took.</returns>
    /// <exception cref="TimeoutException">It does not go quiet.</exception>
    public async Task<TimeSpan> WarmAsync(int actors, CancellationToken cancellationToken)
    {
        var clock = Stopwatch.StartNew();
        for (var before = 0L; clock.Elapsed < Patience;)
        {
            var began = clock.Elapsed;
            await MeasureAsync(actors, callers: Size, seconds: 1, cancellationToken);
            await MeasureAsync(actors, callers: Size * Creators, seconds: 2, cancellationToken);
            var compiled = (await AskAllAsync(CounterOrder.Compiled, _ => [], cancellationToken)).Sum();
            if (compiled - before < QuietShare * (clock.Elapsed - began).TotalMilliseconds) return clock.Elapsed;
            before = compiled;
        }

        throw new TimeoutException($"The JIT compiler was still busy after {Patience.TotalMinutes} minutes.");
    }

    /// <summary>Calls random counters for some time.</summary>
    /// <param name="actors">The number of counters.</param>
    /// <param name="callers">The number of callers, which are spread over the nodes.</param>
    /// <param name="seconds">For how long.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="TimeoutException">It takes too long.</exception>
    public async Task<CounterFigure> MeasureAsync(int actors, int callers, int seconds, CancellationToken cancellationToken)
    {
        var used = ProcessorTime.Of(_processes);
        var clock = Stopwatch.StartNew();
        var answers = await AskAllAsync(
            CounterOrder.Random, node => [(callers + Size - 1 - node) / Size, actors, seconds], cancellationToken);
        var elapsed = clock.Elapsed;
        var calls = answers.Sum();
        return new CounterFigure(
            calls / elapsed.TotalSeconds, (ProcessorTime.Of(_processes) - used).TotalMicroseconds / calls);
    }

    /// <summary>Kills the process that has a counter.</summary>
    /// <returns>The time from the SIGKILL until the counter answers a call that another process began after it.</returns>
    /// <exception cref="TimeoutException">It does not answer.</exception>
    public async Task<TimeSpan> KillOwnerAsync(CancellationToken cancellationToken)
    {
        var owner = Array.IndexOf(await AskAllAsync(CounterOrder.Has, _ => [0], cancellationToken), 1);
        if (owner < 0) throw new InvalidOperationException("No process says that it has the counter.");
        var killedAt = Stopwatch.GetTimestamp();
        await _nodes[owner].KillAsync();
        await _nodes[(owner + 1) % Size].AskAsync(CounterOrder.UntilAnswered, 0).WaitAsync(Patience, cancellationToken);
        return Stopwatch.GetElapsedTime(killedAt);
    }

    /// <summary>Kills the nodes.</summary>
    public async ValueTask DisposeAsync() => await Task.WhenAll(_nodes.Select(node => node.DisposeAsync().AsTask()));

    private Task<long[]> AskAllAsync(string order, Func<int, int[]> numbers, CancellationToken cancellationToken) =>
        Task.WhenAll(_nodes.Select((node, i) => node.AskAsync(order, numbers(i)))).WaitAsync(Patience, cancellationToken);
}

/// <summary>The result of a load.</summary>
/// <param name="CallsPerSecond">Calls that were answered, per second.</param>
/// <param name="Microseconds">The processor time of all processes per call.</param>
internal readonly record struct CounterFigure(double CallsPerSecond, double Microseconds);
