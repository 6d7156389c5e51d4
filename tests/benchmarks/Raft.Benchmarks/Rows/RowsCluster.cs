using System.Diagnostics;
using Raft.Benchmarks.Method;
using Raft.Benchmarks.Processes;
using Raft.Host.Commands.Testing;

namespace Raft.Benchmarks.Rows;

/// <summary>Processes that run a <see cref="RowsNode"/> each, and have their data.</summary>
internal sealed class RowsCluster(string name, RowsKind kind, MemoryLimit? limit) : IBenchmarkedCluster
{
    private readonly List<WorkerProcess> _nodes = [];
    private PostgresServer? _server;
    private long _writes;

    public string Name => name;

    public IReadOnlyCollection<int> Processes =>
        [.. _nodes.Select(node => node.Id), .. _server is null ? [] : (int[])[_server.ProcessId]];

    /// <param name="name">The name under which the figures are printed.</param>
    /// <param name="kind">What the nodes run.</param>
    /// <param name="size">The number of actors, documents or elements.</param>
    /// <param name="nodes">The number of nodes.</param>
    /// <param name="memory">The limit in MiB; 0 for none.</param>
    public static Start<RowsCluster> Of(string name, RowsKind kind, int size, int nodes = 1, int memory = 0) =>
        async (data, token) =>
        {
            var cluster = new RowsCluster(name, kind, memory > 0 ? new MemoryLimit(memory) : null);
            try
            {
                await cluster.StartAsync(data, size, nodes, token);
                return cluster;
            }
            catch
            {
                await cluster.DisposeAsync();
                throw;
            }
        };

    /// <summary>Puts the leader first. A sole caller runs there, or else the election would decide its rate.</summary>
    public async Task BeginTurnAsync(CancellationToken cancellationToken)
    {
        if (_nodes.Count == 1) return;
        var leader = Array.FindIndex(await AskAllAsync(RowsNode.Leads, _ => [], cancellationToken), answer => answer is [1]);
        if (leader > 0) (_nodes[0], _nodes[leader]) = (_nodes[leader], _nodes[0]);
    }

    /// <summary>The last upload of a round must not slow down the system without backups.</summary>
    public Task EndTurnAsync(CancellationToken cancellationToken) =>
        kind == RowsKind.ArchivedCounters ? _nodes[0].AskAsync(RowsNode.Archived, [], cancellationToken) : Task.CompletedTask;

    public async Task<LoadResult> RunAsync(Load load, TimeSpan time, CancellationToken cancellationToken)
    {
        var order = load.Name == Load.Reads ? RowsNode.Reads : RowsNode.Writes;
        var result = Worker.ResultOf(await AskAllAsync(
            order, i => [(load.Clients + _nodes.Count - 1 - i) / _nodes.Count, (int)time.TotalMilliseconds], cancellationToken));
        if (order == RowsNode.Writes) _writes += result.Latencies.Count;
        return result;
    }

    public async Task<TimeSpan> CompiledAsync(CancellationToken cancellationToken) =>
        TimeSpan.FromTicks(await SumAsync(Worker.Compiled, cancellationToken));

    /// <summary>Checks the data, and reports what the table lacks.</summary>
    public async Task FinishAsync(Report report, CancellationToken token)
    {
        await _nodes[0].AskAsync(RowsNode.Check, [checked((int)_writes)], token);
        if (kind == RowsKind.List)
        {
            var (peak, own) = (_nodes[0].Read("status", "VmHWM") >> 10, _nodes[0].Read("status", "RssAnon") >> 10);
            report.Note($"{name}: at most {peak:#,0} MiB were resident; {own:#,0} MiB without files at the end");
        }
        else if (kind == RowsKind.ProjectedWrites)
        {
            var states = await SumAsync(RowsNode.Projected, token);
            Workload.Require(states > 0, "The projection has got no change.");
            report.Note($"The projection got {states:#,0} states for {_writes:#,0} commands");
        }
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_nodes.Select(node => node.DisposeAsync().AsTask()));
        if (_server is not null) await _server.DisposeAsync();
        limit?.Dispose();
    }

    private async Task StartAsync(string data, int size, int nodes, CancellationToken token)
    {
        if (kind == RowsKind.PostgresTop) _server = await WorkerCluster.StartServerAsync();
        var (place, port) = (_server is null ? data : await _server.CreateDatabaseAsync(), RaftProcess.FreePorts(nodes));
        while (_nodes.Count < nodes) _nodes.Add(WorkerProcess.AsWebProject(limit, RowsNode.Name, $"{kind}", place));
        await AskAllAsync(RowsNode.Start, i => [size, i, nodes, port], token);
        var clock = Stopwatch.StartNew();
        await _nodes[0].AskAsync(RowsNode.Fill, [], token);
        await Console.Error.WriteLineAsync($"{name}: filled in {clock.Elapsed.TotalSeconds:0} s", CancellationToken.None);
    }

    private async Task<long> SumAsync(string order, CancellationToken token) =>
        (await AskAllAsync(order, _ => [], token)).Sum(answer => answer[0]);

    private Task<long[][]> AskAllAsync(string order, Func<int, int[]> numbers, CancellationToken token) =>
        Task.WhenAll(_nodes.Select((node, i) => node.AskAsync(order, numbers(i), token)));
}
