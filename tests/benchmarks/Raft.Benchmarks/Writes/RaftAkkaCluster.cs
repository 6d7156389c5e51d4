using Raft.Actors.Clients;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Host.Commands.Testing;
using Raft.Host.Hosting;

namespace Raft.Benchmarks.Writes;

/// <summary>
/// Raft.Akka as <c>raft bench</c> runs it: three ActorSystems over loopback, a journal each, and key-value writes
/// through a client beside the leader.
/// </summary>
internal sealed class RaftAkkaCluster(LocalCluster cluster, NodeHost leader) : IEmbeddedCluster
{
    private const int Nodes = 3;

    private readonly KeyValueClient _store = new(leader.Client);

    /// <summary>Starts the cluster and waits for its leader.</summary>
    /// <param name="data">Folder of the nodes.</param>
    /// <param name="configure">Changes the options of each node, which has a SQLite journal and no TLS.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public static async Task<IEmbeddedCluster> StartAsync(
        string data, Func<NodeOptions, NodeOptions> configure, CancellationToken cancellationToken)
    {
        var cluster = await LocalCluster.StartAsync(
            [.. Enumerable.Range(1, Nodes).Select(i => configure(BenchNode.Options(data, i)))]);
        return new RaftAkkaCluster(cluster, await cluster.WaitForLeaderAsync(cancellationToken));
    }

    /// <inheritdoc/>
    public Task WriteAsync(int number) => _store.PutAsync(Load.KeyOf(number), Load.Payload, WriteCondition.None);

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => cluster.DisposeAsync();
}
