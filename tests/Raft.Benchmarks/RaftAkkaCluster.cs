using Raft.Actors.Clients;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Host.Commands;
using Raft.Host.Hosting;

namespace Raft.Benchmarks;

/// <summary>
/// Raft.Akka as <c>raft bench</c> runs it: three ActorSystems over loopback, a journal each, and key-value writes
/// through a client beside the leader.
/// </summary>
internal sealed class RaftAkkaCluster : IBenchmarkedCluster
{
    private const int Nodes = 3;

    private readonly LocalCluster _cluster;
    private readonly KeyValueClient _store;

    private RaftAkkaCluster(string name, LocalCluster cluster, NodeHost leader)
    {
        Name = name;
        _cluster = cluster;
        _store = new KeyValueClient(leader.Client);
    }

    /// <inheritdoc/>
    public string Name { get; }

    /// <inheritdoc/>
    public IReadOnlyList<Load> Loads =>
    [
        new("writes", (_, number, token) =>
            _store.PutAsync(Load.KeyOf(number), Load.Payload, WriteCondition.None, cancellationToken: token)),
    ];

    /// <summary>Starts the cluster with SQLite journals and waits for its leader.</summary>
    /// <param name="data">Folder of the journals.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public static Task<IBenchmarkedCluster> StartAsync(string data, CancellationToken cancellationToken) =>
        StartAsync("Raft.Akka", data, node => node, cancellationToken);

    /// <summary>Starts the cluster and waits for its leader.</summary>
    /// <param name="name">The name under which the figures are printed.</param>
    /// <param name="data">Folder of the nodes.</param>
    /// <param name="configure">Changes the options of each node, which has a SQLite journal and no TLS.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public static async Task<IBenchmarkedCluster> StartAsync(
        string name, string data, Func<NodeOptions, NodeOptions> configure, CancellationToken cancellationToken)
    {
        var cluster = await LocalCluster.StartAsync(
            [.. Enumerable.Range(1, Nodes).Select(i => configure(BenchNode.Options(data, i)))]);
        return new RaftAkkaCluster(name, cluster, await cluster.WaitForLeaderAsync(cancellationToken));
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _cluster.DisposeAsync();
}
