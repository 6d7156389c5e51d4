using Akka.Actor;
using Akka.Event;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Raft.Actors.Archives;
using Raft.Actors.Backups;
using Raft.Actors.Catalog;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Inspection;
using Raft.Actors.Membership;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using static Raft.Actors.Hosting.OfflineJournals;

namespace Raft.Actors.Hosting;

/// <summary>
/// The journal of a service's node while the service is stopped. It needs no state machine, and reaches no other node. Use it
/// from a maintenance command, never at each start: a node that has lost its disk would restore a second cluster.
/// </summary>
/// <example>
/// <code>
/// await using var node = await RaftOfflineNode.OpenAsync("shop", "n1", akka =&gt; akka.WithSqliteJournal("data/n1"));
/// await using var backup = File.OpenRead("shop.backup");
/// await node.RestoreAsync(backup, ["n1", "n2", "n3"]);
/// </code>
/// </example>
public sealed class RaftOfflineNode : IAsyncDisposable
{
    private readonly ServiceProvider _services;
    private readonly ActorSystem _system;
    private readonly NodeId _node;
    private readonly TaskCompletionSource _closed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private RaftOfflineNode(ServiceProvider services, NodeId node)
    {
        (_services, _system, _node) = (services, services.GetRequiredService<ActorSystem>(), node);

        // These actions run in reverse order, and WhenTerminated waits only for the first. A later one closes the journal.
        _system.RegisterOnTermination(_closed.SetResult);
    }

    /// <inheritdoc cref="ClusterRecovery.IndexFloor"/>
    public long IndexFloor { get; set; }

    /// <inheritdoc cref="ClusterRecovery.TermFloor"/>
    public long TermFloor { get; set; }

    /// <summary>
    /// Whether a restore makes a copy that does nothing by itself, for good: it delivers no effects or messages, and runs no
    /// reminders, timers, projections, leader's work or backups.
    /// </summary>
    public bool IsDrill { get; set; }

    /// <summary>
    /// Which of the <see cref="BackupHistory.Spans"/> a restore takes, from 1. It is needed only if a wrong clock has given
    /// several of them the same dates.
    /// </summary>
    public int? Span
    {
        get;
        set => field = value is not < 1 ? value : throw new ArgumentOutOfRangeException(nameof(value), "Spans count from 1.");
    }

    internal OfflineJournals Journals => new(_system, _node);

    /// <summary>Opens the journal.</summary>
    /// <param name="systemName">The name of the service's ActorSystem.</param>
    /// <param name="nodeId">The node's id.</param>
    /// <param name="journal">Configures the journal as the service does, and a signed log, but no groups.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="ArgumentException">The node's id is invalid.</exception>
    /// <exception cref="RaftConfigurationException">The journal can't be used, or the configuration has groups.</exception>
    public static async Task<RaftOfflineNode> OpenAsync(
        string systemName, string nodeId, Action<AkkaConfigurationBuilder> journal, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(journal);
        var self = new NodeId(Checked(nodeId, nameof(nodeId)));
        var services = new ServiceCollection().AddLogging().AddSingleton<IHostApplicationLifetime, NoHost>()
            .AddAkka(systemName, akka => Configure(akka, self, journal))
            .BuildServiceProvider();
        RaftOfflineNode? node = null;
        try
        {
            node = new RaftOfflineNode(services, self);

            // Akka.Hosting would print a stack trace for a folder that can't be used.
            JournalSetup.JournalOf(node._system);
            foreach (var hosted in services.GetServices<IHostedService>())
                await hosted.StartAsync(cancellationToken).ConfigureAwait(false);
            return node;
        }
        catch
        {
            await ((IAsyncDisposable?)node ?? services).DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>
    /// Writes a backup to the empty journal. The node becomes the only voter of a new cluster in all groups; start the other
    /// members with empty journals. A damaged backup changes nothing. If it is cut off, repeat it with the same members
    /// before the service starts.
    /// </summary>
    /// <param name="backup">The backup, in a stream that can seek.</param>
    /// <param name="members">All members of the new cluster. This node is one of them.</param>
    /// <param name="group">
    /// The group's name if this is the backup of one group; null for that of a service. Backups of earlier releases lack
    /// <see cref="RaftOptions.JournalCluster"/>: configure <c>raft.journal-cluster</c> with the journal.
    /// </param>
    /// <param name="cancellationToken">Stops writing.</param>
    /// <returns>The first group's new cluster id. Each <c>raft.cluster-id</c> that is configured here stays valid.</returns>
    /// <exception cref="ArgumentException">The stream can't seek, or the names are wrong.</exception>
    /// <exception cref="InvalidDataException">The stream is not a backup, or it is damaged or incomplete.</exception>
    /// <exception cref="IOException">A node has used the journal, it has other members, or it failed.</exception>
    /// <exception cref="RaftConfigurationException">The journal is in use, or the clock or a floor is wrong.</exception>
    public async Task<ClusterId> RestoreAsync(
        Stream backup, IReadOnlyList<string> members, string? group = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(backup);
        ArgumentNullException.ThrowIfNull(members);
        if (!backup.CanSeek) throw new ArgumentException("The backup is read twice: save it to a file.", nameof(backup));
        var others = OthersIn(members);
        var read = await RaftServiceBackup.ReadAsync(backup, Only(group), LogKeys.Of(_system).Keys, cancellationToken)
            .ConfigureAwait(false);
        var groups = Journals.WithConfiguredIds(read);
        var cluster = NewCluster(groups[0], others);
        return await WriteAsync(backup, groups, cluster, text => _system.Log.Warning(text), cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>
    /// Like <see cref="RestoreAsync"/>, from automatic backups. The node applies their log when it starts. If this fails, no node
    /// starts on the journal until a restore has succeeded.
    /// </summary>
    /// <param name="backups">The address, and the key if there is one.</param>
    /// <param name="members">All members of the new cluster. This node is one of them.</param>
    /// <param name="at">The latest time whose writes are wanted; null for the newest point.</param>
    /// <param name="history">The number of a history; needed only if several services have written to the address.</param>
    /// <param name="cancellationToken">Stops writing.</param>
    /// <returns>The time of the point that was restored.</returns>
    /// <exception cref="ArgumentException">The names are wrong.</exception>
    /// <exception cref="InvalidDataException">There is no such point, or an object is damaged.</exception>
    /// <exception cref="IOException">A node has used the journal, or the journal or the store has failed.</exception>
    /// <exception cref="RaftConfigurationException">An option, the clock or a floor is wrong.</exception>
    public async Task<DateTimeOffset> RestoreArchiveAsync(
        RaftBackupOptions backups, IReadOnlyList<string> members, DateTimeOffset? at = null, int? history = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(members);
        var others = OthersIn(members);
        var plan = await RaftArchive.FindAsync(backups, at, history, cancellationToken, Span).ConfigureAwait(false);
        var groups = Journals.WithConfiguredIds(await plan.ReadGroupsAsync(cancellationToken).ConfigureAwait(false));
        await Journals.WriteAsync(plan, groups, NewCluster(groups[0], others), isTrusted: false, cancellationToken)
            .ConfigureAwait(false);
        return plan.Date;
    }

    /// <summary>Compares a backup with its signatures, as <c>raft verify</c> does, and changes nothing.</summary>
    /// <param name="backup">The backup, from its first byte on.</param>
    /// <param name="group">The group's name if this is the backup of one group; null for that of a service.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    /// <returns>The groups in the backup.</returns>
    /// <exception cref="ArgumentException">The name is invalid.</exception>
    /// <exception cref="InvalidDataException">The stream is not a backup, or not what the nodes have signed.</exception>
    /// <exception cref="RaftConfigurationException">The node was opened without a signed log.</exception>
    public async Task<IReadOnlyList<GroupId>> VerifyAsync(
        Stream backup, string? group = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(backup);
        var keys = LogKeys.Of(_system).Keys
            ?? throw new RaftConfigurationException("Signatures need certificates: open the node with WithRaftTls and SignLog.");
        var groups = await RaftServiceBackup.ReadAsync(backup, Only(group), keys, cancellationToken).ConfigureAwait(false);
        return [.. groups.Select(one => one.Journal.Group)];
    }

    /// <summary>
    /// Reads the journal of a group, and changes nothing. The status has the cluster and the end of the log. A node that was
    /// opened with a signed log compares the journal with its signatures.
    /// </summary>
    /// <param name="group">The group's id, which is its name unless it was created at run time.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    /// <exception cref="ArgumentException">The name is invalid.</exception>
    /// <exception cref="NodeDownException">The journal belongs to no cluster, or is damaged or forged.</exception>
    public Task<NodeStatus> GetStatusAsync(string group, CancellationToken cancellationToken = default) => ReadAsync(
        _node, new(new GroupId(Checked(group, nameof(group))), JournalCluster: null), machine: null, verifier: null,
        cancellationToken);

    /// <summary>Closes the journal.</summary>
    public async ValueTask DisposeAsync()
    {
        await _system.Terminate().ConfigureAwait(false);
        await _closed.Task.ConfigureAwait(false);
        await _services.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>Writes the groups of a verified backup to the empty journal, as a new cluster.</summary>
    internal Task<ClusterId> WriteAsync(
        Stream backup, IReadOnlyList<VerifiedGroup> groups, ClusterRecovery cluster, Action<string> warn,
        CancellationToken cancellationToken)
    {
        var history = new NewHistory(_system.Scheduler.Now, cluster.Floor);
        if (history.Problem is { } problem) throw new RaftConfigurationException(problem);
        var (index, term) = (groups.Max(one => one.Header.Last.Index), groups.Max(one => one.Header.Last.Term));
        if (history.WarningAfter(index, term) is { } warning) warn(warning);
        if (LeftOutGroups.WarningOf(groups[0].LeftOut) is { } lack) warn(lack);
        return new ServiceRestore(_system, Journals.Join, history).RunAsync(backup, groups, cluster, cancellationToken);
    }

    /// <summary>
    /// Reads the journal of a group, and compares it with its signatures if there are keys. With a state machine the node starts
    /// as it would for a recovery, so that whatever would halt it shows before anything is changed.
    /// </summary>
    internal Task<NodeStatus> ReadAsync(
        NodeId node, GroupJournal journal, Func<IStateMachine>? machine, INodeKeys? verifier,
        CancellationToken cancellationToken) => RunAsync(
        new RaftSettings(Journals.ConfigOf(journal, node)) { OnlyReports = machine is null, Keys = verifier },
        machine ?? (() => throw new InvalidOperationException("The node only reports.")),
        (group, wait) => ReportAsync(group, wait, isVerified: verifier is not null, cancellationToken));

    /// <inheritdoc cref="RecoveryCoverage.WhyIncompleteAsync"/>
    internal Task<string?> WhyIncompleteAsync(NodeId node, IReadOnlyList<GroupJournal> journals, ClusterRecovery recovery)
    {
        Task<StoredReplica> ReadReplicaAsync(GroupId id) => journals.FirstOrDefault(one => one.Group == id) is { } journal
            ? StoredReplicas.ReadAsync(
                _system, RaftSettings.PersistenceIdOf(journal.JournalCluster, id, node), id == RecoveryCoverage.System)
            : Task.FromResult(new StoredReplica(isCatalog: false));
        return new RecoveryCoverage(node, [.. journals.Select(one => one.Group)], ReadReplicaAsync).WhyIncompleteAsync(recovery);
    }

    /// <summary>Starts the only voter of a key-value store, or makes the node that by a recovery, and lets it lead.</summary>
    internal Task<NodeStatus> LeadAsync(
        GroupJournal journal, ClusterRecovery? recovery, Func<IStateMachine> machine, CancellationToken cancellationToken) =>
        RunAsync(new RaftSettings(Journals.ConfigOf(journal, _node)) { Recovery = recovery }, machine, async (group, wait) =>
        {
            await wait.ReadAsync(group, cancellationToken).ConfigureAwait(false);
            var client = group.CreateClient();

            // A linearizable read returns once the node has committed an entry of its term.
            await using (client.ConfigureAwait(false))
            {
                Task read = new KeyValueClient(client).GetAsync("any", cancellationToken: cancellationToken);
                await read.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

                // A node that has halted at its state says why, whereas the client only misses a leader.
                var status = await wait.ReadAsync(group, cancellationToken).ConfigureAwait(false);
                await read.ConfigureAwait(false);
                return status;
            }
        });

    private async Task<NodeStatus> RunAsync(
        RaftSettings settings, Func<IStateMachine> machine, Func<RaftGroup, JournalStatus, Task<NodeStatus>> use)
    {
        var wait = new JournalStatus();
        var group = RaftGroup.Start(_system, wait.Observe(settings), machine);
        try
        {
            return await use(group, wait).ConfigureAwait(false);
        }
        finally
        {
            // A node that is stuck does not stop either, which must not hide the reason.
            await group.StopAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

            // The next start needs the actors' names. Their parent frees those between two messages at the latest.
            for (var i = 0; i < 2; i++)
                await _system.ActorSelection("/user").ResolveOne(settings.StallTimeout()).ConfigureAwait(false);
        }
    }

    private static async Task<NodeStatus> ReportAsync(
        RaftGroup group, JournalStatus wait, bool isVerified, CancellationToken cancellationToken)
    {
        var status = await wait.ReadAsync(group, cancellationToken).ConfigureAwait(false);
        return group.Settings.JournalLoss is not { } loss ? status
            : !isVerified ? status with { AwaitsReadmission = true }
            : throw new NodeDownException(new NodeDown(status.NodeId, $"{status.NodeId} has lost data: {loss}.", IsHalted: true));
    }

    private NodeId[] OthersIn(IReadOnlyList<string> members)
    {
        NodeId[] others = [.. members.Select(name => new NodeId(Checked(name, nameof(members)))).Except([_node])];
        if (others.Length != members.Count - 1 || members.Count > ClusterConfiguration.MaxMembers
            || !members.Contains(_node.Value))
            throw new ArgumentException(
                $"Name up to {ClusterConfiguration.MaxMembers} members, each once, and {_node} among them.", nameof(members));
        return others;
    }

    private ClusterRecovery NewCluster(VerifiedGroup first, NodeId[] others)
    {
        var id = IsDrill ? JournalImport.NewClusterId().AsDrill() : first.IdIn(JournalImport.NewClusterId());
        return new ClusterRecovery(id, others) { IndexFloor = IndexFloor, TermFloor = TermFloor };
    }

    private static GroupJournal? Only(string? group) =>
        group is null ? null : new GroupJournal(new GroupId(Checked(group, nameof(group))), JournalCluster: null);

    private static void Configure(AkkaConfigurationBuilder akka, NodeId node, Action<AkkaConfigurationBuilder> journal)
    {
        journal(akka.AddHocon($"raft.node-id = {HoconText.Quoted(node.Value)}", HoconAddMode.Prepend));
        if (akka.Setups.OfType<RaftSetup>().Any(setup => setup.Groups.Count > 0))
            throw new RaftConfigurationException("An offline node runs no groups: configure only the journal, without WithRaft.");
        akka.AddHocon("akka.actor.provider = local", HoconAddMode.Prepend)
            .AddHocon("akka.loglevel = ERROR", HoconAddMode.Append)
            .AddHocon(RaftConfig.Hosting, HoconAddMode.Append)
            .AddHocon(RaftConfig.Reference, HoconAddMode.Append);
    }

    /// <summary>Akka.Hosting needs a host, which it stops when the ActorSystem has ended.</summary>
    private sealed class NoHost : IHostApplicationLifetime
    {
        public CancellationToken ApplicationStarted => default;

        public CancellationToken ApplicationStopping => default;

        public CancellationToken ApplicationStopped => default;

        public void StopApplication()
        {
        }
    }
}
