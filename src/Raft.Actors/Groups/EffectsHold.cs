using Raft.Actors.Protocol;

namespace Raft.Actors.Groups;

/// <summary>
/// Holds back the effects of several groups, so that their snapshots fit together. Whatever a receiver has got was emitted before
/// the hold, and whatever a sender has removed was received before it (docs/design/snapshots.md).
/// </summary>
/// <param name="groups">This process's nodes of the groups.</param>
/// <param name="timeout">The time to wait for each answer.</param>
internal sealed class EffectsHold(IReadOnlyList<RaftGroup> groups, TimeSpan timeout) : IAsyncDisposable
{
    private const long LeaseMilliseconds = 20_000;
    private static readonly TimeSpan RenewalInterval = TimeSpan.FromSeconds(3);

    private readonly string _holder = $"{groups[0].Self}-{groups[0].Inspection.System.Scheduler.HighResMonotonicClock.Ticks}";
    private readonly CancellationTokenSource _ended = new();
    private (RaftGroup Group, NodeStatus Leader)[] _led = [];
    private Task _renewals = Task.CompletedTask;
    private volatile bool _hasLapsed;

    /// <summary>Returns when all leaders hold their effects back.</summary>
    /// <exception cref="RaftGroupException">A group has no leader, or it does not answer.</exception>
    public async Task BeginAsync(CancellationToken cancellationToken)
    {
        _led = await Task.WhenAll(groups.Select(async group =>
            (group, await LeaderAsync(group, cancellationToken).ConfigureAwait(false)))).ConfigureAwait(false);
        try
        {
            await SendAsync(LeaseMilliseconds, cancellationToken).ConfigureAwait(false);

            // The first renewal stops the calls between the groups, which have had their time to end.
            if (!await SendAsync(LeaseMilliseconds, cancellationToken).ConfigureAwait(false)) _hasLapsed = true;
        }
        catch (NoAnswerException e)
        {
            throw new NoAnswerException($"{e.Message} A node of an earlier release can't take part in a backup of all groups.");
        }

        _renewals = RenewAsync(_ended.Token);
    }

    /// <summary>Returns whether the same leaders have led, and held their effects back, from the beginning until now.</summary>
    public async Task<bool> HasLastedAsync(CancellationToken cancellationToken)
    {
        try
        {
            var lead = await Task.WhenAll(_led.Select(led => StillLeadsAsync(led.Group, led.Leader, cancellationToken)))
                .ConfigureAwait(false);
            var isHeld = await SendAsync(LeaseMilliseconds, cancellationToken).ConfigureAwait(false);

            // A renewal that began a new hold after a gap may still be on its way back.
            await _ended.CancelAsync().ConfigureAwait(false);
            await _renewals.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return isHeld && !lead.Contains(false) && !_hasLapsed;
        }
        catch (RaftGroupException)
        {
            return false;
        }
    }

    /// <summary>Ends the hold. At a leader that does not answer, it ends by itself.</summary>
    public async ValueTask DisposeAsync()
    {
        await _ended.CancelAsync().ConfigureAwait(false);
        await _renewals.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await ((Task)SendAsync(0, CancellationToken.None)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _ended.Dispose();
    }

    private async Task<NodeStatus> LeaderAsync(RaftGroup group, CancellationToken cancellationToken)
    {
        try
        {
            return await group.GetMembersAsync(timeout, cancellationToken).ConfigureAwait(false);
        }
        catch (NoAnswerException e)
        {
            throw new NoAnswerException($"Group {group.Settings.Group}: {e.Message}");
        }
    }

    private async Task<bool> StillLeadsAsync(RaftGroup group, NodeStatus leader, CancellationToken cancellationToken)
    {
        await group.Inspection.ReadIndexAsync(leader, timeout, cancellationToken).ConfigureAwait(false);
        var now = await group.GetStatusAsync(timeout, leader.NodeId, cancellationToken).ConfigureAwait(false);
        return (now.Role, now.Term) == (RaftRole.Leader, leader.Term);
    }

    private async Task RenewAsync(CancellationToken ended)
    {
        while (true)
        {
            await Pause.ForAsync(RenewalInterval, ended).ConfigureAwait(false);
            var renewal = SendAsync(LeaseMilliseconds, CancellationToken.None);
            await ((Task)renewal).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (renewal is not { IsCompletedSuccessfully: true, Result: true }) _hasLapsed = true;
        }
    }

    /// <returns>Whether all leaders had the hold.</returns>
    private async Task<bool> SendAsync(long milliseconds, CancellationToken cancellationToken)
    {
        var hold = new HoldEffects(_holder, milliseconds);
        var answers = _led.Select(led => led.Group.HoldEffectsAsync(led.Leader.NodeId, hold, timeout, cancellationToken));
        return (await Task.WhenAll(answers).ConfigureAwait(false)).All(answer => answer.WasHeld);
    }
}
