using System.CommandLine;
using Raft.Benchmarks.Calls;
using Raft.Benchmarks.Counters;
using Raft.Benchmarks.Method;
using Raft.Benchmarks.Processes;
using Raft.Host.Commands.Testing;
using GrainService = Raft.Benchmarks.Calls.GrainService;

namespace Raft.Benchmarks.Topics;

/// <summary><c>topics</c>: three processes of <see cref="TopicNode"/> with one topic. The first one publishes.</summary>
internal sealed class TopicCluster(string name, IEnumerable<WorkerProcess> workers)
    : WorkerCluster(name, workers), IBenchmarkedCluster
{
    private const int Subscribers = 1000;
    private const int Subscribing = 16;
    private const int Burst = 10;

    public static Command Create()
    {
        var command = new Command(
            "topics",
            $"A topic with {Subscribers} subscribers that store a counter, on three processes, and the same with the memory "
            + "streams of Orleans and PostgreSQL, which must be installed. All data is in the temporary folder.");
        return ComparisonOptions.AddTo(
            command, RunAsync, coldRounds: 0, warmupSeconds: 20, Path.GetTempPath(), warmRounds: 3, roundSeconds: 2);

        static Task RunAsync(ComparisonOptions options, ParseResult parsed, CancellationToken token) =>
            new ClusterComparison<TopicCluster>(options, [new Load("deliveries", Clients: 1)]) { AtTheEnd = CheckAsync }
                .RunAsync([Of(GrainService.Name), Of(ActorService.Name)], token);
    }

    async Task<LoadResult> IBenchmarkedCluster.RunAsync(Load load, TimeSpan time, CancellationToken cancellationToken) =>
        Worker.ResultOf([await Workers[0].AskAsync(TopicNode.Bursts, [Burst, (int)time.TotalMilliseconds], cancellationToken)]);

    private static Start<TopicCluster> Of(string name) => async (data, token) =>
    {
        // Each silo keeps up to 100 connections, and the server's default is 100 in all.
        var server = name == GrainService.Name ? await StartServerAsync("max_connections=320") : null;
        var store = server is null ? data : await server.CreateDatabaseAsync();
        if (server is not null) await OrleansTables.CreateAsync(store, CancellationToken.None);
        var port = RaftProcess.FreePorts(2 * ServiceHost.Count);
        var workers = Enumerable.Range(0, ServiceHost.Count).Select(
            i => WorkerProcess.AsWebProject(limit: null, TopicNode.Name, name, store, $"{i}", $"{ServiceHost.Count}", $"{port}"));
        var cluster = new TopicCluster(name, workers) { Server = server };
        await cluster.OrKillAsync(cluster.SubscribeAsync(token));
        return cluster;
    };

    private static async Task CheckAsync(IReadOnlyList<TopicCluster> clusters, Report report, CancellationToken token)
    {
        foreach (var cluster in clusters)
        {
            var events = (await cluster.Workers[0].AskAsync(TopicNode.Check, [], token))[0];
            report.Note($"{cluster.Name}: each of the {Subscribers:#,0} counters has all {events:#,0} events");
        }
    }

    private async Task SubscribeAsync(CancellationToken cancellationToken)
    {
        // A process answers once it has started.
        await CompiledAsync(cancellationToken);
        await Workers[0].AskAsync(TopicNode.Begin, [Subscribers, Subscribing], cancellationToken);
    }
}
