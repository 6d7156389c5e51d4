using Akka.Event;
using Raft.Actors.Catalog;
using Raft.Actors.Clients;
using Raft.Actors.Groups;
using Raft.Actors.Protocol;

namespace Raft.Actors.Planning;

/// <summary>
/// Places the replicas of all groups, while this process leads the system group. Each round begins with a new cluster status, and
/// the planner remembers nothing but how long it has waited, so the next leader simply goes on (docs/design/placement.md).
/// </summary>
internal sealed class Planner
{
    private const int RoundsWhileBusy = 4;

    private readonly PlannerContext _context;
    private readonly NodeRegistry _registry;
    private readonly ReplicaMover _mover;
    private readonly Debounce<(string Group, string Voter)> _absence = new();
    private TimeSpan _balancedAt;
    private LogIndex _sealedAt;

    public Planner(PlannerContext context)
    {
        (_context, _registry, _balancedAt) = (context, new NodeRegistry(context), context.Process.Now);
        _mover = new ReplicaMover(context, _registry);
    }

    /// <summary>Works until the token is cancelled, because the process leads the system group no more.</summary>
    public async Task RunAsync(CancellationToken leads)
    {
        while (true)
        {
            var isBusy = await TryRoundAsync().ConfigureAwait(false);
            await _context.Process.PauseAsync(_context.Settings.PlacementInterval / (isBusy ? RoundsWhileBusy : 1))
                .ConfigureAwait(false);
            leads.ThrowIfCancellationRequested();
        }
    }

    private async Task<bool> TryRoundAsync()
    {
        try
        {
            return await RoundAsync().ConfigureAwait(false);
        }
        catch (Exception e) when (e is RaftClientException or RaftGroupException or ObjectDisposedException)
        {
            // The process has lost the leadership, or it stops.
            return false;
        }
        catch (Exception e)
        {
            _context.Log.Warning(e, "The replicas could not be placed; the next attempt follows after raft.placement-interval.");
            return false;
        }
    }

    /// <returns>Whether something is under way.</returns>
    private async Task<bool> RoundAsync()
    {
        var cluster = await _context.GetClusterStatusAsync().ConfigureAwait(false);
        if (cluster.System.Role != RaftRole.Leader) return false;
        if (await _registry.RecordAsync(cluster).ConfigureAwait(false) || cluster.Table is null) return true;
        var layouts = cluster.ToLayout().Groups.Concat(cluster.ToLayoutOfSystem().Groups);
        _absence.Look(layouts.SelectMany(group => group.Absent.Select(voter => (group.Name, voter))), _context.Process.Now);
        var work = await Task.WhenAll(
            new GroupCreation(_context).DeclareAsync(cluster),
            _mover.ContinueAsync(cluster),
            _mover.BeginAsync(cluster, cluster.ToLayout(IsLost)),
            _registry.ChangeMembersAsync(cluster, IsLost)).ConfigureAwait(false);
        if (work.Contains(true)) return true;
        await SealAsync().ConfigureAwait(false);
        await BalanceLeadersAsync(cluster).ConfigureAwait(false);
        return false;
    }

    /// <summary>
    /// A journal records the commit index only with the next entry. Without one, a process that restarts while the system group
    /// has no leader would lack the last change of the catalogue.
    /// </summary>
    private async Task SealAsync()
    {
        if (!_context.Follower.Reader.HasRead(new LogIndex(_sealedAt.Value + 1))) return;
        var seal = new CatalogCommand { Placement = new PlacementCommand { IsSeal = true } };
        _sealedAt = (await _context.Follower.Catalog.ProposeAsync(seal).ConfigureAwait(false)).Index;
    }

    private bool IsLost(string group, string voter) => _absence[(group, voter)] >= _context.Settings.RebuildAfter;

    /// <summary>Unlike without placement, a silent process holds up only the groups that it has.</summary>
    private async Task BalanceLeadersAsync(ClusterStatus cluster)
    {
        var (settings, process) = (_context.Settings, _context.Process);
        if (settings.BalanceInterval == TimeSpan.Zero || process.Now - _balancedAt < settings.BalanceInterval) return;
        _balancedAt = process.Now;
        var nodes = cluster.Reports.Values.ToDictionary(report => new NodeId(report.Node), report => report.Preference);
        LedGroup[] led =
        [
            .. from entry in cluster.Entries
               where cluster.IsSettled(entry) && entry.Placement!.Voters.All(cluster.Reports.ContainsKey)
               let leads = cluster.LeaderOf(entry)!.Value
               select new LedGroup(
                   entry.Id,
                   new NodeId(leads.Node),
                   [.. entry.Placement!.Voters.Select(voter => new NodeId(voter))],
                   leads.Replica.WritesPerSecond,
                   IsFixed: leads.Replica.Leads!.Absent.Count > 0),
        ];
        for (var count = 0; count < PlannerContext.MaxGroupsAtOnce; count++)
        {
            if (LeaderBalance.Next(led, nodes, settings.BalanceTolerance) is not { } move) return;
            var transfer = new TransferLeadership(move.To);
            var answer = await process.AskNodeAsync(move.Group, move.From, transfer, _context.Inquiries.Timeout)
                .ConfigureAwait(false);
            var leader = answer is LeadershipTransferred ? move.To : move.From;
            led = [.. led.Select(one => one.Id == move.Group ? one with { Leader = leader, IsFixed = true } : one)];
        }
    }
}
