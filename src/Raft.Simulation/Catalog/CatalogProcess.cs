using Akka.Event;
using Raft.Actors.Catalog;
using Raft.Actors.Configuration;
using Raft.Actors.Membership;
using Raft.Actors.Planning;
using Raft.Actors.Protocol;
using Raft.Actors.Watching;
using Raft.Simulation.Clusters;

namespace Raft.Simulation.Catalog;

/// <summary>Runs the real reconciler in a simulated process, and the real balancer while it leads the system group.</summary>
#pragma warning disable CA1001 // A source of cancellation without a timer holds nothing.
internal sealed class CatalogProcess : IPlacedProcess, ICatalogProcess
#pragma warning restore CA1001
{
    private readonly CreatedGroups _groups;
    private readonly CatalogMachine _machine;
    private readonly HostProcess _process;
    private readonly ProcessAccess _access;
    private readonly ProcessTasks _tasks;
    private readonly PlannerContext _context;
    private CancellationTokenSource? _leads;

    public CatalogProcess(CreatedGroups groups, CatalogMachine machine, HostProcess process)
    {
        (_groups, _machine, _process) = (groups, machine, process);
        var settings = machine.SystemNode.Settings;
        _access = new ProcessAccess(machine, process);
        _tasks = _access.Tasks;
        var reconciler = new ReplicaReconciler(this, settings, _access.StartClient(), NoLogger.Instance, _ => { });
        _context = new PlannerContext(this, settings, reconciler.Follower, NoLogger.Instance);
        _tasks.Post(() => _ = reconciler.RunAsync());
    }

    public bool HasEnded => _process.IsDead;

    public TimeSpan Now => SystemGroup.System.Scheduler.MonotonicClock;

    public IReadOnlyList<RaftMember> Known => SystemGroup.Settings.Members;

    public IReadOnlyList<CatalogEntry> OfProgram => [];

    private SimulatedGroup SystemGroup => _machine.SystemNode.Group;

    /// <summary>Returns the node that the process finds under a group's name; null if there is none.</summary>
    public CreatedNode? Find(string name) =>
        _context.Follower.Reader.Entries.Where(entry => entry.Name == name && !entry.IsDropped).Select(NodeOf).LastOrDefault();

    /// <summary>The process has made a step.</summary>
    public void Observe()
    {
        _tasks.Observe();
        var leads = _machine.SystemNode.View.State is { IsRunning: true, Role: RaftRole.Leader };
        if (leads && _leads is null && Planner.IsNeeded(_context.Settings))
        {
            var token = (_leads = new CancellationTokenSource()).Token;
            _tasks.Post(() => _ = new Planner(_context).RunAsync(token));
        }
        else if (!leads && _leads is not null)
        {
            _leads.Cancel();
            _leads = null;
        }
    }

    public IAsyncEnumerable<Change> WatchCatalog(ChangePosition after) => _access.WatchCatalog(after);

    public Task StartAsync(CatalogEntry entry, IReadOnlyList<RaftMember> first, Func<RaftSettings, RaftSettings> guarded)
    {
        NodeOf(entry).StartIn(_process, guarded);
        return Task.CompletedTask;
    }

    public Task StopAsync(CatalogEntry entry) => _access.StopAsync(NodeOf(entry));

    public Task DeleteJournalAsync(CatalogEntry entry)
    {
        var node = _groups.Of(entry).Nodes[_machine.Number];
        node.Group.IsDropped = true;
        return _access.DeleteJournalAsync(node, newStart: null);
    }

    public Task PauseAsync(TimeSpan time) => _tasks.PauseAsync(time);

    public Task<object?> AskNodeAsync(GroupId group, NodeId node, object message, TimeSpan timeout)
    {
        if (message is TransferLeadership { Target: { } to }) _groups.OnTransfer(new LeaderMove(group, node, to));
        var endpoint = group == _context.Settings.Group
            ? SystemGroup.Nodes.First(one => one.View.Id == node).SupervisorEndpoint
            : _groups.All.FirstOrDefault(one => one.Entry.Id == group)?[node].Endpoint;
        return endpoint is null ? Task.FromResult<object?>(null) : _access.AskAsync(endpoint, message, timeout);
    }

    public ProcessFacts Describe() => throw NotPlanned();

    public int ReplicasOf(CatalogEntry entry) => throw NotPlanned();

    public TimeSpan? MissedSince(NodeId node) => throw NotPlanned();

    public Task<bool> HasJournalAsync(CatalogEntry entry) => throw NotPlanned();

    public Task<ProcessReport?> AskProcessAsync(NodeId node, TimeSpan timeout) => throw NotPlanned();

    private static NotSupportedException NotPlanned() => new("Only a process with raft.placement on needs this.");

    private CreatedNode NodeOf(CatalogEntry entry) => _groups.Of(entry).Nodes[_machine.Number];
}
