using System.Net;
using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Event;
using Raft.Actors.Backups;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.Delivery;
using Raft.Actors.Effects;
using Raft.Actors.Inspection;
using Raft.Actors.Links;
using Raft.Actors.Membership;
using Raft.Actors.Monitoring;
using Raft.Actors.Nodes;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Actors.Telemetry;
using Raft.Actors.Transfers;
using Raft.Actors.Watching;

namespace Raft.Actors.Groups;

/// <summary>
/// A Raft group and this process's node of it. While placement gives the process no replica, the leader answers in the place of
/// that node. Thread-safe.
/// </summary>
/// <example>
/// <code>
/// var config = application.WithFallback(RaftConfig.Reference);
/// var system = ActorSystem.Create("raft", config);
/// var group = RaftGroup.Start(system, new RaftSettings(system.Settings.Config), () =&gt; new KeyValueStore());
/// await using var client = group.CreateClient();
/// </code>
/// </example>
public sealed class RaftGroup : IRaftGroup, IInspectedGroup
{
    private const int MaxFailedEffects = 1000;

    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(5);

    private readonly ActorSystem _system;
    private readonly GroupNodes _nodes;
    private readonly NodeTelemetry? _telemetry;
    private readonly MovingReplica? _moving;
    private readonly Lazy<RaftMonitor> _monitor;
    private IActorRef _diagnostics = ActorRefs.Nobody;
    private volatile IActorRef? _delivery;
    private bool _ownsSupervisor;
    private Occupy? _start;
    private StrongBox<IStateMachine>? _machine;

    private RaftGroup(ActorSystem system, RaftSettings settings, GroupNodes nodes, IActorRef node, ChangeLog changes,
        NodeTelemetry telemetry)
    {
        _system = system;
        _nodes = nodes;
        _telemetry = telemetry;
        Inspection = new GroupInspection((ExtendedActorSystem)system, nodes, settings.NodeId, settings.Group);
        _monitor = new Lazy<RaftMonitor>(() => RaftMonitor.Start(
            system,
            $"raft-{settings.Group}-monitor",
            settings.Group,
            timeout => _nodes.PollAsync(settings.NodeId, timeout)));
        Settings = settings;
        Node = node;
        Changes = changes;
    }

    /// <summary>Creates a placed group.</summary>
    internal RaftGroup(RaftSettings settings, GroupNodes nodes, IActorRef supervisor, MovingReplica moving)
    {
        (Settings, _nodes, Node, _moving, Inspection) = (settings, nodes, supervisor, moving, moving.Gateway.Inspection);
        (_system, _monitor) = (Inspection.System, new Lazy<RaftMonitor>(() => moving.Gateway.Monitor));
    }

    /// <summary>The node's settings.</summary>
    public RaftSettings Settings { get; }

    internal bool IsPlaced => Settings.IsPlacementOn;

    /// <summary>The node. The reference stays valid when the node fails and restarts.</summary>
    public IActorRef Node { get; }

    Address IInspectedGroup.Scope => ProcessMetrics.ScopeOf(_system);

    /// <summary>Starts the node, which recovers from its journal and then joins its group. Returns at once.</summary>
    /// <param name="system">
    /// An ActorSystem with <see cref="RaftConfig.Reference"/> in its configuration, Akka.Remote, and a durable journal.
    /// </param>
    /// <param name="settings">The node's settings.</param>
    /// <param name="stateMachine">Creates an empty state machine; called at each start of the node.</param>
    /// <param name="directory">
    /// The addresses of the other nodes; null for those in <c>raft.members</c>. <c>WithRaft</c> fills a directory from
    /// Akka.Cluster.
    /// </param>
    /// <exception cref="RaftConfigurationException">
    /// The journal is in memory, and <c>raft.allow-in-memory-journal</c> is off; or Akka.Remote listens beyond loopback without
    /// TLS, and <c>akka.remote.raft-insecure</c> is off.
    /// </exception>
    public static RaftGroup Start(
        ActorSystem system,
        RaftSettings settings,
        Func<IStateMachine> stateMachine,
        NodeDirectory? directory = null) => Start(system, settings, stateMachine, directory, vacant: null);

    /// <summary>Starts the node, in the vacant supervisor of a catalogued group if there is one.</summary>
    internal static RaftGroup Start(
        ActorSystem system,
        RaftSettings settings,
        Func<IStateMachine> stateMachine,
        NodeDirectory? directory,
        IActorRef? vacant)
    {
        UnknownKeys.Refuse(system);
        RemotePort.Require(system);
        DefaultJournal.RequireDurable(system, settings);
        var journal = JournalSetup.JournalOf(system);
        if (journal is not null) settings = JournalJoining.Join(system, journal, settings);
        settings = LogKeys.Of(system).AddTo(settings);
        var stores = StateStoreSetup.FolderOf(system, settings);
        directory ??= new NodeDirectory(settings.Members);
        var links = SharedLinks.Of(system);
        links.Start(settings);
        var peers = new RemotePeers((ExtendedActorSystem)system, settings.Group, directory, links);
#pragma warning disable RS0030 // The only source of randomness: everything below takes a Random.
        var random = new Random();
#pragma warning restore RS0030
        var metrics = ProcessMetrics.Of(system);
        var telemetry = new NodeTelemetry(settings.Group, settings.NodeId, system.Scheduler, metrics);
        telemetry.ObserveLinks(() => links.Peers.Counts.Where(c => directory.Find(c.Key) is not null));
        PeerProofs.Of(system).Transport?.Measure(metrics, settings.NodeId);
        if (journal is not null) telemetry.ObserveJournal(() => journal.Damage, () => journal.WhyReadOnly);
        var changes = new ChangeLog(settings.WatchBufferBytes);
        telemetry.ObserveWatches(() => changes.Watches.Count, () => changes.GoneCount);
        var shared = system.GetOrAdd(_ => new SharedByNodes(HeapBudget.OfProcess));
        var cluster = new OwnCluster(settings.ConfiguredClusterId);
        var nodes = new GroupNodes((ExtendedActorSystem)system, settings.Group, directory, cluster);
        var newest = new StrongBox<IStateMachine>();
        IStateMachine Create() => newest.Value = stateMachine();
        var start = new Occupy(
            InProcess(system, settings),
            own => ActorProps.Create(() => new RaftNode(own, peers, Create, changes, random, telemetry, shared, stores)),
            new RecoveryGuard(system.Scheduler, timeout => nodes.AskAllAsync(timeout, CancellationToken.None)).CheckAsync);
        vacant?.Tell(start, ActorRefs.NoSender);
        var node = vacant ?? system.ActorOf(
            RaftNodeSupervisor.Props(start.Settings, start.Node, start.Check), RaftNodeSupervisor.NameOf(settings.Group));
        var group = new RaftGroup(system, settings, nodes, node, changes, telemetry) { _ownsSupervisor = vacant is null };
        (group._start, group._machine) = (start, newest);
        if (vacant is null || !group.IsPlaced) group.StartHelpers(links.Peers, journal?.Disk);
        links.Add(settings.Group, node, directory);
        RunningGroups.Of(system).Add(group);
        return group;
    }

    private static RaftSettings InProcess(ActorSystem system, RaftSettings settings) => settings.Attach(settings.Attached with
    {
        Host = Dns.GetHostName(),
        Archiving = NodeArchiving.Of(system),
        FormerBackups = FormerBackups.Of(system),
        Jobs = RunningGroups.Of(system).JobsOf(settings.Group, isUsed: false),
        Debugging = Debugging.Of(system),
        Clock = ServiceClock.Of(system),
        FreshStart = FreshStart.Of(system),
    });

    /// <inheritdoc/>
    public NodeId? Self => Settings.NodeId;

    /// <summary>The changes that this node applies. Those of a placed group are copied from its leader.</summary>
    public ChangeLog Changes => field ?? _moving!.Gateway.Mirror;

    internal GroupInspection Inspection { get; }

    GroupInspection IInspectedGroup.Inspection => Inspection;

    /// <inheritdoc/>
    public RaftMonitor Monitor => _monitor.Value;

    /// <summary>
    /// Creates a client that contacts this node first and the other nodes after it. The caller disposes of it.
    /// </summary>
    public IRaftClient CreateClient() => _moving?.Gateway.CreateClient() ?? RaftClient.Create(
        _system,
        () => [Node, .. _nodes.Others(Settings.NodeId)],
        Settings.Client,
        ContactKind.OwnNodeFirst,
        _nodes.Cluster,
        SharedLinks.Of(_system).Clients.Via);

    /// <inheritdoc cref="SharedLinks.AwaitedPeers"/>
    internal IReadOnlyList<NodeId> AwaitedPeers() => SharedLinks.Of(_system).AwaitedPeers();

    /// <summary>
    /// Runs work only on the leader: waits until this process's node leads, and cancels the work before another node can lead.
    /// Then it waits until the node leads again. Returns when the work has returned while the node led. Work that throws is
    /// logged, and runs again after a growing delay. A planned change of the leader waits for the work to end, for up to
    /// <c>raft.leader-work-timeout</c>.
    /// </summary>
    /// <remarks>
    /// A process that was suspended notices the end of its leadership too late. So give the term to every other system that the
    /// work writes to; it must reject a lower term than it has seen (a fencing token).
    /// </remarks>
    /// <param name="work">The work. It gets the node's term, and a token that is cancelled when the leadership ends.</param>
    /// <param name="cancellationToken">Ends the work and the wait for the leadership.</param>
    /// <exception cref="InvalidOperationException">
    /// <c>raft.pre-vote</c> or <c>raft.check-quorum</c> is off, so a leader does not know for how long it leads.
    /// </exception>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public Task RunAsLeaderAsync(Func<Term, CancellationToken, Task> work, CancellationToken cancellationToken) =>
        RunAsLeaderAsync("The work of RunAsLeaderAsync", work, cancellationToken);

    internal Task RunAsLeaderAsync(string name, Func<Term, CancellationToken, Task> work, CancellationToken cancellationToken)
    {
        var (jobs, log) = (RunningGroups.Of(_system).JobsOf(Settings.Group), Logging.GetLogger(_system, typeof(LeaderJob)));
        var job = new LeaderJob(name, work, jobs, log, Pause.ForAsync)
        {
            TimeToEnd = Settings.LeaderWorkTimeout,
            Stop = cancellationToken,
        };
        return RunningGroups.Of(_system).EndTogetherAsync(RunUnderLeaseAsync(job.RunAsync, cancellationToken), cancellationToken);
    }

    /// <summary>The same for the library's own work, which may itself ask for a transfer, so that none waits for it.</summary>
    internal Task RunUnderLeaseAsync(Func<Term, CancellationToken, Task> work, CancellationToken cancellationToken) =>
        Settings is { IsPreVoteOn: true, IsCheckQuorumOn: true }
            ? new LeaderWork(Node, _system.Scheduler, Settings.HeartbeatInterval, Settings.ElectionTimeoutMin)
                .RunAsync(work, cancellationToken)
            : throw new InvalidOperationException("Work that only the leader may do needs raft.pre-vote and raft.check-quorum.");

    /// <summary>
    /// Delivers the effects that the state machine emits, while this process's node leads. Call it in every process of the group,
    /// once. An effect is delivered after its command is committed, and at least once: again if the delivery fails, or if the
    /// leader changes before the group knows that it succeeded. Several are delivered at the same time, in no fixed order.
    /// </summary>
    /// <param name="deliver">
    /// Delivers one effect, without blocking its thread. If it throws, it is called again after a pause that begins at
    /// <c>raft.effect-retry-interval</c>. Its token is cancelled after <c>raft.effect-timeout</c>, or when the node stops
    /// leading.
    /// </param>
    /// <param name="cancellationToken">Ends the delivery.</param>
    /// <exception cref="InvalidOperationException">This process is already delivering the effects of the group.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public Task DeliverEffectsAsync(Func<Effect, CancellationToken, Task> deliver, CancellationToken cancellationToken) =>
        _moving?.RunWithEachAsync((replica, stops) => replica.DeliverEffectsAsync(deliver, stops), cancellationToken)
            ?? DeliverAsync(new DeliverEffects(deliver), cancellationToken);

    /// <inheritdoc cref="DeliverEffects"/>
    internal async Task DeliverAsync(DeliverEffects effects, CancellationToken cancellationToken)
    {
        if (effects.Calls is not null) HasCalls = true;
        var started = await Node.Ask<Status>(effects, cancellationToken).ConfigureAwait(false);
        if (started is Status.Failure { Cause: { } why }) throw why;
        var delivery = _delivery = (IActorRef)((Status.Success)started).Status;
        try
        {
            await _system.WhenTerminated.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            _delivery = null;
            if (!_system.WhenTerminated.IsCompleted) await delivery.GracefulStop(StopTimeout).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Gets up to 1,000 effects that this process could not deliver and tries again, first those that have failed most often.
    /// Only the process of the leader has any.
    /// </summary>
    /// <param name="timeout">The time to wait for the answer.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="NoAnswerException">The delivery did not answer in time.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async Task<IReadOnlyList<FailedEffect>> GetFailedEffectsAsync(
        TimeSpan timeout, CancellationToken cancellationToken = default) =>
        await AskDeliveryAsync(new GetFailedEffects(MaxFailedEffects), timeout, cancellationToken).ConfigureAwait(false)
            as FailedEffect[] ?? [];

    /// <summary>
    /// Gives up an effect of <see cref="GetFailedEffectsAsync"/>: the group removes it as if it was delivered. If the leader
    /// changes before that is committed, the next one tries the effect again.
    /// </summary>
    /// <param name="id">The effect's id.</param>
    /// <param name="timeout">The time to wait for the answer.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>False if this process has no such effect; then nothing is changed.</returns>
    /// <exception cref="NoAnswerException">The delivery did not answer in time; the effect may still be dropped.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled; the effect may still be dropped.</exception>
    public async Task<bool> DropEffectAsync(Guid id, TimeSpan timeout, CancellationToken cancellationToken = default) =>
        await AskDeliveryAsync(new DropEffect(id), timeout, cancellationToken).ConfigureAwait(false) is true;

    /// <inheritdoc/>
    public Task<NodeStatus> GetStatusAsync(
        TimeSpan timeout, NodeId? node = null, CancellationToken cancellationToken = default) =>
        AskAsync<NodeStatus>(node, GetStatus.Instance, timeout, cancellationToken);

    /// <inheritdoc/>
    public Task<IReadOnlyList<NodeView>> GetClusterAsync(TimeSpan timeout, CancellationToken cancellationToken = default) =>
        _nodes.AskAllAsync(timeout, cancellationToken);

    /// <inheritdoc/>
    public Task<LogPage> GetLogAsync(
        LogIndex from, int limit, TimeSpan timeout, NodeId? node = null, CancellationToken cancellationToken = default) =>
        AskAsync<LogPage>(node, new GetLog(from, limit) { Cluster = _nodes.Cluster.Id }, timeout, cancellationToken);

    /// <inheritdoc/>
    public Task<LeadershipTransferred> TransferLeadershipAsync(
        NodeId? target, TimeSpan timeout, CancellationToken cancellationToken = default) =>
        _moving?.Gateway.TransferLeadershipAsync(target, timeout, cancellationToken)
            ?? TransferAsync(target, timeout, cancellationToken);

    /// <inheritdoc/>
    public Task<NodeStatus> GetMembersAsync(TimeSpan timeout, CancellationToken cancellationToken = default) =>
        _nodes.FindLeaderAsync(timeout, cancellationToken);

    /// <inheritdoc/>
    public Task<NodeStatus> ChangeMembersAsync(
        MembersChange change, TimeSpan timeout, CancellationToken cancellationToken = default) =>
        _nodes.ChangeMembersAsync(change, timeout, cancellationToken);

    /// <inheritdoc/>
    public Task<SnapshotTaken> TakeSnapshotAsync(
        TimeSpan timeout, NodeId? node = null, CancellationToken cancellationToken = default) =>
        AskAsync<SnapshotTaken>(node, new TakeSnapshot { Cluster = _nodes.Cluster.Id }, timeout, cancellationToken);

    /// <inheritdoc/>
    public Task<RaftBackup> OpenBackupAsync(
        TimeSpan timeout, NodeId? node = null, CancellationToken cancellationToken = default) =>
        _moving?.Gateway.OpenBackupAsync(timeout, node ?? _moving.Find()?.Self, cancellationToken) ?? RaftBackup.OpenAsync(
            (read, cancelled) =>
                AskAsync<SnapshotBytes>(node, read with { Cluster = _nodes.Cluster.Id }, timeout, cancelled),
            cancellationToken);

    /// <summary>The cluster to which this process's clients send requests; null until they know it.</summary>
    internal ClusterId? Cluster => _nodes.Cluster.Id;

    /// <summary>Whether something has asked for <see cref="Monitor"/>, which then watches for good.</summary>
    internal bool IsMonitored => _monitor.IsValueCreated;

    /// <inheritdoc cref="IHeldGroup.HasCalls"/>
    internal bool HasCalls { get; private set; }

    /// <summary>Ends the work of the leader, because the ActorSystem is about to end.</summary>
    internal async Task EndWorkAsync()
    {
        var jobs = _start!.Settings.Attached.Jobs!;
        if (!await jobs.EndAsync(() => Pause.ForAsync(Settings.LeaderWorkTimeout)).ConfigureAwait(false))
            Logging.GetLogger(_system, typeof(LeaderJob)).Warning(LeaderJobs.Overdue(Settings));
    }

    /// <summary>Lets the leader's handlers end, for the same reason.</summary>
    internal Task DrainHandlersAsync() => _start!.Settings.Attached.Jobs!.Handlers?.DrainAsync() ?? Task.CompletedTask;

    /// <summary>Transfers the leadership, if this process's node leads, because the ActorSystem is about to end.</summary>
    /// <remarks>Without an answer, the other nodes elect a leader when their election timeouts expire.</remarks>
    internal Task TransferOnShutdownAsync() =>
        Node.TryAskAsync<object>(TransferOnShutdown.Instance, 2 * Settings.ElectionTimeoutMax);

    /// <summary>Takes the snapshot that a typed state machine wants before its process ends.</summary>
    /// <remarks>Without it, the node starts as after a crash.</remarks>
    internal Task SnapshotOnShutdownAsync(TimeSpan timeout) =>
        _machine?.Value is IHasCodec { Commands.WantsLastSnapshot: true } && Settings.SnapshotAfterBytes > 0
            ? Node.TryAskAsync<object>(TakeSnapshot.Instance, timeout)
            : Task.CompletedTask;

    /// <summary>Stops this process's node for good, because the group was dropped or has moved. Its journal remains.</summary>
    /// <exception cref="OperationCanceledException">An actor did not stop in time; call it again.</exception>
    internal async Task StopAsync()
    {
        SharedLinks.Of(_system).Remove(Settings.Group);
        if (_ownsSupervisor) await Node.GracefulStop(StopTimeout).ConfigureAwait(false);
        else await Node.Ask<Vacate>(Vacate.Instance, StopTimeout).ConfigureAwait(false);
        if (!_diagnostics.IsNobody()) await _diagnostics.GracefulStop(StopTimeout).ConfigureAwait(false);
        if (_monitor.IsValueCreated) await _monitor.Value.StopAsync(StopTimeout).ConfigureAwait(false);
        RunningGroups.Of(_system).Remove(Settings.Group);
        Release();
    }

    /// <summary>Restarts the node to enter a recovered cluster. Clients, watches and work stay valid.</summary>
    internal async Task RestartAsync(ClusterId cluster, ClusterRecovery? recovery, Func<Task> whileStopped)
    {
        await Node.Ask<Vacate>(Vacate.Instance, Timeout.InfiniteTimeSpan).ConfigureAwait(false);
        try
        {
            _nodes.Cluster.LearnFromOwnNode(cluster);
            await whileStopped().ConfigureAwait(false);
        }
        finally
        {
            Node.Tell(_start! with { Settings = _start.Settings.With(journalLoss: null).WithRecovery(recovery) });
        }
    }

    /// <summary>Ends the watches of changes and the metrics. Nothing writes to them any more.</summary>
    internal void Release()
    {
        Changes.Watches.End();
        _telemetry!.Dispose();
    }

    private async Task<T> AskAsync<T>(NodeId? node, object message, TimeSpan timeout, CancellationToken cancellationToken)
        where T : class
    {
        if (_moving is not null && _moving.Find() is null)
            node ??= (await _nodes.FindLeaderAsync(timeout, cancellationToken).ConfigureAwait(false)).NodeId;
        return await (node is { } name && name != Settings.NodeId
            ? _nodes.AskAsync<T>(name, message, timeout, cancellationToken)
            : GroupNodes.AskAsync<T>(Node, Settings.NodeId, message, timeout, cancellationToken)).ConfigureAwait(false);
    }

    /// <summary>A node that was removed, or is down, knows no leader, although the other nodes may have one.</summary>
    private async Task<LeadershipTransferred> TransferAsync(NodeId? target, TimeSpan timeout, CancellationToken cancellationToken)
    {
        try
        {
            return await AskAsync<LeadershipTransferred>(null, new TransferLeadership(target), timeout, cancellationToken)
                .ConfigureAwait(false);
        }
        catch (TransferRefusedException e) when (e.Refusal == TransferRefusal.NoLeader)
        {
            return await _nodes.TransferLeadershipAsync(target, LeaderSearch.LookOf(timeout), timeout, cancellationToken)
                .ConfigureAwait(false);
        }
    }

    private async Task<object?> AskDeliveryAsync(object message, TimeSpan timeout, CancellationToken cancellationToken) =>
        (_moving?.Find() ?? this)._delivery is { } delivery
            ? await GroupNodes.AskAsync<object>(delivery, Settings.NodeId, message, timeout, cancellationToken)
                .ConfigureAwait(false)
            : null;

    private void StartHelpers(PeerLinks links, IDiskProbe? disk)
    {
        var diagnostics = ActorProps.Create(() => new DiagnosticsActor(Settings, _nodes, links, disk));
        _diagnostics = _system.ActorOf(diagnostics, ProcessPath.DiagnosticsName(Settings.Group));
        if (PubSub.MediatorOf(_system) is var mediator && mediator.IsNobody()) return;
        var publisher = ActorProps.Create(() => new StatePublisher(mediator, Node, Settings.Group));
        MonitoringRequests.Of(_system, mediator).Tell(new MonitoredNode(Settings.Group, Node, publisher));
    }
}
