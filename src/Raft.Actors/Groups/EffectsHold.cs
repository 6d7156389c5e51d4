using Raft.Actors.Protocol;

namespace Raft.Actors.Groups;

/// <summary>
/// Holds back the effects and calls of several groups, so that their snapshots fit together. Whatever a receiver has got was
/// emitted before the hold, whatever a sender has removed was received before it, and no call is half done
/// (docs/design/snapshots.md).
/// </summary>
/// <param name="groups">The groups.</param>
/// <param name="holder">A name that no other hold has.</param>
/// <param name="pause">Waits.</param>
internal sealed class EffectsHold(IReadOnlyList<IHeldGroup> groups, string holder, Func<TimeSpan, CancellationToken, Task> pause)
    : IAsyncDisposable
{
    private const long LeaseMilliseconds = 20_000;
    private static readonly TimeSpan RenewalInterval = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan DrainInterval = TimeSpan.FromMilliseconds(50);

    private readonly CancellationTokenSource _ended = new();
    private (IHeldGroup Group, (NodeId Node, Term Term) Leader)[] _led = [];
    private Task _renewals = Task.CompletedTask;
    private bool _freezes;
    private volatile bool _hasLapsed;

    /// <param name="groups">The groups.</param>
    /// <param name="self">This process's node id.</param>
    /// <param name="timeout">The time to wait for each answer.</param>
    public EffectsHold(IReadOnlyList<ServedGroup> groups, NodeId self, TimeSpan timeout)
        : this(
            [.. groups.Select(group => new HeldGroup(group, timeout))],
            $"{self}-{groups[0].Require().Inspection.System.Scheduler.HighResMonotonicClock.Ticks}",
            Pause.ForAsync)
    {
    }

    /// <summary>Which calls stand in the way, as a sentence; null if none do.</summary>
    public string? Obstacle { get; private set; }

    /// <summary>How long they will, with or without a hold; zero if that is not known.</summary>
    public TimeSpan Wait { get; private set; }

    /// <summary>Makes all leaders hold their effects and calls back.</summary>
    /// <param name="drainTime">How long the commands that have begun to call may take.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>Whether the snapshots can follow.</returns>
    /// <exception cref="RaftGroupException">A group has no leader, or it does not answer, or refuses.</exception>
    public async Task<bool> BeginAsync(TimeSpan drainTime, CancellationToken cancellationToken)
    {
        _led = await Task.WhenAll(groups.Select(async group =>
            (group, await group.FindLeaderAsync(cancellationToken).ConfigureAwait(false)))).ConfigureAwait(false);
        await LookAsync(cancellationToken).ConfigureAwait(false);
        for (var look = 0; Obstacle is not null; look++)
        {
            if (Wait > TimeSpan.Zero || look * DrainInterval >= drainTime) return false;
            await pause(DrainInterval, cancellationToken).ConfigureAwait(false);
            if (!await LookAsync(cancellationToken).ConfigureAwait(false)) return false;
        }

        // No group freezes earlier, because a handler of another one may still need it.
        _freezes = true;
        if (!await LookAsync(cancellationToken).ConfigureAwait(false) || Obstacle is not null) return false;

        _renewals = RenewAsync(_ended.Token);
        return true;
    }

    /// <summary>Returns whether the same leaders have led, and held everything back, from the beginning until now.</summary>
    public async Task<bool> HasLastedAsync(CancellationToken cancellationToken)
    {
        try
        {
            var lead = await Task.WhenAll(_led.Select(led => led.Group.StillLeadsAsync(led.Leader, cancellationToken)))
                .ConfigureAwait(false);
            var isHeld = await LookAsync(cancellationToken).ConfigureAwait(false);

            // A renewal that began a new hold after a gap may still be on its way back.
            await _ended.CancelAsync().ConfigureAwait(false);
            await _renewals.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return isHeld && !lead.Contains(false) && !_hasLapsed && Obstacle is null;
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

    private async Task RenewAsync(CancellationToken ended)
    {
        while (true)
        {
            await pause(RenewalInterval, ended).ConfigureAwait(false);
            var renewal = SendAsync(LeaseMilliseconds, CancellationToken.None);
            await ((Task)renewal).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (renewal is not { IsCompletedSuccessfully: true, Result: var all } || all.Any(answer => !answer.WasHeld))
                _hasLapsed = true;
        }
    }

    /// <summary>Begins or renews the hold, and learns what stands in the way.</summary>
    /// <returns>Whether all leaders had the hold.</returns>
    private async Task<bool> LookAsync(CancellationToken cancellationToken)
    {
        var answers = await SendAsync(LeaseMilliseconds, cancellationToken).ConfigureAwait(false);
        (Obstacle, Wait) = (null, TimeSpan.FromMilliseconds(answers.Max(answer => answer.WaitMilliseconds)));
        foreach (var (group, answer) in groups.Zip(answers))
        {
            var why = group.HasCalls && !answer.CoversCalls ? "the process of its leader is starting" : answer.Obstacle;
            if (why.Length == 0) continue;
            var obstacle = $"Group {group.Id}: {why}, so a backup could have only a part of a call between actors.";
            if (answer.WaitMilliseconds == EffectsHeld.ForEver) throw new SnapshotRefusedException(obstacle);
            Obstacle ??= obstacle;
        }

        return answers.All(answer => answer.WasHeld);
    }

    private async Task<EffectsHeld[]> SendAsync(long milliseconds, CancellationToken cancellationToken)
    {
        var hold = new HoldEffects(holder, milliseconds) { Freezes = _freezes };
        return await Task.WhenAll(_led.Select(led => led.Group.HoldAsync(led.Leader.Node, hold, cancellationToken)))
            .ConfigureAwait(false);
    }
}
