using Akka.Hosting;
using Raft.Actors.Archives.Reading;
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
using Raft.Actors.StateMachines;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Programs.Addresses;
using Raft.Programs.Configuration;
using Raft.Programs.Hosting;
using Raft.Programs.Logging;
using Raft.Programs.Security;

namespace Raft.Host.Hosting;

/// <summary>
/// The data folder of a stopped process. <c>raft node</c> counts as a service with one group. The difference is that this program
/// has its configuration and its state machine, and so can start that group.
/// </summary>
/// <param name="folder">The data folder.</param>
/// <param name="variables">The variables of the process, which say where its journal is.</param>
/// <param name="isOfService">Whether the process is not <c>raft node</c>.</param>
internal sealed class OfflineFolder(string folder, Variables variables, bool isOfService) : IAsyncDisposable
{
    private RaftOfflineNode? _node;
    private DataFolder? _data;
    private IReadOnlyList<JournalOwner> _journals = [];

    public bool IsOfService => isOfService;

    /// <summary>Where the process, and the others of its cluster, keep their journals.</summary>
    public IServiceJournals Store => field ??= DataFolder.IsOfService(folder)
        ? JournalEnvironment.OfService(variables, folder)
        : JournalEnvironment.OfService(variables);

    /// <summary>The node whose folder it is, once that is read or restored.</summary>
    public NodeId Node { get; private set; }

    /// <summary>The groups that <see cref="ReadAsync"/> has found.</summary>
    public IReadOnlyList<GroupJournal> Groups => [.. _journals.Select(owner => owner.Journal).OfType<GroupJournal>()];

    /// <summary>The group of <c>raft node</c>.</summary>
    public GroupJournal OwnGroup => NodeConfig.GroupOf(Options());

    private Func<IStateMachine>? Machine => isOfService ? null : () => new KeyValueStore { IsOfProgram = true };

    /// <summary>Returns the keys of a node that signs its log; null for one that does not.</summary>
    public CertificateKeys? KeysOf(NodeId node) => PeerSecurity.Read(variables) is { SignsLog: true } security
        ? new(security.CredentialsOf(new(variables.Cluster(), PeerKind.Node, node.Value)))
        : null;

    /// <summary>Returns whether an exception says why the folder can't be used. Wrong settings of the program don't.</summary>
    public bool IsProblem(Exception e) => e is IOException or UnauthorizedAccessException or UnusableJournalException
        || (isOfService && e is RaftConfigurationException);

    /// <summary>Locks the folder and reads the journals of all groups.</summary>
    /// <param name="verifier">Keys with which to compare the journals with their signatures; null for none.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    public async Task<IReadOnlyList<StoredGroup>> ReadAsync(INodeKeys? verifier, CancellationToken cancellationToken)
    {
        // The journal must be checked for losses before anything else opens its file.
        var (node, path) = (await OpenAsync(newNode: null, verifier, cancellationToken), Path.GetFullPath(folder));
        _journals = _data is null ? Store.OwnersIn(path) : [new JournalOwner(path, OwnGroup, _data.Node)];
        NodeId[] nodes = [.. _journals.Select(journal => journal.Node).OfType<NodeId>().Distinct()];
        Node = nodes is [var id] ? id : throw new RaftConfigurationException(nodes.Length == 0
            ? $"The journal of {path} has the Raft groups of no node. If it is in a database, check the connection."
            : $"{path} has the Raft groups of {string.Join(" and ", nodes)}, not of one.");
        var groups = new List<StoredGroup>();
        foreach (var (name, journal, _) in _journals)
        {
            try
            {
                groups.Add(journal is null
                    ? new(name, Status: null, "no whole event says whose journal it is")
                    : new(journal.Group.Value, await node.ReadAsync(Node, journal, Machine, verifier, cancellationToken), null));
            }
            catch (NodeDownException e)
            {
                groups.Add(new(journal!.Group.Value, Status: null, e.Down.Reason.TrimEnd('.')));
            }
        }

        return groups;
    }

    /// <inheritdoc cref="RecoveryCoverage.WhyIncompleteAsync"/>
    public async Task<string?> WhyIncompleteAsync(ClusterRecovery recovery) =>
        isOfService ? await _node!.WhyIncompleteAsync(Node, Groups, recovery) : null;

    /// <summary>Writes the groups of a verified backup to the empty folder. If it throws, the folder is unusable.</summary>
    public async Task RestoreAsync(
        NodeId self, Stream backup, VerifiedGroup[] groups, ClusterRecovery cluster, Action<string> warn,
        CancellationToken cancellationToken)
    {
        var node = await OpenAsync(Node = self, KeysOf(self), cancellationToken);
        await node.WriteAsync(backup, groups, cluster, warn, cancellationToken);
    }

    /// <summary>Writes a point of automatic backups to the empty folder. If it throws, the folder is unusable.</summary>
    public async Task RestoreAsync(
        NodeId self, RestorePlan point, VerifiedGroup[] groups, ClusterRecovery cluster, bool isTrusted,
        CancellationToken cancellationToken)
    {
        var node = await OpenAsync(Node = self, KeysOf(self), cancellationToken);
        await node.Journals.WriteAsync(point, groups, cluster, isTrusted, cancellationToken);
    }

    /// <summary>Begins the new cluster. That needs the state machines, so a service does it when it starts.</summary>
    /// <param name="recovery">The recovery; null after a restore.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>The status of the new leader; null for a service.</returns>
    /// <exception cref="IOException">The node does not lead, or the disk failed. The cluster may exist nevertheless.</exception>
    public async Task<NodeStatus?> BeginAsync(ClusterRecovery? recovery, CancellationToken cancellationToken)
    {
        try
        {
            if (Machine is { } machine) return await _node!.LeadAsync(OwnGroup, recovery, machine, cancellationToken);
            if (recovery is not null) RecoveryFile.Write(Path.GetFullPath(folder), recovery);
            return null;
        }
        catch (Exception e) when (e is NodeDownException or RaftClientException)
        {
            throw new IOException($"the node did not become leader: {e.Message}", e);
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_node is not null) await _node.DisposeAsync();
        _data?.Dispose();
    }

    private async Task<RaftOfflineNode> OpenAsync(NodeId? newNode, INodeKeys? keys, CancellationToken cancellationToken)
    {
        AkkaConfigurationBuilder Signed(AkkaConfigurationBuilder akka) =>
            akka.StartActors((system, _) => LogKeys.Of(system).Use(keys, VariableNames.All.SignLog));
        if (isOfService)
        {
            // Reading needs no name.
            return _node = await RaftOfflineNode.OpenAsync(
                "raft", newNode?.Value ?? "unknown", akka => Store.AddTo(Signed(akka), folder), cancellationToken);
        }

        var options = Options();
        var journals = NodeConfig.Journals(options);
        if (newNode is null) RequireJournalIn(journals);
        var data = _data = DataFolder.Open(folder, newNode, new OwnJournals(journals, OwnGroup));
        var config = NodeConfig.Build(options, data);
        keys ??= KeysOf(data.Node);
        foreach (var warning in Hocon.Strays(config)) ProgramLog.Warn(warning);
        try
        {
            return _node = await RaftOfflineNode.OpenAsync(
                options.Cluster, data.Node.Value, akka => Signed(akka.WithNodeConfig(config, options, data)), cancellationToken);
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            throw new StartupException($"Akka.NET can't start: {e.GetBaseException().Message}", e);
        }
    }

    /// <summary>With wrong variables, the folder would mark its journal as lost, and the node would lose its vote.</summary>
    private void RequireJournalIn(INodeJournals journals)
    {
        if (!DataFolder.IsOfOneNode(folder))
            throw new StartupException(
                $"{Path.GetFullPath(folder)} is not the data folder of a node. A folder that replicas share contains one folder "
                + "for each node, such as n1.");
        if (journals is PostgresJournals postgres)
            ProgramJournals.Try(() => postgres.RequireEventsOf(new NodeId(DataFolder.OwnersOf(folder)[0])));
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
            Overrides = RaftKeys.Overrides(variables) + "akka.loglevel = ERROR",
        };
    }
}
