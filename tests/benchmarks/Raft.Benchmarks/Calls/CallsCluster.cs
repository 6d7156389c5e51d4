using Raft.Benchmarks.Counters;
using Raft.Benchmarks.Method;
using Raft.Benchmarks.Processes;
using Raft.Host.Commands.Testing;

namespace Raft.Benchmarks.Calls;

/// <summary>Processes of <see cref="CallsNode"/> that serve some workloads.</summary>
internal sealed class CallsCluster(string name, IEnumerable<WorkerProcess> workers, CallWorkload[] workloads)
    : WorkerCluster(name, workers), IBenchmarkedCluster
{
    private static readonly TimeSpan Troubled = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan Standstill = TimeSpan.FromMilliseconds(300);
    private static readonly TimeSpan Moment = TimeSpan.FromMilliseconds(100);

    private bool HasBank => workloads.Any(workload => workload.UsesBank);

    /// <summary>Returns what starts the processes with new data, and creates the actors.</summary>
    /// <param name="name">The name in the table. Any other than <see cref="GrainService.Name"/> runs replicated actors.</param>
    /// <param name="build">The libraries.</param>
    /// <param name="nodes">The number of processes.</param>
    /// <param name="workloads">The workloads. If there are several, the name of a load chooses one.</param>
    public static Start<CallsCluster> Of(
        string name, Build build, int nodes, params CallWorkload[] workloads) => async (data, token) =>
    {
        // Each silo keeps up to 100 connections, and the server's default is 100 in all.
        var server = name == GrainService.Name ? await StartServerAsync("max_connections=320") : null;
        var store = server is null ? data : await server.CreateDatabaseAsync();
        if (server is not null) await OrleansTables.CreateAsync(store, CancellationToken.None);
        var (port, program) = (RaftProcess.FreePorts(2 * nodes), build.Benchmark(data));
        var hasWorker = $"{workloads.Contains(CallWorkload.OfWorker)}";
        var workers = Enumerable.Range(0, nodes).Select(i => WorkerProcess.AsWebProject(
            program, limit: null, CallsNode.Name, name, store, $"{i}", $"{nodes}", $"{port}", hasWorker));
        var cluster = new CallsCluster(build.NameOf(name), workers, workloads) { Server = server };
        await cluster.OrKillAsync(cluster.FillAsync(token));
        return cluster;
    };

    /// <summary>Compares the money of all customers with what the callers have paid in.</summary>
    /// <exception cref="InvalidOperationException">Money was lost or made.</exception>
    public async Task CheckMoneyAsync(Report report, CancellationToken cancellationToken)
    {
        if (!HasBank) return;
        var answers = await AskAllAsync(CallsNode.Paid, _ => [], cancellationToken);
        var (paidIn, inDoubt) = (answers.Sum(answer => answer[0]), answers.Sum(answer => answer[1]));
        var total = (await Workers[0].AskAsync(CallsNode.Total, [], cancellationToken))[0];
        report.Note($"{Name}: the customers have {total:#,0}; {paidIn:#,0} was paid in, and {inDoubt:#,0} is in doubt");
        if (Math.Abs(total - paidIn) > inDoubt) throw new InvalidOperationException($"{Name}: money was lost or made.");
    }

    /// <summary>
    /// Measures how writes suffer from a follower that reads: first from one that keeps standing still for less than an election
    /// timeout, and then from the other one, which is killed.
    /// </summary>
    public async Task MeasurePausesAsync(Report report, CancellationToken cancellationToken)
    {
        var leads = await AskAllAsync(CallsNode.Leads, _ => [], cancellationToken);
        var (leader, followers) = (Workers.Where((_, i) => leads[i] is [1]).Single(), Workers.Where((_, i) => leads[i] is [0]));
        var (slow, killed) = (followers.First(), followers.Last());
        await TroubleAsync("slow", slow, async () =>
        {
            for (var left = Troubled / 2; left > TimeSpan.Zero; left -= Standstill + Moment)
            {
                await ChildProcess.SendAsync(slow.Id, "STOP");
                await Task.Delay(Standstill, CancellationToken.None);
                await ChildProcess.SendAsync(slow.Id, "CONT");
                await Task.Delay(Moment, cancellationToken);
            }
        });
        await TroubleAsync("killed", killed, () => KillAsync(killed));

        async Task TroubleAsync(string how, WorkerProcess holder, Func<Task> trouble)
        {
            var milliseconds = (int)Troubled.TotalMilliseconds;
            var reads = Array.FindIndex(CallWorkload.All, workload => workload.Name == Load.Reads);
            var reading = holder.AskAsync(CallsNode.Call, [1, milliseconds, reads], cancellationToken);
            var writing = leader.AskAsync(CallsNode.Pauses, [milliseconds], cancellationToken);
            await Task.Delay(Troubled / 4, cancellationToken);
            await trouble();
            var writes = await writing;
            await ((Task)reading).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            var (longest, limit) = (TimeSpan.FromTicks(writes[0]).TotalMilliseconds, CallsNode.Delayed.TotalMilliseconds);
            report.Note($"{Name}: a {how} holder: the longest write took {longest:0} ms; {writes[1]} took over {limit} ms");
        }
    }

    async Task<LoadResult> IBenchmarkedCluster.RunAsync(Load load, TimeSpan time, CancellationToken cancellationToken)
    {
        var workload = Array.IndexOf(CallWorkload.All, workloads is [var one] ? one : workloads.First(w => w.Name == load.Name));
        var (nodes, milliseconds) = (Workers.Count, (int)time.TotalMilliseconds);
        if (load.Clients > 1)
        {
            return Worker.ResultOf(await AskAllAsync(
                CallsNode.Call, i => [(load.Clients + i) / nodes, milliseconds, workload], cancellationToken));
        }

        // It matters whether a lone caller's node leads. So it visits each, and their mean times of a call count equally.
        var turns = new List<long[]>();
        foreach (var worker in Workers)
            turns.Add(await worker.AskAsync(CallsNode.Call, [1, milliseconds / nodes, workload], cancellationToken));
        var seconds = turns.Select(turn => Worker.ResultOf([turn])).Average(r => r.Elapsed.TotalSeconds / r.Latencies.Count);
        var all = Worker.ResultOf([.. turns]);
        return all with { Elapsed = TimeSpan.FromSeconds(seconds * all.Latencies.Count) };
    }

    private async Task FillAsync(CancellationToken cancellationToken)
    {
        // A process answers once it has started.
        await CompiledAsync(cancellationToken);
        await Workers[0].AskAsync(
            CallsNode.Fill, [workloads.Max(workload => workload.Counters), HasBank ? SmallBank.Customers : 0], cancellationToken);
    }
}
