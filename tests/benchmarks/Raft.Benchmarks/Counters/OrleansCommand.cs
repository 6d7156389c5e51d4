using System.CommandLine;
using System.Globalization;
using Raft.Benchmarks.Method;
using Raft.Benchmarks.Processes;
using Raft.Host.Commands.Shared;

namespace Raft.Benchmarks.Counters;

/// <summary><c>orleans</c>: durable counters as grains of Orleans beside the same ones as replicated actors.</summary>
internal static class OrleansCommand
{
    private const int MaxActors = 1_000_000;
    private const int MaxCallers = 10_000;

    /// <summary>Creates the command.</summary>
    public static Command Create()
    {
        var actors = NumbersOption.Create("--actors", "Numbers of counters", MaxActors, 1, 1_000, 100_000);
        var callers = NumbersOption.Create("--callers", "Numbers of callers", MaxCallers, 1, 16, 128, 512);
        var groups = NumberOption.Create(
            "--groups", "Number of Raft groups over which the replicated actors are spread; 0 for the default.", 0, 0, 256);
        var builds = Build.Option();
        var typed =
            new Option<bool>("--typed") { Description = "Compare an actor's interface with records, and not with Orleans." };
        var command = new Command(
            "orleans",
            "Durable counters on three processes, as grains of Microsoft Orleans with their state in a PostgreSQL server that "
            + "the command starts, and as replicated actors with SQLite journals, in turn: just after a start and "
            + "warm, and then the process that has a counter is killed. All data is in the temporary folder, which must be on "
            + "a disk; TMPDIR names another one. PostgreSQL must be installed. Several builds are compared with each other "
            + "instead of with Orleans.")
        {
            actors, callers, groups, builds, typed,
        };
        return ComparisonOptions.AddTo(
            command,
            (options, parsed, cancellationToken) =>
            {
                Load[] loads = [.. parsed.GetValue(actors)!.SelectMany(n => parsed.GetValue(callers)!.Select(c => LoadOf(n, c)))];
                var largest = LoadOf(parsed.GetValue(actors)!.Max(), parsed.GetValue(callers)!.Max());
                Start<CounterCluster> StartOf(string system, Build build) =>
                    CounterCluster.Of(system, largest.Actors, parsed.GetValue(groups), build);
                var starts = parsed.GetValue(builds)!.Select(build => StartOf(ReplicatedCounters.Name, build)).ToList();
                if (parsed.GetValue(typed)) starts.Add(StartOf(TypedCounters.Name, Build.Own));
                if (starts.Count == 1) starts.Insert(0, StartOf(OrleansCounters.Name, Build.Own));
                return new ClusterComparison<CounterCluster>(options, loads)
                {
                    ColdLoads = [largest],
                    AtTheEnd = KillOwnersAsync,
                }.RunAsync(starts, cancellationToken);
            },
            coldRounds: 5,
            warmupSeconds: 600,
            parent: Path.GetTempPath());
    }

    private static Load LoadOf(int actors, int callers) =>
        new(actors == 1 ? "1 actor" : string.Create(CultureInfo.InvariantCulture, $"{actors:#,0} actors"), callers, actors);

    private static async Task KillOwnersAsync(IReadOnlyList<CounterCluster> clusters, Report report, CancellationToken token)
    {
        foreach (var cluster in clusters)
        {
            var time = await cluster.KillOwnerAsync(token);
            report.Add($"{cluster.Name}: an actor answers", time.TotalMilliseconds, "#,0", "ms after SIGKILL of its process");
        }
    }
}
