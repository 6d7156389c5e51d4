using Akka.Event;
using Raft.Actors.Catalog;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;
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

    /// <summary>A failed transfer pauses its group's writes, and the next ones may fail for the same reason.</summary>
    private const int MaxFailedTransfers = 3;

    private readonly PlannerContext _context;
    private readonly NodeRegistry _registry;
    private readonly ReplicaMover _mover;
    private readonly ReportCollector _reports;
    private readonly LostProcesses _lost;
    private readonly GroupCreation _creation;
    private readonly FullReplication _everywhere;
    private readonly Debounce<(string Group, string Voter)> _absence = new();
    private TimeSpan _balancedAt;
    private LogIndex _sealedAt;

    public Planner(PlannerContext context)
    {
        (_context, _registry, _balancedAt) = (context, new NodeRegistry(context), context.Process.Now);
        (_mover, _lost, _creation) = (new ReplicaMover(context, _registry), new LostProcesses(context), new(context));
        (_reports, _everywhere) = (context.NewCollector(), new FullReplication(context));
    }

    /// <summary>Returns whether the settings leave a planner any work, and let it know for how long it leads.</summary>
    public static bool IsNeeded(RaftSettings settings) =>
        settings is { IsPlacementOn: true } or { BalanceInterval.Ticks: > 0, IsPreVoteOn: true, IsCheckQuorumOn: true };

    /// <summary>Works until the token is cancelled, because the process leads the system group no more.</summary>
    public async Task RunAsync(CancellationToken leads)
    {
        var interval = _context.Settings.IsPlacementOn ? _context.Settings.PlacementInterval : _context.Settings.BalanceInterval;
        while (true)
        {
            var isBusy = await TryRoundAsync(leads).ConfigureAwait(false);
            await _context.Process.PauseAsync(interval / (isBusy ? RoundsWhileBusy : 1)).ConfigureAwait(false);
            leads.ThrowIfCancellationRequested();
        }
    }

    private async Task<bool> TryRoundAsync(CancellationToken leads)
    {
        try
        {
            if (_context.Settings.IsPlacementOn) return await RoundAsync(leads).ConfigureAwait(false);
            var leaderships = await _everywhere.FindLeadershipsAsync().ConfigureAwait(false);
            await BalanceAsync(leaderships, int.MaxValue, leads).ConfigureAwait(false);
            return false;
        }
        catch (Exception e) when (e is RaftClientException or RaftGroupException or ObjectDisposedException)
        {
            // The process has lost the leadership, or it stops.
            return false;
        }
        catch (Exception e)
        {
            _context.Log.Warning(e, "A round of the planner has failed; it will try again.");
            return false;
        }
    }

    /// <returns>Whether something is under way.</returns>
    private async Task<bool> RoundAsync(CancellationToken leads)
    {
        var cluster = await ClusterStatus.TakeAsync(_context, _reports).ConfigureAwait(false);
        if (cluster.System.Role != RaftRole.Leader) return false;
        _context.Seen = cluster;
        if (await _lost.PursueAsync(cluster).ConfigureAwait(false)) return true;
        if (await _registry.RecordAsync(cluster).ConfigureAwait(false) || cluster.Table is null) return true;
        var groups = cluster.ToLayout().Groups.Concat(cluster.ToLayoutOfSystem().Groups);
        _absence.Look(groups.SelectMany(group => group.Absent.Select(voter => (group.Name, voter))), _context.Process.Now);
        var layout = cluster.ToLayout(IsLost);
        var work = await Task.WhenAll(
            _creation.DeclareAsync(cluster),
            _mover.ContinueAsync(cluster, layout),
            _mover.BeginAsync(cluster, layout),
            _registry.ChangeMembersAsync(cluster, IsLost)).ConfigureAwait(false);
        if (work.Contains(true)) return true;
        await SealAsync().ConfigureAwait(false);
        var (interval, now) = (_context.Settings.BalanceInterval, _context.Process.Now);
        if (interval == TimeSpan.Zero || now - _balancedAt < interval) return false;
        _balancedAt = now;
        await BalanceAsync(cluster.ToLeaderships(), PlannerContext.MaxGroupsAtOnce, leads).ConfigureAwait(false);
        return false;
    }

    /// <summary>
    /// A journal records the commit index only with the next entry. Without one, a process that restarts while the system group
    /// has no leader would lack the last change of the catalogue.
    /// </summary>
    private async Task SealAsync()
    {
        // A seal covers only what was committed when it was appended, which may exclude entries just before it.
        var committed = _context.Follower.Reader.ReadTo;
        if (committed <= _sealedAt) return;
        var seal = new CatalogCommand { Placement = new PlacementCommand { IsSeal = true } };
        await _context.Follower.Catalog.ProposeAsync(seal).ConfigureAwait(false);
        _sealedAt = committed;
    }

    private bool IsLost(string group, string voter) => _absence[(group, voter)] >= _context.Settings.RebuildAfter;

    /// <summary>Transfers leaderships one at a time, each at most once.</summary>
    private async Task BalanceAsync(Leaderships leaderships, int maxTransfers, CancellationToken leads)
    {
        var (led, nodes) = leaderships;
        for (var (count, failures) = (0, 0); count < maxTransfers && !leads.IsCancellationRequested; count++)
        {
            if (LeaderBalance.Next(led, nodes, _context.Settings.BalanceTolerance) is not var (group, from, to)) return;
            var answer = await _context.Process.AskNodeAsync(group, from, new TransferLeadership(to), _context.Inquiries.Timeout)
                .ConfigureAwait(false);
            var leader = answer is LeadershipTransferred ? to : from;
            if (leader == to)
                _context.Log.Info(
                    "The leadership of group {Group} moved from {From} to {To} to spread the load.", group, from, to);
            else if (++failures == MaxFailedTransfers)
                return;
            led = [.. led.Select(one => one.Id == group ? one with { Leader = leader, IsFixed = true } : one)];
        }
    }
}
