namespace Raft.Benchmarks.Counters;

/// <summary>A cluster with its counters and the place of their data. Disposal removes all of it.</summary>
internal sealed class CounterSystem : IAsyncDisposable
{
    private PostgresServer? _server;
    private DirectoryInfo? _folder;
    private CounterCluster? _cluster;

    private CounterSystem(string name) => Name = name;

    /// <summary>A name of <see cref="CounterNodeCommand.Systems"/>.</summary>
    public string Name { get; }

    /// <summary>The nodes.</summary>
    public CounterCluster Cluster => _cluster!;

    /// <summary>Starts the nodes with new data, and creates the counters.</summary>
    /// <param name="name">A name of <see cref="CounterNodeCommand.Systems"/>.</param>
    /// <param name="actors">The number of counters.</param>
    /// <param name="groups">The number of Raft groups.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="TimeoutException">A node does not answer.</exception>
    public static async Task<CounterSystem> StartAsync(string name, int actors, int groups, CancellationToken cancellationToken)
    {
        var system = new CounterSystem(name);
        try
        {
            var data = name == OrleansCounters.Name ? await system.CreateDatabaseAsync(cancellationToken) : system.CreateFolder();
            int[] servers = system._server is { } server ? [server.ProcessId] : [];
            system._cluster = await CounterCluster.StartAsync(name, data, groups, servers, cancellationToken);
            await system._cluster.CreateAsync(actors, cancellationToken);
            return system;
        }
        catch
        {
            await system.DisposeAsync();
            throw;
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (_cluster is not null) await _cluster.DisposeAsync();
        if (_server is not null) await _server.DisposeAsync();
        _folder?.Delete(recursive: true);
    }

    private async Task<string> CreateDatabaseAsync(CancellationToken cancellationToken)
    {
        // Each silo keeps up to 100 connections, and the server's default is 100 in all.
        _server = await PostgresServer.StartAsync("max_connections=320");
        var database = await _server.CreateDatabaseAsync();
        await OrleansTables.CreateAsync(database, cancellationToken);
        return database;
    }

    /// <summary>The journals are in the temporary folder, as PostgreSQL's data is.</summary>
    private string CreateFolder() => (_folder = Directory.CreateTempSubdirectory("raft-benchmarks-")).FullName;
}
