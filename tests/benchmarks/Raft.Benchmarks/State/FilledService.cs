using Raft.Benchmarks.Counters;
using Raft.Benchmarks.Method;
using Raft.Benchmarks.Processes;
using Raft.Host.Commands.Testing;

namespace Raft.Benchmarks.State;

/// <summary>A <see cref="StateNode"/> that has all its items. A peer's database shares its limit on memory.</summary>
internal sealed class FilledService : IBenchmarkedCluster
{
    /// <summary>Each connection is a process of the server, and needs memory.</summary>
    private const string Pool = ";Maximum Pool Size=32";

    private readonly MemoryLimit _limit;
    private readonly int _items;
    private PostgresServer? _server;
    private WorkerProcess? _node;

    private FilledService(string name, int items, int memory) => (Name, _items, _limit) = (name, items, new MemoryLimit(memory));

    public string Name { get; }

    public IReadOnlyCollection<int> Processes => _server is null ? [_node!.Id] : [_node!.Id, _server.ProcessId];

    /// <param name="kind">What <see cref="StoredItems.Of"/> takes.</param>
    /// <param name="build">The libraries.</param>
    /// <param name="megabytes">The size of the state.</param>
    /// <param name="memory">The limit in MiB.</param>
    public static Start<IBenchmarkedCluster> Of(string kind, Build build, int megabytes, int memory) => async (data, token) =>
    {
        var isPeer = !StoredItems.Kinds.Contains(kind);
        var items = (int)(megabytes * 1_000_000L / StoredItems.Of(kind).Bytes);
        var service = new FilledService(isPeer ? kind : build.NameOf("Raft.Akka"), items, memory);
        try
        {
            var place = isPeer ? await service.StartServerAsync(kind, token) : data;
            var node = service._node = WorkerProcess.Within(service._limit, build, data, [StateNode.Name, kind, place]);
            await node.AskAsync(StateNode.Start, [1, 1, RaftProcess.FreePorts(2)], token);
            await node.AskAsync(StateNode.Read, [0], token);
            await StateNode.InStepsAsync(node, StateNode.Create, items, token);
            return service;
        }
        catch
        {
            await service.DisposeAsync();
            throw;
        }
    };

    public async Task<LoadResult> RunAsync(Load load, TimeSpan time, CancellationToken cancellationToken)
    {
        var order = load.Name == Load.Reads ? StateNode.Reads : StateNode.Writes;
        return Worker.ResultOf([await _node!.AskAsync(order, [_items, (int)time.TotalMilliseconds], cancellationToken)]);
    }

    public async Task<TimeSpan> CompiledAsync(CancellationToken cancellationToken) =>
        TimeSpan.FromTicks((await _node!.AskAsync(Worker.Compiled, [], cancellationToken))[0]);

    public async ValueTask DisposeAsync()
    {
        if (_node is not null) await _node.DisposeAsync();
        if (_server is not null) await _server.DisposeAsync();
        _limit.Dispose();
    }

    private async Task<string> StartServerAsync(string kind, CancellationToken token)
    {
        _server = await WorkerCluster.StartServerAsync();
        _limit.Add(_server.ProcessId);
        var database = await _server.CreateDatabaseAsync();
        if (kind == NoteGrains.Name) await OrleansTables.CreateAsync(database, token);
        return database + Pool;
    }
}
