using System.Diagnostics;
using Raft.Benchmarks.Method;
using Raft.Benchmarks.Processes;

namespace Raft.Benchmarks.Groups;

/// <summary>Three processes with a node of each group, and a third of the leaders each.</summary>
internal sealed class GroupsCluster : WorkerCluster, IBenchmarkedCluster
{
    private const double Mebi = 1024 * 1024;

    /// <summary>Until idle groups hibernate, and the code that reconnects to a missing member is compiled.</summary>
    private static readonly TimeSpan SettlingTime = TimeSpan.FromSeconds(20);

    private readonly int _groups;

    private GroupsCluster(string name, int groups, IEnumerable<WorkerProcess> workers)
        : base(name, workers) => _groups = groups;

    /// <summary>Returns what starts the processes and waits until all groups serve.</summary>
    public static Start<GroupsCluster> Of(int groups, Build build) => async (data, cancellationToken) =>
    {
        var (port, program) = (RaftProcess.FreePorts(ServiceHost.Count), build.Benchmark(data));
        var cluster = new GroupsCluster(
            build.NameOf(groups == 1 ? "1 group" : $"{groups} groups"),
            groups,
            Enumerable.Range(0, ServiceHost.Count)
                .Select(i => WorkerProcess.AsService(program, GroupsNode.Name, $"{i}", $"{port}", data, $"{groups}")));
        await cluster.OrKillAsync(cluster.SpreadAsync(cancellationToken));
        return cluster;
    };

    /// <summary>Measures idle clusters, the loss of a process in each, and the idle rest.</summary>
    public static async Task MeasureIdleAsync(
        IReadOnlyList<GroupsCluster> clusters, TimeSpan time, Report report, CancellationToken cancellationToken)
    {
        await IdleAsync(clusters, time, report, cancellationToken);
        foreach (var cluster in clusters) await cluster.FailOverAsync(report, cancellationToken);
        await IdleAsync(clusters, time, report, cancellationToken);
    }

    /// <summary>Wakes the groups.</summary>
    public Task BeginTurnAsync(CancellationToken cancellationToken) => AskAllAsync(GroupsNode.Write, _ => [], cancellationToken);

    /// <summary>Waits until the groups hibernate. A sole group never does.</summary>
    public Task EndTurnAsync(CancellationToken cancellationToken) =>
        _groups == 1 ? Task.CompletedTask : Task.Delay(2 * GroupsNode.HibernateAfter, cancellationToken);

    private static async Task IdleAsync(
        IReadOnlyList<GroupsCluster> clusters, TimeSpan time, Report report, CancellationToken cancellationToken)
    {
        await Task.Delay(SettlingTime, cancellationToken);
        TimeSpan[] Used() => [.. clusters.Select(cluster => ProcessorTime.Of(cluster.Processes))];
        var (before, clock) = (Used(), Stopwatch.StartNew());
        await Task.Delay(time, cancellationToken);
        var (after, elapsed) = (Used(), clock.Elapsed);
        foreach (var (i, cluster) in clusters.Index())
        {
            var (share, memory) = (100 * ((after[i] - before[i]) / elapsed), cluster.Workers.Sum(worker => worker.Memory) / Mebi);
            report.Note($"{cluster.Name}, {cluster.Workers.Count} idle processes: {share:0.0} % of a core, {memory:#,0} MiB");
        }
    }

    private async Task SpreadAsync(CancellationToken cancellationToken)
    {
        var clock = Stopwatch.StartNew();
        await BeginTurnAsync(cancellationToken);
        await Console.Error.WriteLineAsync(
            $"{Name}: all serve {(int)clock.Elapsed.TotalSeconds} s after the start", CancellationToken.None);
        if (await Workers[0].AskAsync(GroupsNode.Spread, [], cancellationToken) is [> 0 and var failed])
            await Console.Error.WriteLineAsync($"{Name}: {failed} leaderships could not be spread", CancellationToken.None);
    }

    /// <summary>Kills the process that leads the most groups, and writes to these groups, then to all.</summary>
    private async Task FailOverAsync(Report report, CancellationToken cancellationToken)
    {
        var leads = await AskAllAsync(GroupsNode.Leads, _ => [], cancellationToken);
        var led = leads.MaxBy(groups => groups.Length)!;
        var clock = Stopwatch.StartNew();
        await KillAsync(Workers[Array.IndexOf(leads, led)]);
        await Workers[0].AskAsync(GroupsNode.Write, led.Select(group => (int)group), cancellationToken);
        var its = clock.Elapsed.TotalSeconds;
        await Workers[0].AskAsync(GroupsNode.Write, [], cancellationToken);
        var all = clock.Elapsed.TotalSeconds;
        report.Note($"{Name}, SIGKILL of the leader of {led.Length}: these serve after {its:0.00} s, all after {all:0.00} s");
        await EndTurnAsync(cancellationToken);
    }
}
