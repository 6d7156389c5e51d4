using Akka.Hosting;
using Raft.Actors.Backups;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Hosting;
using Raft.Actors.Postgres;
using Raft.Actors.Protocol;
using Raft.Actors.Remote.Addresses;
using Raft.Actors.Remote.Security;
using Raft.Actors.Remote.Signing;
using Raft.Actors.Sql;
using Raft.Actors.Sqlite;
using Raft.Host.Access;
using Raft.Programs.Addresses;
using Raft.Programs.Configuration;
using Raft.Programs.Hosting;
using Raft.Programs.Logging;
using Raft.Programs.Security;

namespace Raft.Host.Hosting;

/// <summary>
/// Opens a <see cref="RaftOfflineNode"/> on the data folder of a stopped node, with the program's configuration. If the folder
/// can't be used, the methods throw a <see cref="StartupException"/>.
/// </summary>
/// <param name="folder">The data folder.</param>
/// <param name="variables">The variables of the node, which say where its journal is.</param>
internal sealed class OfflineFolder(string folder, Variables variables)
{
    /// <summary>
    /// Without members, and with more nodes to wait for than there are, the node bootstraps no cluster if its journal has none.
    /// </summary>
    private const string Overrides = """
        akka.loglevel = ERROR
        raft { bootstrap-expect = 9, cluster-id = "", transfer-at-shutdown = off }
        """;

    /// <summary>Where the node, and the other nodes of its cluster, keep their journals.</summary>
    public INodeJournals Journals => NodeConfig.Journals(Options());

    /// <summary>Returns the keys of a node that signs its log; null for one that does not.</summary>
    public static CertificateKeys? KeysOf(NodeId node, Variables variables) =>
        PeerSecurity.Read(variables) is { SignsLog: true } security
            ? new(security.CredentialsOf(new(variables.Cluster(), PeerKind.Node, node.Value)))
            : null;

    /// <summary>Reads the journal and returns the node's status.</summary>
    /// <param name="verifier">Keys with which the node only verifies its journal; null for a node that runs.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    /// <exception cref="NodeDownException">The journal belongs to no cluster, or is damaged.</exception>
    public Task<NodeStatus> ReadAsync(INodeKeys? verifier, CancellationToken cancellationToken) =>
        UseAsync(newNode: null, verifier, node => node.ReadAsync(() => new ProgramStore(), verifier, cancellationToken));

    /// <summary>Makes the node the only voter of a new cluster, and waits until it leads.</summary>
    /// <exception cref="NodeDownException">The node has halted.</exception>
    public Task<NodeStatus> RecoverAsync(ClusterRecovery recovery, CancellationToken cancellationToken) => UseAsync(
        newNode: null,
        verifier: null,
        node => node.RecoverAsync(
            recovery,
            () => new ProgramStore(),
            client => new KeyValueClient(client).GetAsync("any", cancellationToken: cancellationToken),
            cancellationToken));

    /// <summary>
    /// Verifies a backup as <see cref="RestoreAsync"/> will, and rewinds it. A pipe can be read only once, so it is left alone.
    /// </summary>
    /// <exception cref="InvalidDataException">The stream is not a backup, or it is damaged or incomplete.</exception>
    public async Task VerifyAsync(NodeId id, Stream backup, bool isTrusted, CancellationToken cancellationToken)
    {
        if (!backup.CanSeek) return;
        if (!isTrusted && KeysOf(id, variables) is { } keys)
            await RaftBackup.VerifyAsync(backup, keys, cancellationToken).ConfigureAwait(false);
        else
            await RaftBackup.VerifyAsync(backup, cancellationToken).ConfigureAwait(false);
        backup.Position = 0;
    }

    /// <summary>Writes a backup to the empty folder, for a node. If it throws, the folder is unusable.</summary>
    /// <exception cref="IOException">The disk failed.</exception>
    /// <exception cref="InvalidDataException">The stream is not a backup, or it is damaged or incomplete.</exception>
    public Task RestoreAsync(NodeId id, Stream backup, bool isTrusted, CancellationToken cancellationToken) =>
        UseAsync(id, verifier: null, async node =>
        {
            node.TrustsBackup = isTrusted;
            await node.ImportAsync(backup, cancellationToken).ConfigureAwait(false);
            return id;
        });

    private async Task<T> UseAsync<T>(NodeId? newNode, INodeKeys? verifier, Func<RaftOfflineNode, Task<T>> use)
    {
        if (newNode is null && !DataFolder.IsOfOneNode(folder))
            throw new StartupException(
                $"{Path.GetFullPath(folder)} is not the data folder of a node. A folder that replicas share contains one folder "
                + "for each node, such as n1.");
        var options = Options();
        var journals = NodeConfig.Journals(options);
        if (newNode is null) RequireJournalIn(journals);
        using var data = DataFolder.Open(folder, newNode, journals);
        await using var node = await OpenAsync(options, data, verifier ?? KeysOf(data.Node, variables)).ConfigureAwait(false);
        return await use(node).ConfigureAwait(false);
    }

    /// <summary>With wrong variables, the folder would mark its journal as lost, and the node would lose its vote.</summary>
    private void RequireJournalIn(INodeJournals journals)
    {
        if (journals is PostgresJournals postgres)
            ProgramJournals.Try(() => postgres.RequireEventsOf(new NodeId(DataFolder.OwnersOf(folder)[0])));
        else if (PostgresServiceJournals.AreIn(folder) && !SqliteServiceJournals.AreIn(folder))
            throw new StartupException(
                $"{Path.GetFullPath(folder)} belongs to a node with its journal in PostgreSQL. Set RAFT_JOURNAL=postgres and "
                + "RAFT_JOURNAL_CONNECTION.");
    }

    private static async Task<RaftOfflineNode> OpenAsync(NodeOptions options, DataFolder data, INodeKeys? keys)
    {
        var config = NodeConfig.Build(options, data);
        foreach (var warning in Hocon.Strays(config)) ProgramLog.Warn(warning);
        void Configure(AkkaConfigurationBuilder akka) => akka.WithNodeConfig(config, options, data)
            .StartActors((system, _) => LogKeys.Of(system).Use(keys, PeerSecurity.Names.SignLog));
        try
        {
            return await RaftOfflineNode.OpenAsync(options.Cluster, data.Node.Value, Configure).ConfigureAwait(false);
        }
        catch (Exception e)
        {
            throw new StartupException($"Akka.NET can't start: {e.GetBaseException().Message}", e);
        }
    }

    private NodeOptions Options()
    {
        var nowhere = new HostPort("127.0.0.1", 0);
        return new NodeOptions
        {
            Cluster = variables.Cluster(),
            DataFolder = folder,
            Postgres = JournalEnvironment.Read(variables),
            Http = nowhere,
            Remote = new OwnAddress(nowhere),
            Overrides = RaftKeys.Overrides(variables) + Overrides,
        };
    }
}
