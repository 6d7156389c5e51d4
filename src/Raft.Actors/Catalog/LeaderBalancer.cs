using Akka.Actor;
using Akka.Event;
using Raft.Actors.Groups;
using Raft.Actors.Protocol;

namespace Raft.Actors.Catalog;

/// <summary>
/// Spreads the leaderships of all groups over the nodes, as <see cref="LeaderBalance"/> decides, one transfer at a time. It works
/// only in the process that leads the system group. It asks this process's nodes, which know their leaders and commit indexes, so
/// looking costs no messages between processes.
/// </summary>
/// <param name="system">The ActorSystem.</param>
/// <param name="group">This process's node of the system group.</param>
/// <param name="groups">Returns this process's nodes of the other groups; null for a group without a node here.</param>
internal sealed class LeaderBalancer(ActorSystem system, RaftGroup group, Func<IEnumerable<RaftGroup?>> groups)
{
    private readonly ILoggingAdapter _log = Logging.GetLogger(system, nameof(LeaderBalancer));

    private TimeSpan Interval => group.Settings.BalanceInterval;

    /// <summary>How long to wait for a node, and for a transfer.</summary>
    private TimeSpan Patience => 2 * group.Settings.ElectionTimeoutMax;

    /// <summary>Works until the ActorSystem terminates, if the settings want it.</summary>
    public async Task RunAsync()
    {
        if (Interval == TimeSpan.Zero || group.Settings is not { IsPreVoteOn: true, IsCheckQuorumOn: true }) return;
        using var stop = new CancellationTokenSource();
        system.RegisterOnTermination(stop.Cancel);
        try
        {
            await group.RunAsLeaderAsync((_, leads) => KeepBalancingAsync(leads), stop.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            // The process stops.
        }
    }

    private async Task KeepBalancingAsync(CancellationToken leads)
    {
        while (true)
        {
            try
            {
                await BalanceAsync(leads).ConfigureAwait(false);
            }
            catch (Exception e) when (!leads.IsCancellationRequested)
            {
                _log.Warning(e, "The leaderships could not be spread; the next attempt follows after raft.balance-interval.");
                await Pause.ForAsync(Interval, leads).ConfigureAwait(false);
            }
        }
    }

    private async Task BalanceAsync(CancellationToken leads)
    {
        var rates = new WriteRates();
        GroupId? refused = null;
        await LookAsync(rates, leads).ConfigureAwait(false);
        while (true)
        {
            await Pause.ForAsync(Interval, leads).ConfigureAwait(false);
            var nodes = (await group.GetClusterAsync(Patience, leads).ConfigureAwait(false))
                .Select(view => view.Status).OfType<NodeStatus>().DistinctBy(node => node.NodeId)
                .ToDictionary(node => node.NodeId, node => node.Preference);
            var led = await LookAsync(rates, leads).ConfigureAwait(false);
            led = [.. led.Select(one => one with { IsFixed = one.Id == refused })];
            refused = null;
            while (refused is null && LeaderBalance.Next(led, nodes, group.Settings.BalanceTolerance) is { } move)
            {
                if (!await TryAsync(move, leads).ConfigureAwait(false)) refused = move.Group;
                led = [.. led.Select(one => one.Id == move.Group ? one with { Leader = move.To } : one)];
            }
        }
    }

    private async Task<LedGroup[]> LookAsync(WriteRates rates, CancellationToken leads)
    {
        var statuses = await Task.WhenAll(groups().Select(found => AskAsync(found, leads))).ConfigureAwait(false);
        return rates.Measure(statuses, system.Scheduler.MonotonicClock);
    }

    /// <returns>The status of this process's node; null if it is unavailable.</returns>
    private async Task<NodeStatus?> AskAsync(RaftGroup? found, CancellationToken leads)
    {
        try
        {
            return found is null ? null : await found.GetStatusAsync(Patience, node: null, leads).ConfigureAwait(false);
        }
        catch (RaftGroupException)
        {
            return null;
        }
    }

    private async Task<bool> TryAsync(LeaderMove move, CancellationToken leads)
    {
        try
        {
            if (groups().FirstOrDefault(one => one?.Settings.Group == move.Group) is not { } moved) return false;
            await moved.TransferLeadershipAsync(move.To, Patience, leads).ConfigureAwait(false);
            _log.Info(
                "The leadership of group {Group} moved from {From} to {To} to spread the load.", move.Group, move.From, move.To);
            return true;
        }
        catch (RaftGroupException e)
        {
            _log.Info("The leadership of group {Group} stays where it is: {Reason}", move.Group, e.Message);
            return false;
        }
    }
}
