using Akka.Actor;
using Akka.Event;
using Raft.Actors.Catalog;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.Events;
using Raft.Actors.Membership;
using Raft.Actors.Planning;
using Raft.Actors.Protocol;
using Raft.Actors.Watching;
using Raft.Simulation.Catalog;
using Raft.Simulation.Clusters;
using Raft.Simulation.Network;

namespace Raft.Simulation.Placing;

/// <summary>
/// Runs the real reconciler and reporter in a simulated process, the real planner while it leads the system group, and a caller.
/// </summary>
#pragma warning disable CA1001 // A source of cancellation without a timer holds nothing.
internal sealed class SimulatedPlacement : IPlacedProcess, ICatalogProcess
#pragma warning restore CA1001
{
    private readonly PlacedGroups _groups;
    private readonly CatalogMachine _machine;
    private readonly HostProcess _process;
    private readonly ProcessAccess _access;
    private readonly PlannerContext _context;
    private readonly ProcessReporter _reporter;
    private CancellationTokenSource? _leads;

    public SimulatedPlacement(PlacedGroups groups, CatalogMachine machine, HostProcess process)
    {
        (_groups, _machine, _process, _access) = (groups, machine, process, new ProcessAccess(machine, process));
        var reconciler = new ReplicaReconciler(this, Settings, _access.StartClient(), NoLogger.Instance, OnChanged);
        _context = new PlannerContext(this, Settings, reconciler.Follower, NoLogger.Instance);
        _reporter = new ProcessReporter(this, Settings, reconciler);
        var clients = groups.All.Select(group => _access.StartClient(() => ContactsOf(group), ContactKind.AllKnown)).ToArray();
        _access.Tasks.Post(() => _ = reconciler.RunAsync());
        _access.Tasks.Post(() => _ = groups.CallAsync(clients, _access.Tasks));
    }

    public bool HasEnded => _process.IsDead;

    public TimeSpan Now => _machine.SystemNode.Group.System.Scheduler.MonotonicClock;

    public IReadOnlyList<RaftMember> Known => Settings.Members;

    public IReadOnlyList<CatalogEntry> OfProgram => [.. _groups.All.Select(group => group.Nodes.Entry)];

    private RaftSettings Settings => _machine.SystemNode.Settings;

    /// <summary>
    /// Answers a planner. The simulated network carries only messages of Raft, so the report poses as an answer.
    /// </summary>
    public void Report(IActorRef planner, Endpoint own) => _access.Tasks.Post(() => _ = ReportAsync(planner, own));

    public void Observe()
    {
        _access.Tasks.Observe();
        foreach (var group in _groups.All)
        {
            if (group.Observe(group.Nodes.Nodes[_machine.Number]) is { } members)
                Reach(members.IsJoint ? MoveStage.Joint : members.IsChanging ? MoveStage.Learning : MoveStage.Changed);
        }

        var leads = _machine.SystemNode.View.State is { IsRunning: true, Role: RaftRole.Leader };
        if (leads == _leads is not null) return;
        _leads?.Cancel();
        if ((_leads = leads ? new CancellationTokenSource() : null) is { Token: var token })
            _access.Tasks.Post(() => _ = new Planner(_context).RunAsync(token));
    }

    public ProcessFacts Describe() => new(_groups.ZoneOf(_machine.Number), _machine.Name, [PlacedGroups.Kind]);

    public int ReplicasOf(CatalogEntry entry) => PlacedGroups.Replicas;

    public TimeSpan? MissedSince(NodeId node) => null;

    public IAsyncEnumerable<Change> WatchCatalog(ChangePosition after) => _access.WatchCatalog(after);

    public Task PauseAsync(TimeSpan time) => _access.Tasks.PauseAsync(time);

    public async Task<bool> HasJournalAsync(CatalogEntry entry)
    {
        var (id, found) = (entry.Id.Value, new TaskCompletionSource<bool>());
        await _access.UseJournalAsync(NodeOf(entry), Props.Create(() => new JournalProbe(id, found)), found.Task)
            .ConfigureAwait(false);
        return await found.Task.ConfigureAwait(false);
    }

    public async Task StartAsync(CatalogEntry entry, IReadOnlyList<RaftMember> first, Func<RaftSettings, RaftSettings> guarded)
    {
        var node = NodeOf(entry);
        while (!node.Disk.IsIdle) await PauseAsync(Settings.HeartbeatInterval).ConfigureAwait(false);
        var hocon = PlacedGroups.SettingsOfPlaced + (first.Count == 0 ? "\nraft.bootstrap-expect = 9" : "");
        var settings = guarded(SimulatedSettings.OfCreated(node.Id, entry.Id, first, hocon));
        node.StartIn(_process, settings, _groups[entry.Id].NewStateMachine);
        if (entry.Placement?.Move?.To == node.Id.Value) Reach(MoveStage.Started);
    }

    public async Task StopAsync(CatalogEntry entry)
    {
        // A process can be slow between any two steps.
        await PauseAsync(_groups.Hesitation()).ConfigureAwait(false);
        await _access.StopAsync(NodeOf(entry)).ConfigureAwait(false);
        Reach(MoveStage.Stopped);
    }

    public Task DeleteJournalAsync(CatalogEntry entry)
    {
        var node = NodeOf(entry);
        _groups[entry.Id].OnDeleting(node.Id);
        Reach(MoveStage.Deleting);
        return _access.DeleteJournalAsync(node, new JournalBegun(entry.Id, new Incarnation(node.Id, _groups.NextNumber()), true));
    }

    public Task<object?> AskNodeAsync(GroupId group, NodeId node, object message, TimeSpan timeout)
    {
        var number = Known.TakeWhile(member => member.Id != node).Count();
        var endpoint = group == Settings.Group
            ? _machine.SystemNode.Group.Nodes[number].SupervisorEndpoint
            : _groups[group].Nodes.Nodes[number].Endpoint;
        if (message is ChangeMembers && group != Settings.Group)
        {
            Reach(MoveStage.Asked);
            _groups.RepeatLate(() => _ = _access.AskAsync(endpoint, message, timeout), _access.Tasks);
        }

        return _access.AskAsync(endpoint, message, timeout);
    }

    public async Task<ProcessReport?> AskProcessAsync(NodeId node, TimeSpan timeout) =>
        await _access.AskAsync(_groups.ReporterOf(node), GetStatus.Instance, timeout).ConfigureAwait(false)
            is ClientReplies { Replies: [QueryAnswered answer] }
            ? ProcessReport.Read(answer.Result.ToArray(), node)
            : null;

    private async Task ReportAsync(IActorRef planner, Endpoint own)
    {
        var report = await _reporter.ReportAsync().ConfigureAwait(false);
        planner.Tell(new ClientReplies([new QueryAnswered(1, LogIndex.Zero, report.ToBytes())]), _process.RefTo(own));
    }

    private void OnChanged(CatalogEntry entry)
    {
        if (_leads is not null && entry.IsFormed) Reach(entry.Placement?.Move is null ? MoveStage.Recorded : MoveStage.Begun);
    }

    private void Reach(MoveStage stage) => _groups.OnStage(stage, _machine.SystemNode);

    private CreatedNode NodeOf(CatalogEntry entry) => _groups[entry.Id].Nodes.Nodes[_machine.Number];

    private IEnumerable<Endpoint> ContactsOf(PlacedGroup group)
    {
        var placement = _context.Follower.Reader.Entries.FirstOrDefault(entry => entry.Name == group.Name)?.Placement;
        return group.Nodes.Nodes.Where(node => placement?.Includes(node.Id.Value) != false).Select(node => node.Endpoint);
    }
}

/// <summary>The steps of a move, after each of which the process that has made it may crash.</summary>
internal enum MoveStage
{
    Begun,
    Started,
    Asked,
    Learning,
    Joint,
    Changed,
    Recorded,
    Stopped,
    Deleting,
}
