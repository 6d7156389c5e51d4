using Raft.Benchmarks.Method;
using Raft.Benchmarks.Processes;
using Raft.Host.Commands.Testing;

namespace Raft.Benchmarks.State;

/// <summary>A sole key-value server that has all its keys, within a limit on memory that leaves out its clients.</summary>
internal sealed class FilledKeys(IKeyCluster server, MemoryLimit limit, int keys) : IBenchmarkedCluster
{
    public string Name => server.Name;

    public IReadOnlyCollection<int> Processes => server.Processes;

    /// <param name="start">Returns what starts the server, given what comes before its command line.</param>
    /// <param name="megabytes">The size of the state.</param>
    /// <param name="memory">The limit in MiB.</param>
    public static Start<IBenchmarkedCluster> Of<T>(Func<string[], Start<T>> start, int megabytes, int memory)
        where T : IKeyCluster => async (data, token) =>
    {
        var (limit, keys) = (new MemoryLimit(memory), (int)(megabytes * 1_000_000L / StoredItems.KeyBytes));
        FilledKeys? filled = null;
        try
        {
            filled = new FilledKeys(await start(limit.Launcher)(data, token), limit, keys);
            await StateNode.CheckedAsync(LoadGenerator.RunAsync(StateNode.Clients, key => key < keys, filled.PutAsync, token));
            return filled;
        }
        catch
        {
            if (filled is null) limit.Dispose();
            else await filled.DisposeAsync();
            throw;
        }
    };

    public Task<LoadResult> RunAsync(Load load, TimeSpan time, CancellationToken cancellationToken)
    {
        Func<int, int, Task> request = load.Name == Load.Reads ? GetAsync : PutAsync;
        return LoadGenerator.RunAsync(
            load.Clients, time, (client, _) => request(client, StateNode.RandomItem(client, keys)), cancellationToken);
    }

    public Task<TimeSpan> CompiledAsync(CancellationToken cancellationToken) => server.CompiledAsync(cancellationToken);

    public async ValueTask DisposeAsync()
    {
        await server.DisposeAsync();
        limit.Dispose();
    }

    private Task PutAsync(int client, int key) => server.PutAsync(client, StoredItems.NameOf(key), StoredItems.RandomBytes());

    private async Task GetAsync(int client, int key)
    {
        if (await server.LengthOfAsync(client, StoredItems.NameOf(key)) != StoredItems.KeyBytes)
            throw new InvalidOperationException($"{StoredItems.NameOf(key)} does not have the value that was written.");
    }
}
