using Akka.Actor;
using Akka.Event;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Protocol;

namespace Raft.Actors.Catalog;

/// <summary>
/// Spreads the leaderships of all groups over the nodes, as <see cref="LeaderBalance"/> decides, one transfer at a time. It works
/// only in the process that leads the system group. It asks this process's nodes, which know their leaders and commit indexes, so
/// looking costs no messages between processes.
/// </summary>
/// <param name="groups">Reaches the groups.</param>
/// <param name="settings">The settings of this process's node of the system group.</param>
/// <param name="clock">The ActorSystem's scheduler.</param>
/// <param name="log">The log.</param>
internal sealed class LeaderBalancer(IBalancedGroups groups, RaftSettings settings, ITimeProvider clock, ILoggingAdapter log)
{
    /// <summary>Whether the settings want it to work, and let a leader know for how long it leads.</summary>
    public bool IsOn => Interval != TimeSpan.Zero && settings is { IsPreVoteOn: true, IsCheckQuorumOn: true };

    private TimeSpan Interval => settings.BalanceInterval;

    /// <summary>How long to wait for a node, and for a transfer.</summary>
    private TimeSpan AskTimeout => 2 * settings.ElectionTimeoutMax;

    /// <summary>Works until the token is cancelled, because the process leads the system group no more.</summary>
    public async Task KeepBalancingAsync(CancellationToken leads)
    {
        while (true)
        {
            try
            {
                await BalanceAsync(leads).ConfigureAwait(false);
            }
            catch (Exception e) when (!leads.IsCancellationRequested)
            {
                log.Warning(e, "The leaderships could not be spread; the next attempt follows after raft.balance-interval.");
                await groups.PauseAsync(Interval, leads).ConfigureAwait(false);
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
            await groups.PauseAsync(Interval, leads).ConfigureAwait(false);
            var nodes = (await groups.AskSystemGroupAsync(AskTimeout, leads).ConfigureAwait(false))
                .OfType<NodeStatus>().DistinctBy(node => node.NodeId)
                .ToDictionary(node => node.NodeId, node => node.Preference);
            var led = await LookAsync(rates, leads).ConfigureAwait(false);
            led = [.. led.Select(one => one with { IsFixed = one.Id == refused })];
            refused = null;
            while (refused is null && LeaderBalance.Next(led, nodes, settings.BalanceTolerance) is { } move)
            {
                if (!await TryAsync(move, leads).ConfigureAwait(false)) refused = move.Group;
                led = [.. led.Select(one => one.Id == move.Group ? one with { Leader = move.To } : one)];
            }
        }
    }

    private async Task<LedGroup[]> LookAsync(WriteRates rates, CancellationToken leads)
    {
        var statuses = await groups.AskOwnNodesAsync(AskTimeout, leads).ConfigureAwait(false);
        return rates.Measure(statuses, clock.MonotonicClock);
    }

    private async Task<bool> TryAsync(LeaderMove move, CancellationToken leads)
    {
        try
        {
            if (!await groups.TransferAsync(move, AskTimeout, leads).ConfigureAwait(false)) return false;
            log.Info(
                "The leadership of group {Group} moved from {From} to {To} to spread the load.", move.Group, move.From, move.To);
            return true;
        }
        catch (RaftGroupException e)
        {
            log.Info("The leadership of group {Group} stays where it is: {Reason}", move.Group, e.Message);
            return false;
        }
    }
}
