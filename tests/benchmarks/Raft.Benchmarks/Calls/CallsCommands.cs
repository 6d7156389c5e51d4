using System.CommandLine;
using Raft.Benchmarks.Method;
using Raft.Benchmarks.Network;
using Raft.Benchmarks.Processes;
using Raft.Host.Commands.Shared;

namespace Raft.Benchmarks.Calls;

/// <summary><c>calls</c>, <c>transactions</c> and <c>workers</c>: what actors do besides counting.</summary>
internal static class CallsCommands
{
    private const int Rounds = 3;

    public static Command Calls()
    {
        var (workloads, callers, builds) = (Workloads(), Callers(), Build.Option());
        var roundTrip = NumberOption.Create(
            "--round-trip", "Milliseconds added to each round trip, in a new network namespace; needs root and ip.", 0, 0, 20);
        var alone = new Option<bool>("--alone") { Description = "Leave out Orleans." };
        var leases = new Option<bool>("--leases")
        {
            Description = "Add this build with raft.lease-reads = all, and end with a slow and a killed holder of a lease.",
        };
        var command = new Command(
            "calls",
            "Queries, calls between actors and SmallBank on three processes of the README's program, and on three silos of "
            + "Orleans with PostgreSQL, which must be installed. All data is in the temporary folder, which must be on a disk. "
            + "Several builds are compared with each other instead of with Orleans.")
        {
            workloads, callers, roundTrip, alone, leases, builds, NetworkNamespace.Entered,
        };
        return ComparisonOptions.AddTo(command, RunAsync, coldRounds: 0, warmupSeconds: 120, Path.GetTempPath(), Rounds);

        async Task RunAsync(ComparisonOptions options, ParseResult parsed, CancellationToken token)
        {
            var delay = TimeSpan.FromMilliseconds(parsed.GetValue(roundTrip)) / 2;
            if (delay > TimeSpan.Zero && !parsed.GetValue(NetworkNamespace.Entered))
            {
                // The new process creates the folder again.
                Directory.Delete(options.Data);
                await NetworkNamespace.RunAgainInsideAsync(token);
                return;
            }

            if (delay > TimeSpan.Zero) await NetworkNamespace.DelayLoopbackAsync(delay);
            var chosen = parsed.GetValue(workloads)!;
            var systems = parsed.GetValue(builds)!.Select(build => (ActorService.Name, Build: build)).ToList();
            if (systems.Count == 1 && !parsed.GetValue(alone)) systems.Insert(0, (GrainService.Name, Build.Own));
            if (parsed.GetValue(leases)) systems.Add((ActorService.WithLeases, Build.Own));
            await Comparison(options, [.. chosen.SelectMany(workload => Load.Of(workload.Name, parsed.GetValue(callers)!))])
                .RunAsync([.. systems.Select(one => CallsCluster.Of(one.Name, one.Build, ServiceHost.Count, chosen))], token);
        }
    }

    public static Command Transactions()
    {
        var callers = Callers();
        var command = new Command(
            "transactions", "Transactions on different actors under one affinity key against plain commands, on one node.")
        {
            callers,
        };
        return ComparisonOptions.AddTo(command, RunAsync, coldRounds: 0, warmupSeconds: 15, Path.GetTempPath(), Rounds);

        Task RunAsync(ComparisonOptions options, ParseResult parsed, CancellationToken token) =>
            Comparison(options, Load.Of("one key", parsed.GetValue(callers)!))
                .RunAsync([.. CallWorkload.OfOneNode.Select(one => CallsCluster.Of(one.Name, Build.Own, nodes: 1, one))], token);
    }

    public static Command Workers()
    {
        var callers = Callers();
        var command = new Command(
            "workers",
            "Calls of a stateless worker from within three processes, and within three silos of Orleans with PostgreSQL, which "
            + "must be installed.")
        {
            callers,
        };
        return ComparisonOptions.AddTo(command, RunAsync, coldRounds: 0, warmupSeconds: 15, Path.GetTempPath(), Rounds);

        Task RunAsync(ComparisonOptions options, ParseResult parsed, CancellationToken token) =>
            Comparison(options, Load.Of(CallWorkload.OfWorker.Name, parsed.GetValue(callers)!))
                .RunAsync([Of(GrainService.Name), Of(ActorService.Name)], token);

        static Start<CallsCluster> Of(string name) => CallsCluster.Of(name, Build.Own, ServiceHost.Count, CallWorkload.OfWorker);
    }

    private static ClusterComparison<CallsCluster> Comparison(ComparisonOptions options, Load[] loads) => new(options, loads)
    {
        ShowsPackets = true,
        AtTheEnd = async (clusters, report, token) =>
        {
            foreach (var cluster in clusters) await cluster.CheckMoneyAsync(report, token);
            foreach (var cluster in clusters.Where(one => one.Name == ActorService.WithLeases))
                await cluster.MeasurePausesAsync(report, token);
        },
    };

    private static Option<int[]> Callers() =>
        NumbersOption.Create("--callers", "Numbers of callers", max: SmallBank.Customers / 2, 1, 16, 128);

    private static Option<CallWorkload[]> Workloads() => new("--workloads")
    {
        Description = "The workloads, separated by commas.",
        DefaultValueFactory = _ => CallWorkload.OfCluster,
        CustomParser = result =>
        {
            var names = result.Tokens.SelectMany(token => token.Value.Split(',')).ToHashSet();
            var all = CallWorkload.OfCluster;
            var chosen = Array.FindAll(all, workload => names.Contains(workload.Name));
            if (chosen.Length < names.Count)
                result.AddError($"--workloads must be some of {string.Join(',', all.Select(w => w.Name))}.");
            return chosen;
        },
    };
}
