using System.Diagnostics;
using Raft.Benchmarks.Method;
using Raft.Benchmarks.Processes;
using Raft.Host.Commands.Testing;

namespace Raft.Benchmarks.Workflows;

/// <summary>Three processes of <see cref="WorkflowNode"/>. Their callers are in the benchmark's process.</summary>
internal sealed class WorkflowCluster : IBenchmarkedCluster
{
    private const int Size = ServiceHost.Count;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    private readonly int _port = RaftProcess.FreePorts(2 * Size);
    private readonly string _data;
    private readonly WorkerProcess[] _nodes;

    private WorkflowCluster(string data)
    {
        _data = data;
        _nodes = [.. Enumerable.Range(0, Size).Select(i => WorkflowNode.Start(data, i, Size, _port))];
        Callers = new WorkflowCallers([.. Enumerable.Range(0, Size).Select(i => WorkflowNode.UrlOf(i, Size, _port))]);
    }

    public string Name => "Raft.Akka";

    public IReadOnlyCollection<int> Processes => [.. _nodes.Select(node => node.Id)];

    public WorkflowCallers Callers { get; }

    public static async Task<WorkflowCluster> StartAsync(string data, CancellationToken cancellationToken)
    {
        var cluster = new WorkflowCluster(data);
        try
        {
            await cluster.CompiledAsync(cancellationToken);
            await cluster.Callers.UntilServedAsync(cancellationToken);
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    public Task<LoadResult> RunAsync(Load load, TimeSpan time, CancellationToken cancellationToken) =>
        Callers.RunAsync(load, time, cancellationToken);

    public async Task<TimeSpan> CompiledAsync(CancellationToken cancellationToken) => TimeSpan.FromTicks(
        (await Task.WhenAll(_nodes.Select(node => node.AskAsync(Worker.Compiled, [], cancellationToken)))).Sum(one => one[0]));

    /// <summary>Kills the process that runs the steps of the <see cref="Ticker"/>, and then starts it again.</summary>
    /// <returns>The time from the kill until a step began in another process.</returns>
    public async Task<TimeSpan> KillLeaderAsync(CancellationToken cancellationToken)
    {
        await _nodes[0].AskAsync(WorkflowNode.Tick, [], cancellationToken);
        foreach (var node in _nodes) await node.AskAsync(WorkflowNode.FirstStep, [], cancellationToken);
        var (leader, _) = await NextStepAsync(_nodes, cancellationToken);
        var killed = Stopwatch.GetTimestamp();
        await leader.DisposeAsync();
        var number = Array.IndexOf(_nodes, leader);
        long began;
        try
        {
            (_, began) = await NextStepAsync([.. _nodes.Where(node => node != leader)], cancellationToken);
        }
        finally
        {
            _nodes[number] = WorkflowNode.Start(_data, number, Size, _port);
        }

        if (began < killed) throw new InvalidOperationException("Another process ran steps before the leader was killed.");
        await Callers.UntilServedAsync(cancellationToken);
        return Stopwatch.GetElapsedTime(killed, began);
    }

    public async ValueTask DisposeAsync()
    {
        Callers.Dispose();
        foreach (var node in _nodes) await node.DisposeAsync();
    }

    private static async Task<(WorkerProcess Node, long Began)> NextStepAsync(WorkerProcess[] nodes, CancellationToken token)
    {
        using var timer = new PeriodicTimer(PollInterval);
        for (var clock = Stopwatch.StartNew(); clock.Elapsed < Patience; await timer.WaitForNextTickAsync(token))
        {
            foreach (var node in nodes)
            {
                if (await node.AskAsync(WorkflowNode.FirstStep, [], token) is [> 0 and var began]) return (node, began);
            }
        }

        throw new TimeoutException($"No step has begun for {Patience.TotalSeconds} s.");
    }
}
