using Akka.Event;
using Raft.Actors.Catalog;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Monitoring;
using Raft.Actors.Protocol;
using Raft.Actors.Watching;
using Raft.Simulation.Clusters;
using Raft.Simulation.Network;

namespace Raft.Simulation.Catalog;

/// <summary>Runs the real reconciler in a simulated process, and the real balancer while it leads the system group.</summary>
#pragma warning disable CA1001 // A source of cancellation without a timer holds nothing.
internal sealed class CatalogProcess : IGroupProcess<CreatedNode>, IBalancedGroups, ICatalogProcess
#pragma warning restore CA1001
{
    private readonly CreatedGroups _groups;
    private readonly CatalogMachine _machine;
    private readonly HostProcess _process;
    private readonly ProcessAccess _access;
    private readonly ProcessTasks _tasks;
    private readonly GroupReconciler<CreatedNode> _reconciler;
    private readonly LeaderBalancer _balancer;
    private CancellationTokenSource? _leads;

    public CatalogProcess(CreatedGroups groups, CatalogMachine machine, HostProcess process)
    {
        (_groups, _machine, _process) = (groups, machine, process);
        var (settings, scheduler) = (machine.SystemNode.Settings, SystemGroup.System.Scheduler);
        _access = new ProcessAccess(machine, process);
        _tasks = _access.Tasks;
        _reconciler = new GroupReconciler<CreatedNode>(this, settings, _access.StartClient(), NoLogger.Instance);
        _balancer = new LeaderBalancer(this, settings, scheduler, NoLogger.Instance);
        _tasks.Post(() => _ = _reconciler.RunAsync());
    }

    public bool HasEnded => _process.IsDead;

    private SimulatedGroup SystemGroup => _machine.SystemNode.Group;

    /// <summary>Returns the node that the process finds under a group's name; null if there is none.</summary>
    public CreatedNode? Find(string name) => _reconciler.Find(name);

    /// <summary>The process has made a step.</summary>
    public void Observe()
    {
        _tasks.Observe();
        var leads = _machine.SystemNode.View.State is { IsRunning: true, Role: RaftRole.Leader };
        if (leads && _leads is null && _balancer.IsOn)
        {
            var token = (_leads = new CancellationTokenSource()).Token;
            _tasks.Post(() => _ = _balancer.KeepBalancingAsync(token));
        }
        else if (!leads && _leads is not null)
        {
            _leads.Cancel();
            _leads = null;
        }
    }

    public IAsyncEnumerable<Change> WatchCatalog(ChangePosition after) => _access.WatchCatalog(after);

    public CreatedNode Start(CatalogEntry entry, Func<RaftSettings, RaftSettings> guarded)
    {
        var node = _groups.Of(entry).Nodes[_machine.Number];
        node.StartIn(_process, guarded);
        return node;
    }

    public Task StopAsync(CreatedNode group) => _access.StopAsync(group);

    public Task DeleteJournalAsync(CatalogEntry entry)
    {
        var node = _groups.Of(entry).Nodes[_machine.Number];
        node.Group.IsDropped = true;
        return _access.DeleteJournalAsync(node, newStart: null);
    }

    public async Task FindLeaderAsync(CatalogEntry entry)
    {
        var nodes = _groups.Of(entry).Nodes.Select(node => node.Endpoint);
        var answers = await AskAllAsync(nodes, SystemGroup.Settings.ElectionTimeoutMax, default).ConfigureAwait(false);
        NodeView[] seen = [.. answers.OfType<NodeStatus>().Select(s => new NodeView(new(s.NodeId, ""), s, Down: null))];
        if (ClusterView.FindLeader(seen) is null) throw new NoAnswerException($"{entry.Id} has no leader.");
    }

    public Task PauseAsync(TimeSpan time) => _tasks.PauseAsync(time);

    public async Task PauseAsync(TimeSpan time, CancellationToken cancellationToken)
    {
        await _tasks.PauseAsync(time).ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
    }

    public Task<NodeStatus?[]> AskSystemGroupAsync(TimeSpan timeout, CancellationToken cancellationToken) =>
        AskAllAsync(SystemGroup.Nodes.Select(node => node.SupervisorEndpoint), timeout, cancellationToken);

    public Task<NodeStatus?[]> AskOwnNodesAsync(TimeSpan timeout, CancellationToken cancellationToken) =>
        AskAllAsync(_reconciler.Groups.Select(node => node.Endpoint), timeout, cancellationToken);

    public async Task<bool> TransferAsync(LeaderMove move, TimeSpan timeout, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (_reconciler.Groups.FirstOrDefault(node => node.Group.Entry.Id == move.Group) is not { } own) return false;
        _groups.OnTransfer(move);
        var answer = await _access.AskAsync(own.Endpoint, new TransferLeadership(move.To), timeout).ConfigureAwait(false);
        return answer is LeadershipTransferred ? true : throw new NoAnswerException($"{move.Group} was not transferred.");
    }

    private async Task<NodeStatus?[]> AskAllAsync(
        IEnumerable<Endpoint> nodes, TimeSpan timeout, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var answers = await Task.WhenAll(nodes.Select(node => _access.AskAsync(node, GetStatus.Instance, timeout)))
            .ConfigureAwait(false);
        return [.. answers.Select(answer => answer as NodeStatus)];
    }
}
