using Akka.Actor;
using Raft.Actors.Backups;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Protocol;
using Raft.Actors.Remote.Security;
using Raft.Actors.Remote.Signing;
using Raft.Actors.Signing;
using Raft.Actors.Sql;
using Raft.Host.Access;
using Raft.Programs.Addresses;
using Raft.Programs.Configuration;
using Raft.Programs.Hosting;
using Raft.Programs.Security;

namespace Raft.Host.Hosting;

/// <summary>
/// A node on its data folder that reaches no other node: for commands that work while the node itself is stopped.
/// </summary>
internal sealed class OfflineNode : IAsyncDisposable
{
    /// <summary>
    /// Without members, and with more nodes to wait for than there are, the node bootstraps no cluster if its journal has none.
    /// </summary>
    private const string Overrides = """
        akka { actor.provider = local, loglevel = ERROR }
        raft { bootstrap-expect = 9, transfer-at-shutdown = off }
        """;

    private readonly DataFolder _data;
    private readonly ActorSystem _system;
    private readonly RaftGroup _group;

    private OfflineNode(DataFolder data, ActorSystem system, RaftGroup group)
    {
        _data = data;
        _system = system;
        _group = group;
    }

    /// <summary>Why the journal may lack its newest events, as a clause; null if nothing says so.</summary>
    public string? JournalLoss => _group.Settings.JournalLoss;

    /// <summary>Starts the node.</summary>
    /// <param name="folder">The data folder. Its node must be stopped.</param>
    /// <param name="variables">The variables of the node that say where its journal is.</param>
    /// <param name="recovery">What to change at the start; null for nothing.</param>
    /// <param name="verifier">Keys with which the node only verifies its journal; null for a node that runs.</param>
    /// <exception cref="StartupException">The folder can't be used.</exception>
    public static OfflineNode Start(
        string folder, Variables variables, ClusterRecovery? recovery = null, INodeKeys? verifier = null)
    {
        if (!DataFolder.IsOfOneNode(folder))
            throw new StartupException(
                $"{Path.GetFullPath(folder)} is not the data folder of a node. A folder that replicas share contains one folder "
                + "for each node, such as n1.");
        var (data, system) = Open(folder, wanted: null, variables);
        try
        {
            LogKeys.Of(system).Use(verifier ?? KeysOf(data.Node, variables), PeerSecurity.Names.SignLog);
            var settings = new RaftSettings(system.Settings.Config) { Recovery = recovery };
            return new OfflineNode(data, system, RaftGroup.Start(system, settings, () => new ProgramStore()));
        }
        catch
        {
            data.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Verifies a backup as <see cref="RestoreAsync"/> will, and rewinds it. A pipe can be read only once, so it is left alone.
    /// </summary>
    /// <exception cref="InvalidDataException">The stream is not a backup, or it is damaged or incomplete.</exception>
    public static async Task VerifyAsync(
        NodeId node, Variables variables, Stream backup, bool isTrusted, CancellationToken cancellationToken)
    {
        if (!backup.CanSeek) return;
        if (!isTrusted && KeysOf(node, variables) is { } keys)
            await RaftBackup.VerifyAsync(backup, keys, cancellationToken).ConfigureAwait(false);
        else
            await RaftBackup.VerifyAsync(backup, cancellationToken).ConfigureAwait(false);
        backup.Position = 0;
    }

    /// <summary>Writes a backup to a new data folder. If it throws, the folder is unusable.</summary>
    /// <param name="folder">The data folder, which does not exist.</param>
    /// <param name="node">The node that gets the folder.</param>
    /// <param name="variables">The variables of the node that say where its journal is.</param>
    /// <param name="backup">The backup.</param>
    /// <param name="isTrusted">Whether a node that signs its log takes the backup without a valid signature.</param>
    /// <param name="cancellationToken">Stops writing.</param>
    /// <exception cref="StartupException">The folder can't be used.</exception>
    /// <exception cref="IOException">The disk failed.</exception>
    /// <exception cref="InvalidDataException">The stream is not a backup, or it is damaged or incomplete.</exception>
    public static async Task RestoreAsync(
        string folder, NodeId node, Variables variables, Stream backup, bool isTrusted, CancellationToken cancellationToken)
    {
        var (data, system) = Open(folder, node, variables);
        try
        {
            LogKeys.Of(system).Use(KeysOf(node, variables), PeerSecurity.Names.SignLog);
            var settings = new RaftSettings(system.Settings.Config);
            await RaftBackup.ImportAsync(system, settings, backup, isTrusted, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            await ActorSystems.StopAsync(system).ConfigureAwait(false);
            data.Dispose();
        }
    }

    /// <summary>Returns where the node of a folder, and the other nodes of its cluster, keep their journals.</summary>
    public static INodeJournals JournalsOf(string folder, Variables variables) =>
        NodeConfig.Journals(OptionsOf(folder, variables));

    /// <summary>Reads the journal and returns the node's status.</summary>
    /// <exception cref="NodeDownException">The journal belongs to no cluster, or is damaged.</exception>
    public Task<NodeStatus> ReadAsync(CancellationToken cancellationToken) => JournalStatus.ReadAsync(_group, cancellationToken);

    /// <summary>Waits until the node leads and has committed an entry of its term.</summary>
    /// <exception cref="NodeDownException">The node has halted.</exception>
    public async Task<NodeStatus> LeadAsync(CancellationToken cancellationToken)
    {
        await ReadAsync(cancellationToken).ConfigureAwait(false);
        await using var client = _group.CreateClient();
        await new KeyValueClient(client).GetAsync("any", cancellationToken: cancellationToken).ConfigureAwait(false);
        return await ReadAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Returns the keys of a node that signs its log; null for one that does not.</summary>
    public static CertificateKeys? KeysOf(NodeId node, Variables variables) =>
        PeerSecurity.Read(variables) is { SignsLog: true } security
            ? new(security.CredentialsOf(new(variables.Cluster(), PeerKind.Node, node.Value)))
            : null;

    private static NodeOptions OptionsOf(string folder, Variables variables)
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

    private static (DataFolder Data, ActorSystem System) Open(string folder, NodeId? wanted, Variables variables)
    {
        var options = OptionsOf(folder, variables);
        var data = DataFolder.Open(folder, wanted, NodeConfig.Journals(options));
        try
        {
            var config = NodeConfig.Build(options, data);
            var self = new PeerName(options.Cluster, PeerKind.Node, data.Node.Value);
            var hosted = new HostedSystem(options.Cluster, akka => akka.WithJournal(data.Journal));
            return (data, ActorSystems.Start(options.Cluster, options.Remote, config, options.Security, self, hosted.Create));
        }
        catch
        {
            data.Dispose();
            throw;
        }
    }

    /// <summary>Stops the node and releases the folder.</summary>
    public async ValueTask DisposeAsync()
    {
        await ActorSystems.StopAsync(_system).ConfigureAwait(false);
        _data.Dispose();
    }
}
