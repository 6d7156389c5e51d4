using Akka.Actor;
using Akka.Event;
using Raft.Actors.Catalog;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.Events;
using Raft.Actors.Membership;
using Raft.Actors.Placement;
using Raft.Actors.Planning;
using Raft.Actors.Protocol;
using Raft.Actors.Watching;
using Raft.Simulation.Clusters;
using Raft.Simulation.Network;

namespace Raft.Simulation.Catalog;

/// <summary>
/// Runs the real reconciler, reporter and redirectors in a simulated process, and the real planner while it leads the system
/// group. As a machine it is the sender of their inquiries, which all have one request id and are therefore hidden from checks.
/// </summary>
#pragma warning disable CA1001 // A source of cancellation without a timer holds nothing.
internal sealed class CatalogProcess : Machine, ICatalogEnvironment, ICatalogProcess, IGroupRoutes
#pragma warning restore CA1001
{
    private const int LateCopies = 2;

    private static readonly TimeSpan LatestCopy = TimeSpan.FromSeconds(12);
    private static readonly TimeSpan LongestHesitation = TimeSpan.FromSeconds(4);

    private readonly CatalogGroups _groups;
    private readonly HostProcess _process;
    private readonly Dictionary<string, CatalogEntry> _entries = [];
    private readonly Dictionary<SimulatedGroup, Redirector> _redirectors = [];
    private readonly Dictionary<SimulatedGroup, OwnCluster> _clusters = [];
    private readonly CampaignGate _campaigns = new();
    private Func<CancellationToken, Task>? _planner;
    private CancellationTokenSource? _leads;
    private bool _isLeaving;

    public CatalogProcess(CatalogGroups groups, HostProcess process)
        : base(process.Machines[0].Name, process.Machines[0].Number, groups.SystemGroup.Number)
    {
        (_groups, _process, Process) = (groups, process, process);
        var client = process.ClientOf(groups.SystemGroup);
        var runtime = new CatalogRuntime(this, Settings, client, _campaigns, NoLogger.Instance, OnChanged);
        Context = runtime.Context;
        runtime.Start();
    }

    public PlannerContext Context { get; }

    /// <summary>Answers planners.</summary>
    public IActorRef Reporter { get; private set; } = ActorRefs.Nobody;

    public ProcessTasks Tasks => _process.Tasks;

    public override bool IsObserved => false;

    public bool HasEnded => _process.IsDead;

    public TimeSpan Now => _groups.World.System.Scheduler.MonotonicClock;

    public IReadOnlyList<RaftMember> Known => Settings.Members;

    public IReadOnlyList<CatalogEntry> OfProgram => _groups.OfProgram;

    private SimulatedNode SystemNode => _groups.SystemGroup.Nodes[Number];

    private RaftSettings Settings => SystemNode.Settings;

    private SimulatedNetwork Network => _groups.World.Network;

    /// <summary>Returns an address that no actor had before, so that no answer reaches a later process.</summary>
    public override Endpoint EndpointOf(IActorRef actor) => Network.Add(this, $"temp-{Network.Endpoints.Count}", () => actor);

    public void Run(Func<Task> work) => Tasks.Post(() => _ = work());

    public void RunAsLeader(Func<CancellationToken, Task> work) => _planner = work;

    public void Serve(ProcessReporter reporter, SystemGroupRecovery recovery) =>
        Reporter = new Receiver(_groups.Reporters[Number], (message, planner) =>
        {
            if (message is RecoverSystemGroup request) recovery.OnRequest(request);
            else if (message is ClusterRecovers news) recovery.OnNews(news);
            else Run(() => ReportAsync(reporter, planner));
        });

    public void Observe()
    {
        var leads = SystemNode.View.State is { IsRunning: true, Role: RaftRole.Leader } && _planner is not null;
        if (leads == _leads is not null) return;
        _leads?.Cancel();
        if ((_leads = leads ? new CancellationTokenSource() : null) is { Token: var token }) Run(() => _planner!(token));
    }

    /// <summary>Ends when a process that was told to stop may do so.</summary>
    public Task LeaveAsync()
    {
        _isLeaving = true;
        return new Departure(Context).WaitAsync();
    }

    public ProcessFacts Describe() =>
        new(_groups.HasZones ? $"z{Number % CatalogGroups.Replicas}" : "", Name, [CatalogGroups.Kind]) { IsLeaving = _isLeaving };

    public int ReplicasOf(CatalogEntry entry) => CatalogGroups.Replicas;

    public TimeSpan? MissedSince(NodeId node) => null;

    public Task PauseAsync(TimeSpan time) => Tasks.PauseAsync(time);

    public async IAsyncEnumerable<Change> WatchCatalog(ChangePosition after)
    {
        var changes = SystemNode.Changes!;
        var watch = changes.WatchPrefix("", after);
        while (true)
        {
            var applied = changes.Applied;
            if (watch.TryNext() is { } change) yield return change;
            else await Tasks.WhenAsync(() => changes.Applied != applied).ConfigureAwait(false);
        }
    }

    public async Task<bool> HasJournalAsync(CatalogEntry entry)
    {
        var (id, found) = (entry.Id.Value, new TaskCompletionSource<bool>());
        await UseJournalAsync(ReplicaOf(entry), ActorProps.Create(() => new ReplicaReader(id, replica: null, found)), found.Task)
            .ConfigureAwait(false);
        return await found.Task.ConfigureAwait(false);
    }

    public Task<ClusterId?> ClusterOfJournalAsync(CatalogEntry entry) => Task.FromResult(ReplicaOf(entry).View.Disk.Cluster);

    /// <summary>A simulated process knows all others.</summary>
    public void Learn(RaftMember process)
    {
    }

    public void Tell(NodeId process, ClusterRecovers news) => _ = AskAsync(ReporterOf(process), news, Settings.HeartbeatInterval);

    public async Task StartAsync(CatalogEntry entry, IReadOnlyList<RaftMember> first, Func<RaftSettings, RaftSettings> guarded)
    {
        var replica = ReplicaOf(entry);
        await WhenIdleAsync(replica).ConfigureAwait(false);
        var members = Settings.IsPlacementOn ? first : FullReplication.MembersOf(entry, Known[Number]);
        replica.Occupy(guarded(SimulatedSettings.OfReplica(Number, entry.Id, members, _groups.Hocon)));
        if (replica.Settings.Recovery is not null) After(ProtocolStep.SurvivorRestarted);
        else if (entry.Placement?.Move?.To == Name) After(ProtocolStep.NewReplicaStarted);
        else if (!entry.IsFormed) After(ProtocolStep.FirstReplicaStarted);
    }

    public async Task StopAsync(CatalogEntry entry)
    {
        // A process can be slow between any two steps.
        if (_groups.HasFaults && _groups.Random.Chance(0.5))
            await PauseAsync(_groups.Random.Between(TimeSpan.Zero, LongestHesitation)).ConfigureAwait(false);
        await ReplicaOf(entry).VacateAsync().ConfigureAwait(false);
        After(ProtocolStep.OldReplicaStopped);
    }

    public async Task DeleteJournalAsync(CatalogEntry entry)
    {
        if (!entry.IsDropped) _groups.OnDeleting(ReplicaOf(entry));
        await DeleteAsync(ReplicaOf(entry), ReplicaOf(entry).BeginDeletion(entry.IsDropped)).ConfigureAwait(false);
        After(ProtocolStep.JournalDeleted);
    }

    public Task<object?> AskNodeAsync(GroupId group, NodeId node, object message, TimeSpan timeout)
    {
        var endpoint = _groups[group].NodeOf(node).SupervisorEndpoint;
        if (message is TransferLeadership)
        {
            _groups.Transfers++;
            After(ProtocolStep.TransferRequested);
        }
        else if (message is ChangeMembers && group != Settings.Group)
        {
            After(ProtocolStep.ChangeRequested);

            // The request comes again seconds later, as from a planner that was suspended and has been replaced.
            for (var copy = 0; copy < LateCopies && _groups.HasFaults; copy++)
                Tasks.Post(_groups.Random.Between(TimeSpan.Zero, LatestCopy), () => _ = AskAsync(endpoint, message, timeout));
        }

        return AskAsync(endpoint, message, timeout);
    }

    public async Task<ProcessReport?> AskProcessAsync(NodeId node, TimeSpan timeout) =>
        await AskAsync(ReporterOf(node), new GetProcessReport(), timeout).ConfigureAwait(false) is ProcessReported reported
            ? ProcessReport.Read(reported.Report.ToArray(), node)
            : null;

    public void RequestRecovery(NodeId survivor, RecoverSystemGroup request)
    {
        _ = AskAsync(ReporterOf(survivor), request, Settings.HeartbeatInterval);
        After(ProtocolStep.SystemRecoveryRequested);
    }

    public Task RecoverAsync(ClusterRecovery recovery) => RestartSystemNodeAsync(recovery.Cluster, recovery);

    public Task RejoinAsync(ClusterId cluster) => RestartSystemNodeAsync(cluster, recovery: null);

    public OwnCluster ClusterOf(SimulatedGroup group) => _clusters.GetValueOrDefault(group) ?? (_clusters[group] = new());

    public bool MayCampaign(SimulatedGroup group, ClusterId cluster) =>
        group.IsOfCatalog || !Settings.IsPlacementOn || _campaigns.Allows(group.Settings.Group, cluster);

    public void Redirect(SimulatedGroup group, object message, IActorRef requester, IActorRef supervisor)
    {
        if (!_redirectors.TryGetValue(group, out var redirector))
            _redirectors[group] = redirector = new Redirector(group.Settings.Group.Value, Settings.NodeId, this);
        redirector.Answer(message, requester, supervisor);
    }

    public IReadOnlyList<IActorRef> ContactsOf(SimulatedGroup group) =>
    [
        .. group.Nodes.Where(node => Find(group.Settings.Group.Value)?.Placement?.Includes(node.Name) != false)
            .OrderBy(node => node.Number != Number).Select(node => _process.RefTo(node.SupervisorEndpoint)),
    ];

    /// <summary>Simulated clients name a group by its id.</summary>
    public CatalogEntry? Find(string name) => _entries.GetValueOrDefault(name);

    public IReadOnlyList<IActorRef> ContactsOf(string name) => ContactsOf(_groups[new GroupId(name)]);

    public IRaftClient ClientOf(string name, string? kind = null) => _process.ClientOf(_groups[new GroupId(name)]);

    public string PathOf(IActorRef node) => node.Path.ToSerializationFormat();

    public bool IsOfService(IActorRef actor) => actor is not NetworkRef { Endpoint.Machine: SimulatedClient };

    /// <returns>The answer; null if none came in time.</returns>
    private Task<object?> AskAsync(Endpoint asked, object message, TimeSpan timeout)
    {
        var answer = new TaskCompletionSource<object?>();
        var question = new Receiver(asked, (reply, _) => Tasks.Post(() => answer.TrySetResult(reply)));
        _process.RefTo(asked).Tell(message, _process.RefTo(EndpointOf(question)));
        Tasks.Post(timeout, () => answer.TrySetResult(null));
        return answer.Task;
    }

    private async Task ReportAsync(ProcessReporter reporter, IActorRef planner)
    {
        var report = await reporter.ReportAsync().ConfigureAwait(false);
        planner.Tell(new ProcessReported(report.ToBytes()), Reporter);
        if (report.Facts.IsLeaving) After(ProtocolStep.DepartureReported);
    }

    private async Task RestartSystemNodeAsync(ClusterId cluster, ClusterRecovery? recovery)
    {
        await SystemNode.VacateAsync().ConfigureAwait(false);
        ClusterOf(_groups.SystemGroup).LearnFromOwnNode(cluster);
        await (recovery is null ? DeleteAsync(SystemNode, SystemNode.NewSuccessor()) : WhenIdleAsync(SystemNode))
            .ConfigureAwait(false);
        SystemNode.Supervise(Settings.WithRecovery(recovery));
        After(recovery is null ? ProtocolStep.SystemJournalEmptied : ProtocolStep.SystemSurvivorRestarted);
    }

    private Task DeleteAsync(SimulatedNode node, JournalBegun? successor)
    {
        After(ProtocolStep.DeletionBegun);
        var (id, ended) = (node.Settings.Group.Value, new TaskCompletionSource());
        return UseJournalAsync(node, Props.Create(() => new JournalDeletion(id, ended, successor)), ended.Task);
    }

    /// <summary>Runs an actor on the journal of a node that does not run, until it completes a task.</summary>
    private async Task UseJournalAsync(SimulatedNode node, Props actor, Task ended)
    {
        await WhenIdleAsync(node).ConfigureAwait(false);
        _process.StartOnJournal(node, actor);
        await Tasks.WhenAsync(() => ended.IsCompleted).ConfigureAwait(false);
        await ended.ConfigureAwait(false);
    }

    /// <summary>A journal plugin replays only after the writes that are under way.</summary>
    private async Task WhenIdleAsync(SimulatedNode node)
    {
        while (!node.Disk.IsIdle) await PauseAsync(Settings.HeartbeatInterval).ConfigureAwait(false);
    }

    private void OnChanged(CatalogEntry entry)
    {
        var group = _groups[entry.Id];
        (_entries[entry.Id.Value], group.Observer.Cluster.VoterCount) = (entry, entry.Members.Count);
        if (entry.Placement?.ClusterId() is { } cluster) ClusterOf(group).Supersede(cluster);
        if (entry.IsDropped) group.World.Drop(group);
        if (_leads is null) return;
        After(!entry.IsFormed ? ProtocolStep.GroupDeclared
            : entry.Placement?.Move is not null ? ProtocolStep.MoveBegun
            : entry.Placement?.Voters.Count == 1 && group.Observer.HasHistoryEnded ? ProtocolStep.RecoveryRecorded
            : ProtocolStep.PlacementRecorded);
    }

    private Endpoint ReporterOf(NodeId node) => _groups.Reporters[_groups.SystemGroup.NodeOf(node).Number];

    private void After(ProtocolStep step) => _groups.World.Crashes?.After(step, SystemNode);

    private SimulatedReplica ReplicaOf(CatalogEntry entry) => (SimulatedReplica)_groups[entry.Id].Nodes[Number];
}
