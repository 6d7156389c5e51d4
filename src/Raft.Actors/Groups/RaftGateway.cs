using Akka.Actor;
using Raft.Actors.Backups;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.Membership;
using Raft.Actors.Monitoring;
using Raft.Actors.Protocol;
using Raft.Actors.Telemetry;
using Raft.Actors.Watching;

namespace Raft.Actors.Groups;

/// <summary>
/// A Raft group as a process without a node reaches it, such as an API in front of a cluster. A gateway stores no data and has no
/// vote. Thread-safe.
/// </summary>
/// <example>
/// <code>
/// var system = ActorSystem.Create("raft", application.WithFallback(RaftConfig.Reference));   // no journal
/// var gateway = new RaftGateway(system, new NodeDirectory(RaftMember.ParseList("n1=10.0.0.1:4053")));
/// await using var client = gateway.CreateClient();
/// </code>
/// </example>
public sealed class RaftGateway : IRaftGroup, IInspectedGroup
{
    private readonly ActorSystem _system;
    private readonly GroupNodes _nodes;
    private readonly ClientSettings _client;
    private readonly Lazy<RaftMonitor> _monitor;
    private readonly Lazy<ChangeMirror> _changes;

    /// <summary>
    /// Creates a gateway. It starts no actor until <see cref="Monitor"/> or <see cref="CreateClient"/> is used.
    /// </summary>
    /// <param name="system">
    /// An ActorSystem with Akka.Remote, and with <see cref="RaftConfig.Reference"/> in its configuration. The gateway reads
    /// <c>raft.group</c>, <c>raft.cluster-id</c>, <c>raft.watch-buffer-bytes</c> and <c>raft.client</c>.
    /// </param>
    /// <param name="directory">The addresses of the nodes; may be empty at first.</param>
    /// <exception cref="RaftConfigurationException">A setting is wrong.</exception>
    public RaftGateway(ActorSystem system, NodeDirectory directory)
        : this(system, Read(system, directory))
    {
    }

    /// <summary>Creates the gateway of a placed group.</summary>
    internal RaftGateway(ActorSystem system, GroupId group, GroupNodes nodes, RaftSettings settings)
        : this(system, (group, nodes, settings.Client, settings.WatchBufferBytes)) => IsPlaced = true;

    private RaftGateway(ActorSystem system, (GroupId Group, GroupNodes Nodes, ClientSettings Client, int Buffer) of)
    {
        (_system, _nodes, _client) = (system, of.Nodes, of.Client);
        _monitor = new Lazy<RaftMonitor>(() => RaftMonitor.Start(
            system, $"raft-{of.Group}-gateway-monitor", of.Group, timeout => _nodes.PollAsync(self: null, timeout)));
        _changes = new Lazy<ChangeMirror>(() => ChangeMirror.Start(system, of.Group, _nodes, of.Buffer));
        Inspection = new GroupInspection((ExtendedActorSystem)system, _nodes, self: null, ownGroup: null);
    }

    /// <summary>
    /// The cluster that receives requests: <c>raft.cluster-id</c>, or the one that the gateway has learned; null until then.
    /// </summary>
    public ClusterId? Cluster => _nodes.Cluster.Id;

    /// <inheritdoc/>
    public NodeId? Self => null;

    internal GroupInspection Inspection { get; }

    GroupInspection IInspectedGroup.Inspection => Inspection;

    Address IInspectedGroup.Scope => ProcessMetrics.ScopeOf(Inspection.System);

    /// <inheritdoc/>
    public ChangeLog? Changes => null;

    /// <inheritdoc/>
    public RaftMonitor Monitor => _monitor.Value;

    /// <summary>
    /// Creates a client that contacts any node and finds the leader by itself. Stale and follower queries go to the first node by
    /// name, and to the next one if it is silent. Without <c>raft.cluster-id</c>, the gateway learns its cluster once, from a
    /// leader and a majority of that leader's members, and sends requests to no other cluster from then on. The caller disposes
    /// of the client.
    /// </summary>
    public IRaftClient CreateClient() =>
        RaftClient.Create(_system, () => [.. _nodes.All], _client, ContactKind.AllKnown, _nodes.Cluster);

    /// <summary>
    /// Gets the group's changes, to watch them as at a node. The first call starts copying them from the leader, up to
    /// <c>raft.watch-buffer-bytes</c>, until the ActorSystem ends. Watches go on by themselves after a change of the leader.
    /// </summary>
    /// <param name="timeout">The time to wait until the copy has caught up with a leader.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>The copy; the same for all calls.</returns>
    /// <exception cref="NoAnswerException">There is no leader, or the copy has not caught up in time.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public Task<ChangeLog> GetChangesAsync(TimeSpan timeout, CancellationToken cancellationToken = default) =>
        _changes.Value.GetAsync(timeout, cancellationToken);

    /// <inheritdoc/>
    public Task<NodeStatus> GetStatusAsync(
        TimeSpan timeout, NodeId? node = null, CancellationToken cancellationToken = default) =>
        node is { } name
            ? _nodes.AskAsync<NodeStatus>(name, GetStatus.Instance, timeout, cancellationToken)
            : _nodes.FindLeaderAsync(timeout, cancellationToken);

    /// <inheritdoc/>
    public Task<IReadOnlyList<NodeView>> GetClusterAsync(TimeSpan timeout, CancellationToken cancellationToken = default) =>
        _nodes.AskAllAsync(timeout, cancellationToken);

    /// <inheritdoc/>
    public async Task<LogPage> GetLogAsync(
        LogIndex from, int limit, TimeSpan timeout, NodeId? node = null, CancellationToken cancellationToken = default)
    {
        var name = node ?? await LeaderAsync(timeout, cancellationToken).ConfigureAwait(false);
        var query = new GetLog(from, limit) { Cluster = _nodes.Cluster.Id };
        return await _nodes.AskAsync<LogPage>(name, query, timeout, cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public async Task<SnapshotTaken> TakeSnapshotAsync(
        TimeSpan timeout, NodeId? node = null, CancellationToken cancellationToken = default)
    {
        var name = node ?? await LeaderAsync(timeout, cancellationToken).ConfigureAwait(false);
        var request = new TakeSnapshot { Cluster = _nodes.Cluster.Id };
        return await _nodes.AskAsync<SnapshotTaken>(name, request, timeout, cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public async Task<RaftBackup> OpenBackupAsync(
        TimeSpan timeout, NodeId? node = null, CancellationToken cancellationToken = default)
    {
        var name = node ?? await LeaderAsync(timeout, cancellationToken).ConfigureAwait(false);
        Task<SnapshotBytes> ReadAsync(ReadSnapshot read, CancellationToken cancelled) =>
            _nodes.AskAsync<SnapshotBytes>(name, read with { Cluster = _nodes.Cluster.Id }, timeout, cancelled);
        return await RaftBackup.OpenAsync(ReadAsync, cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public Task<LeadershipTransferred> TransferLeadershipAsync(
        NodeId? target, TimeSpan timeout, CancellationToken cancellationToken = default) =>
        _nodes.TransferLeadershipAsync(target, look: timeout, timeout, cancellationToken);

    /// <inheritdoc/>
    public Task<NodeStatus> GetMembersAsync(TimeSpan timeout, CancellationToken cancellationToken = default) =>
        _nodes.FindLeaderAsync(timeout, cancellationToken);

    /// <inheritdoc/>
    public Task<NodeStatus> ChangeMembersAsync(
        MembersChange change, TimeSpan timeout, CancellationToken cancellationToken = default) =>
        _nodes.ChangeMembersAsync(change, timeout, cancellationToken);

    /// <summary>The copy of <see cref="GetChangesAsync"/>, which may not have caught up yet.</summary>
    internal ChangeLog Mirror => _changes.Value.Log;

    /// <summary>Whether this process knows that the group is placed.</summary>
    internal bool IsPlaced { get; }

    /// <summary>Whether something has asked for <see cref="Monitor"/>, which then watches for good.</summary>
    internal bool IsMonitored => _monitor.IsValueCreated;

    /// <summary>Stops watching a group that was dropped.</summary>
    internal Task StopAsync()
    {
        if (_changes.IsValueCreated) _changes.Value.Stop();
        return IsMonitored ? Monitor.StopAsync(_client.RequestTimeout) : Task.CompletedTask;
    }

    private static (GroupId, GroupNodes, ClientSettings, int) Read(ActorSystem system, NodeDirectory directory)
    {
        var read = new SettingsReader(system.Settings.Config);
        var client = new ClientSettings(read);
        UnknownKeys.Refuse(system);
        var group = read.Parsed("raft.group", GroupId.Parse);
        var nodes = new GroupNodes((ExtendedActorSystem)system, group, directory, new OwnCluster(client.ClusterId));
        return (group, nodes, client, read.Bytes("raft.watch-buffer-bytes"));
    }

    private async Task<NodeId> LeaderAsync(TimeSpan timeout, CancellationToken cancellationToken) =>
        (await _nodes.FindLeaderAsync(timeout, cancellationToken).ConfigureAwait(false)).NodeId;
}
