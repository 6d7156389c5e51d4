using Raft.Benchmarks.Method;
using Raft.Benchmarks.Processes;
using Raft.Host.Commands.Testing;

namespace Raft.Benchmarks.Placement;

/// <summary>The processes of a service with placement.</summary>
/// <param name="data">The folder that the processes were started with.</param>
/// <param name="first">The first members, which the caller ends.</param>
/// <param name="rate">The calls per second of the whole service.</param>
internal sealed class PlacedCluster(string data, IEnumerable<WorkerProcess> first, int rate)
{
    private readonly int _firstPort = RaftProcess.FreePorts(2 * ServiceHost.Count);
    private volatile WorkerProcess[] _workers = [.. first];

    /// <summary>The number of processes that serve.</summary>
    public int Count => _workers.Length;

    /// <summary>The processor time that each process has used.</summary>
    public TimeSpan[] ProcessorTimes => [.. _workers.Select(worker => ProcessorTime.Of([worker.Id]))];

    /// <summary>The size of the largest journal, with its write-ahead log.</summary>
    public long JournalBytes => new DirectoryInfo(PlacedNode.FolderOf(data, _firstPort)).GetDirectories()
        .Max(folder => folder.GetFiles("journal.db*").Sum(file => file.Length));

    /// <summary>Starts the service, writes its documents, and begins the calls.</summary>
    public async Task StartAsync(int documents, CancellationToken cancellationToken)
    {
        await AskAllAsync(PlacedNode.Start, i => [i, _firstPort], cancellationToken);
        await AskAllAsync(PlacedNode.Write, i => [documents * i / Count, documents * (i + 1) / Count], cancellationToken);
        await PaceAsync(calls: true, cancellationToken);
    }

    /// <summary>Makes the processes leave the service. They go on running.</summary>
    public Task StopAsync(CancellationToken cancellationToken) => AskAllAsync(PlacedNode.Stop, _ => [], cancellationToken);

    /// <summary>Lets processes join. They take their share of the calls when an actor has answered each.</summary>
    public async Task AddAsync(WorkerProcess[] added, CancellationToken cancellationToken)
    {
        await Task.WhenAll(
            added.Select((worker, i) => worker.AskAsync(PlacedNode.Start, [Count + i, _firstPort], cancellationToken)));
        _workers = [.. _workers, .. added];
    }

    /// <summary>Divides the calls among the processes, or ends them.</summary>
    public Task PaceAsync(bool calls, CancellationToken cancellationToken)
    {
        var count = Count;
        return AskAllAsync(PlacedNode.Pace, i => [calls ? (rate + count - 1 - i) / count : 0], cancellationToken);
    }

    /// <summary>Returns the calls that have ended since the last time.</summary>
    public async Task<Calls> TakeAsync(CancellationToken cancellationToken)
    {
        var answers = await AskAllAsync(PlacedNode.Take, _ => [], cancellationToken);
        return new Calls(Latencies.Join(answers.Select(answer => answer[1..])), answers.Sum(answer => answer[0]));
    }

    /// <summary>Asks all processes what they hold, given how many should have replicas.</summary>
    public async Task<Standing> LookAsync(int processes, CancellationToken cancellationToken)
    {
        var answer = await _workers[0].AskAsync(PlacedNode.Look, [processes], cancellationToken);
        return new Standing(answer[0] == 1, (int)answer[1], answer[2]);
    }

    /// <summary>Returns how long the JIT compilers of all processes have worked.</summary>
    public async Task<TimeSpan> CompiledAsync(CancellationToken cancellationToken) =>
        TimeSpan.FromTicks((await AskAllAsync(Worker.Compiled, _ => [], cancellationToken)).Sum(answer => answer[0]));

    private Task<long[][]> AskAllAsync(string order, Func<int, int[]> numbers, CancellationToken cancellationToken) =>
        Task.WhenAll(_workers.Select((worker, i) => worker.AskAsync(order, numbers(i), cancellationToken)));
}

/// <summary>The calls of some time.</summary>
/// <param name="Latencies">The time of each, with its repetitions.</param>
/// <param name="Failures">The number of attempts that failed.</param>
internal sealed record Calls(Latencies Latencies, long Failures)
{
    /// <summary>Joins the calls of several times.</summary>
    public static Calls Sum(IReadOnlyCollection<Calls> parts) =>
        new(Latencies.Join(parts.Select(part => part.Latencies.ToNumbers())), parts.Sum(part => part.Failures));
}
