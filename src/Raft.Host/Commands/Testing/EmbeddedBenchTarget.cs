using System.Runtime;
using Raft.Actors.Clients;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Host.Hosting;
using Raft.Programs.Configuration;
using Raft.Programs.Security;

namespace Raft.Host.Commands.Testing;

/// <summary>Three nodes in this process. All clients share the client of the leader.</summary>
internal sealed class EmbeddedBenchTarget(LocalCluster cluster, string data, NodeHost leader) : IBenchTarget, IAsyncDisposable
{
    private const int Nodes = 3;

    private readonly KeyValueClient _store = new(leader.Client);

    /// <summary>Starts the nodes and waits for a leader.</summary>
    /// <param name="data">The folder for the journals. It must not exist; disposal deletes it.</param>
    /// <param name="hasTls">Whether the nodes connect with TLS.</param>
    /// <param name="cancellationToken">Cancels the start.</param>
    /// <exception cref="StartupException">The folder exists, or a node can't start.</exception>
    public static async Task<EmbeddedBenchTarget> StartAsync(string data, bool hasTls, CancellationToken cancellationToken)
    {
        if (Directory.Exists(data))
            throw new StartupException(
                $"{Path.GetFullPath(data)} already exists. Choose a new folder: raft bench deletes it afterwards.");
        LocalCluster? cluster = null;
        try
        {
            var signs = new Variables(Environment.GetEnvironmentVariable).Flag("RAFT_SIGN_LOG") ?? false;
            var security = hasTls || signs
                ? PeerSecurity.Automatic(Path.Combine(data, "certs")) with { SignsLog = signs }
                : new PeerSecurity();
            var nodes = Enumerable.Range(1, Nodes).Select(i => BenchNode.Options(data, i) with { Security = security });
            cluster = await LocalCluster.StartAsync([.. nodes]).ConfigureAwait(false);
            var leader = await cluster.WaitForLeaderAsync(cancellationToken).ConfigureAwait(false);
            return new EmbeddedBenchTarget(cluster, data, leader);
        }
        catch
        {
            await EndAsync(cluster, data).ConfigureAwait(false);
            throw;
        }
    }

    /// <inheritdoc/>
    public Task PutAsync(int client, string key, byte[] value) => _store.PutAsync(key, value, WriteCondition.None);

    /// <inheritdoc/>
    public async Task<long?> GetAsync(int client, string key) => (await _store.GetAsync(key).ConfigureAwait(false)).Value?.Length;

    /// <inheritdoc/>
    public Task<TimeSpan> CompiledAsync(CancellationToken cancellationToken) => Task.FromResult(JitInfo.GetCompilationTime());

    /// <summary>Stops the nodes and deletes their journals.</summary>
    public ValueTask DisposeAsync() => EndAsync(cluster, data);

    private static async ValueTask EndAsync(LocalCluster? cluster, string data)
    {
        if (cluster is not null) await cluster.DisposeAsync().ConfigureAwait(false);
        if (Directory.Exists(data)) Directory.Delete(data, recursive: true);
    }
}
