using System.CommandLine;
using System.Diagnostics;
using Raft.Benchmarks.Method;
using Raft.Benchmarks.Processes;
using Raft.Host.Client;
using Raft.Host.Commands.Shared;
using Raft.Host.Commands.Testing;

namespace Raft.Benchmarks.Http;

/// <summary>
/// <c>restart</c>: how soon a restarted node is fast again. It is a sole node, because one of three would come back as a
/// follower, which the others need not wait for.
/// </summary>
internal static class RestartCommand
{
    private const double Share = 0.8;

    /// <summary>Acknowledgements are counted in tenths of a second.</summary>
    private const int Steps = 10;

    /// <summary>The second after the start whose throughput is reported, from 0.</summary>
    private const int ReportedSecond = 5;

    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(10);

    /// <summary>Creates the command.</summary>
    public static Command Create()
    {
        var clients = NumberOption.Create("--clients", "The number of clients.", 128, 1, 10_000);
        var restarts = NumberOption.Create("--restarts", "How often the node is killed and started again.", 5, 1, 1000);
        var limit = NumberOption.Create("--limit", "The seconds that it gets each time.", 20, ReportedSecond + 1, 3600);
        var builds = Build.Option();
        var command = new Command(
            "restart",
            "Writes of 256 bytes to a sole raft node through HTTP. Measures it warm, then kills it and starts it again, and "
            + "measures the time until a second begins in which it has 80 % of its warm throughput.")
        {
            clients, restarts, limit, builds,
        };
        return ComparisonOptions.AddTo(
            command,
            (options, parsed, cancellationToken) =>
            {
                var load = new Load(Load.Writes, parsed.GetValue(clients));
                var setups = parsed.GetValue(builds)!.Select(b => new RaftNodeSetup("Raft.Akka", b, load.Clients) { Nodes = 1 });
                return new ClusterComparison<RaftNodeCluster>(options, [load]) { AtTheEnd = RestartAllAsync }
                    .RunAsync([.. setups.Select(RaftNodeCluster.Of)], cancellationToken);

                async Task RestartAllAsync(IReadOnlyList<RaftNodeCluster> all, Report report, CancellationToken token)
                {
                    foreach (var cluster in all) await cluster.Nodes.KillAsync(0);
                    for (var round = 0; round < parsed.GetValue(restarts); round++)
                    {
                        foreach (var cluster in all) await RestartAsync(cluster, load, parsed.GetValue(limit), report, token);
                    }
                }
            },
            coldRounds: 0,
            warmupSeconds: 60);
    }

    private static async Task RestartAsync(RaftNodeCluster cluster, Load load, int limit, Report report, CancellationToken token)
    {
        var warm = report.WarmRate(cluster.Name, load);
        var acknowledged = new int[limit * Steps];
        var clock = Stopwatch.StartNew();
        int Now() => (int)(clock.Elapsed.TotalSeconds * Steps);
        int SecondFrom(int step) => acknowledged.Skip(step).Take(Steps).Sum();
        bool IsFast(int step) => Math.Min(acknowledged[step] * Steps, SecondFrom(step)) >= Share * warm;
        int? FirstFast() => Enumerable.Range(0, Math.Max(0, Math.Min(Now(), acknowledged.Length) - Steps + 1))
            .Cast<int?>().FirstOrDefault(step => IsFast(step!.Value));

        await cluster.Nodes.StartAsync();
        await FirstWriteAsync(cluster, clock, limit, token);
        report.Add($"{cluster.Name}: the first write is acknowledged", clock.Elapsed.TotalSeconds, "0.0", "s after the start");
        var isOver = false;
        var writing = LoadGenerator.RunAsync(load.Clients, _ => !Volatile.Read(ref isOver), WriteAsync, token);
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1.0 / Steps));
        while (Now() < acknowledged.Length && (Now() < (ReportedSecond + 1) * Steps || FirstFast() is null))
            await timer.WaitForNextTickAsync(token);
        Volatile.Write(ref isOver, true);
        await writing;
        await cluster.Nodes.KillAsync(0);

        var share = 100 * SecondFrom(ReportedSecond * Steps) / warm;
        report.Add($"{cluster.Name}: {ReportedSecond} s after the start it has", share, "0", "% of its warm throughput");
        var seconds = (double?)FirstFast() / Steps ?? double.PositiveInfinity;
        report.Add($"{cluster.Name}: it reaches {100 * Share} % after", seconds, "0.0", $"s, with {limit} s allowed");

        async Task WriteAsync(int client, int number)
        {
            await cluster.PutAsync(client, number);
            if (Now() is var step && step < acknowledged.Length) Interlocked.Increment(ref acknowledged[step]);
        }
    }

    /// <summary>Only one client tries until the node serves: the failures of all would take its processor.</summary>
    private static async Task FirstWriteAsync(RaftNodeCluster cluster, Stopwatch clock, int limit, CancellationToken token)
    {
        while (true)
        {
            try
            {
                await cluster.PutAsync(client: 0, number: 0);
                return;
            }
            catch (CommandFailedException) when (clock.Elapsed.TotalSeconds < limit)
            {
                await Task.Delay(RetryInterval, token);
            }
        }
    }
}
