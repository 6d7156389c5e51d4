using System.CommandLine;
using System.Diagnostics;
using Raft.Benchmarks.Method;
using Raft.Benchmarks.Network;
using Raft.Host.Commands.Shared;
using Raft.Host.Commands.Testing;

namespace Raft.Benchmarks.Workflows;

/// <summary>The benchmarks of workflows on three processes.</summary>
internal static class WorkflowCommands
{
    private const int MaxSteps = 10_000;

    public static Command Rate()
    {
        var callers = NumbersOption.Create("--callers", "Numbers of callers", max: 500, 1, 16, 128);
        var alone = new Option<bool>("--alone") { Description = "Leave out Restate." };
        var command = new Command(
            "workflows",
            "Workflows of three empty steps over HTTP, on three nodes of Restate and on three processes of a service, in turn. "
            + "npm fetches Restate, which needs Node.js 26. Both run in a new network namespace, which needs root and ip.")
        {
            callers, alone, NetworkNamespace.Entered,
        };
        return ComparisonOptions.AddTo(command, RunAsync, coldRounds: 0, warmupSeconds: 90, warmRounds: 3, roundSeconds: 3);

        async Task RunAsync(ComparisonOptions options, ParseResult parsed, CancellationToken token)
        {
            List<Start<IBenchmarkedCluster>> starts = [async (data, stop) => await WorkflowCluster.StartAsync(data, stop)];
            if (parsed.GetValue(NetworkNamespace.Entered))
            {
                await NetworkNamespace.OpenLoopbackAsync();
                starts.Insert(0, RestateCluster.StartAsync);
            }
            else if (!parsed.GetValue(alone))
            {
                // The namespace keeps a fetched program off the network. The new process creates the folder again.
                await RestateCluster.InstallAsync();
                Directory.Delete(options.Data);
                await NetworkNamespace.RunAgainInsideAsync(token);
                return;
            }

            await new ClusterComparison<IBenchmarkedCluster>(options, Load.Of("three steps", parsed.GetValue(callers)!))
                .RunAsync(starts, token);
        }
    }

    public static Command FanOut()
    {
        var steps = NumbersOption.Create("--steps", "Numbers of steps", MaxSteps, 500, 5000);
        var rounds = NumberOption.Create("--rounds", "How often each is measured, in turn.", 9, 1, 1000);
        var warmup = NumberOption.Create(
            "--warmup", "The seconds after which a warm-up ends although the JIT compiler is busy.", 30, 1, 3600);
        return OnCluster(
            new Command("workflows-fan-out", "One workflow that begins many empty steps at once.") { steps, rounds, warmup },
            (cluster, parsed, token) => FanOutAsync(
                cluster, parsed.GetValue(steps)!, parsed.GetValue(rounds), TimeSpan.FromSeconds(parsed.GetValue(warmup)), token));
    }

    public static Command Failover()
    {
        var trials = NumberOption.Create("--trials", "How often the leader is killed.", 10, 1, 1000);
        return OnCluster(
            new Command("workflows-failover", "The time from SIGKILL of a workflow's leader to its next step.") { trials },
            async (cluster, parsed, token) =>
            {
                var times = new List<double>();
                while (times.Count < parsed.GetValue(trials)) times.Add((await cluster.KillLeaderAsync(token)).TotalMilliseconds);
                Print($"from SIGKILL to the next step, {times.Count} trials", times);
            });
    }

    private static Command OnCluster(Command command, Func<WorkflowCluster, ParseResult, CancellationToken, Task> measure)
    {
        var data = DataFolder.Option();
        command.Options.Add(data);
        command.SetAction((parsed, token) => DataFolder.RunAsync(parsed.GetValue(data)!, () => RunAsync(parsed, token), token));
        return command;

        async Task RunAsync(ParseResult parsed, CancellationToken token)
        {
            await using var cluster = await WorkflowCluster.StartAsync(parsed.GetValue(data)!, token);
            Console.WriteLine(Machine.Description);
            await measure(cluster, parsed, token);
        }
    }

    private static async Task FanOutAsync(
        WorkflowCluster cluster, int[] sizes, int rounds, TimeSpan limit, CancellationToken token)
    {
        var number = 0;
        var warmup = await Warmup.RunAsync(WarmAsync, () => cluster.CompiledAsync(token), limit);
        var times = sizes.ToDictionary(size => size, _ => new List<double>());
        for (var round = 0; round < rounds; round++, number++)
        {
            foreach (var size in sizes) times[size].Add((await TimeAsync(size)).TotalMilliseconds);
        }

        foreach (var size in sizes)
        {
            var ratio = Report.Median(times[size]) / Report.Median(times[sizes[0]]);
            Print($"{size:#,0} steps", times[size], size == sizes[0] ? "" : $", {ratio:0.0} times that of {sizes[0]:#,0}");
        }

        if (!warmup.IsQuiet) Console.WriteLine($"{warmup} of warm-up");

        async Task<TimeSpan> WarmAsync()
        {
            var took = TimeSpan.Zero;
            for (; took < Warmup.Step; number++) took += await TimeAsync(sizes.Min());
            return took;
        }

        async Task<TimeSpan> TimeAsync(int size)
        {
            var begun = Stopwatch.GetTimestamp();
            await cluster.Callers.FanOutAsync(number, size, token);
            return Stopwatch.GetElapsedTime(begun);
        }
    }

    private static void Print(string what, List<double> milliseconds, string rest = "") => Console.WriteLine(
        $"{what}: {Report.Median(milliseconds):#,0} ms (from {milliseconds.Min():#,0} to {milliseconds.Max():#,0}){rest}");
}
