using Akka.Actor;
using Raft.Actors.Configuration;
using Raft.Actors.Monitoring;
using Raft.Actors.Protocol;

namespace Raft.Actors.Groups;

/// <summary>
/// Decides before each start of a node whether it may begin a recovery that stays in its settings. A journal that went back to
/// before the recovery does not know that it was done, so the clock and the other nodes decide (docs/design/lost-journals.md).
/// </summary>
/// <param name="clock">The time.</param>
/// <param name="askAll">Asks all nodes for their status, and waits so long for each.</param>
internal sealed class RecoveryGuard(ITimeProvider clock, Func<TimeSpan, Task<IReadOnlyList<NodeView>>> askAll)
{
    /// <summary>It has no key, because a long time would undo the guard.</summary>
    private static readonly TimeSpan Lifetime = TimeSpan.FromHours(1);

    /// <summary>How far the node's clock may be behind the operator's.</summary>
    private static readonly TimeSpan ClockError = TimeSpan.FromMinutes(5);

    /// <summary>Returns the settings with which the node starts. The task is complete unless a recovery may be due.</summary>
    public async Task<RaftSettings> CheckAsync(RaftSettings settings)
    {
        if (settings.Recovery is not { DecidedAt: { } date } recovery || (recovery.Node ?? settings.NodeId) != settings.NodeId)
            return settings;
        var age = clock.Now - date;
        var refusal = age > Lifetime ? $"it was decided at {date:u}, more than an hour ago"
            : age < -ClockError ? $"it is dated {date:u}, and the time is {clock.Now:u}"
            : recovery.Cluster.Value.Length > RecoveryIds.MaxNameLength
                ? $"that id has more than {RecoveryIds.MaxNameLength} characters"
            : recovery.WhyIncomplete is { } check && await check().ConfigureAwait(false) is { } loss ? loss
            : await AskOthersAsync(settings, recovery).ConfigureAwait(false);
        // Bootstrapping an abandoned group would use its indexes again. With placement, the catalogue says when it begins.
        var beginsEmpty = settings.IsPlacementOn ? recovery.BeginsEmpty : recovery.Abandoned.Contains(settings.Group);
        return settings.WithRecovery(recovery with { Refusal = refusal, BeginsEmpty = beginsEmpty });
    }

    /// <summary>A query can get lost while processes connect, so the node asks for as long as a blank one listens.</summary>
    private async Task<string?> AskOthersAsync(RaftSettings settings, ClusterRecovery recovery)
    {
        var deadline = clock.MonotonicClock + settings.BootstrapDelay;
        while (true)
        {
            var seen = await askAll(settings.ElectionTimeoutMax).ConfigureAwait(false);
            NodeView[] others = [.. seen.Where(view => view.Node.NodeId != settings.NodeId)];
            if (others.Select(view => Objection(view.Status, recovery)).FirstOrDefault(why => why is not null) is { } objection)
                return objection;
            if (others.All(view => view.Status is not null) || clock.MonotonicClock >= deadline) return null;
            await Pause.ForAsync(settings.HeartbeatInterval).ConfigureAwait(false);
        }
    }

    private static string? Objection(NodeStatus? other, ClusterRecovery recovery) =>
        other is null ? null
        : !recovery.Replaces(other.ClusterId) ? $"{other.NodeId} already belongs to cluster {other.ClusterId}"
        : other.Role == RaftRole.Leader ? $"{other.NodeId} leads the old cluster"
        : null;
}
