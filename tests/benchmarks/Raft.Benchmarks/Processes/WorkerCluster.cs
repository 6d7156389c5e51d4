using Raft.Benchmarks.Method;
using Raft.Host.Commands.Testing;

namespace Raft.Benchmarks.Processes;

/// <summary>Nodes in processes that run a <see cref="Worker"/> each. The clients are divided among these processes.</summary>
/// <param name="name">The name under which the figures are printed.</param>
/// <param name="workers">The processes.</param>
internal class WorkerCluster(string name, IEnumerable<WorkerProcess> workers) : IBenchmarkedCluster
{
    private readonly List<WorkerProcess> _workers = [.. workers];

    /// <inheritdoc/>
    public string Name => name;

    /// <summary>The database of the nodes, if they have one. Its processor time counts, and disposal stops it.</summary>
    public PostgresServer? Server { get; init; }

    /// <inheritdoc/>
    public IReadOnlyCollection<int> Processes =>
        [.. _workers.Select(worker => worker.Id), .. Server is null ? [] : (int[])[Server.ProcessId]];

    /// <summary>The processes that were not killed.</summary>
    protected IReadOnlyList<WorkerProcess> Workers => _workers;

    /// <summary>Starts a PostgreSQL server.</summary>
    /// <exception cref="InvalidOperationException">PostgreSQL is not installed.</exception>
    public static Task<PostgresServer> StartServerAsync(params string[] settings) => PostgresServer.Programs is null
        ? throw new InvalidOperationException("PostgreSQL is not installed: apt-get install postgresql")
        : PostgresServer.StartAsync(settings);

    /// <summary>Waits until a new cluster is ready, and kills it if that fails.</summary>
    public async Task OrKillAsync(Task ready)
    {
        try
        {
            await ready;
        }
        catch
        {
            await DisposeAsync();
            throw;
        }
    }

    /// <inheritdoc/>
    public async Task<LoadResult> RunAsync(Load load, TimeSpan time, CancellationToken cancellationToken) => Worker.ResultOf(
        await AskAllAsync(
            Worker.Run,
            i => [(load.Clients + _workers.Count - 1 - i) / _workers.Count, (int)time.TotalMilliseconds, load.Actors],
            cancellationToken));

    /// <inheritdoc/>
    public async Task<TimeSpan> CompiledAsync(CancellationToken cancellationToken) =>
        TimeSpan.FromTicks((await AskAllAsync(Worker.Compiled, _ => [], cancellationToken)).Sum(answer => answer[0]));

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_workers.ToArray().Select(KillAsync));
        if (Server is not null) await Server.DisposeAsync();
    }

    /// <summary>Gives all processes an order.</summary>
    /// <param name="order">The word.</param>
    /// <param name="numbers">Returns the numbers for the process with an index.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    protected Task<long[][]> AskAllAsync(string order, Func<int, int[]> numbers, CancellationToken cancellationToken) =>
        Task.WhenAll(_workers.Select((worker, i) => worker.AskAsync(order, numbers(i), cancellationToken)));

    /// <summary>Kills a process with SIGKILL.</summary>
    protected Task KillAsync(WorkerProcess worker)
    {
        _workers.Remove(worker);
        return worker.DisposeAsync().AsTask();
    }
}
