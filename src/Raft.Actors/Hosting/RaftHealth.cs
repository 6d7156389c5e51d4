using Microsoft.Extensions.Diagnostics.HealthChecks;
using Raft.Actors.Effects;
using Raft.Actors.Groups;
using Raft.Actors.Monitoring;

namespace Raft.Actors.Hosting;

/// <summary>
/// The health of a process of a group. A node is live unless it has halted, its state machine hangs, or its process is dead. It
/// is ready if it can answer queries (<see cref="Readiness"/>). A gateway is live as long as Akka.Remote runs, and ready while
/// the group has a leader.
/// </summary>
internal static class RaftHealth
{
    private const int StuckAfterAttempts = 3;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Checks whether the process must be restarted. A silent node may be reading a long journal, and a group may have no leader.
    /// Neither justifies killing the process.
    /// </summary>
    public static async Task<HealthCheckResult> LiveAsync(IRaftGroup group, CancellationToken cancellationToken)
    {
        if (await group.Inspection.FindFatalProblemAsync(cancellationToken).ConfigureAwait(false) is { } why)
            return HealthCheckResult.Unhealthy($"{why} The process must be restarted.");
        try
        {
            var status = await group.GetStatusAsync(Timeout, cancellationToken: cancellationToken).ConfigureAwait(false);
            if (status.NodeId == group.Self && status.ApplyAlarm is { } stuck) return HealthCheckResult.Unhealthy(stuck);
        }
        catch (NodeDownException e) when (e.Down.IsHalted)
        {
            return HealthCheckResult.Unhealthy(e.Message);
        }
        catch (RaftGroupException)
        {
            // The node starts or is busy, or a gateway finds no leader.
        }

        return HealthCheckResult.Healthy();
    }

    /// <summary>Checks whether the process can serve requests; the result lists every reason why not.</summary>
    public static Task<HealthCheckResult> ReadyAsync(IRaftGroup group, CancellationToken cancellationToken) =>
        ReadyAsync(group, group as RaftGroup, cancellationToken);

    /// <summary>The same with this process's node, if it has one, whose effects may be stuck.</summary>
    public static async Task<HealthCheckResult> ReadyAsync(IRaftGroup group, RaftGroup? own, CancellationToken cancellationToken)
    {
        try
        {
            var status = await group.GetStatusAsync(Timeout, cancellationToken: cancellationToken).ConfigureAwait(false);
            if (Readiness.IsReady(status))
                return status.WhyReadOnly is { } why
                    ? HealthCheckResult.Degraded($"{status.NodeId} serves reads and accepts no writes: {why}.")
                    : status.DivergenceAlarm is { } divergence ? HealthCheckResult.Degraded(divergence)
                    : await FindStuckEffectAsync(own, cancellationToken).ConfigureAwait(false) is { } stuck
                    ? HealthCheckResult.Degraded(
                        $"{status.NodeId} could not deliver effect {stuck.Effect.Id} in {stuck.Attempts} attempts: "
                        + stuck.Reason)
                    : HealthCheckResult.Healthy($"{status.NodeId} is {status.Role} in term {status.Term}.");
            var seen = await group.GetClusterAsync(Timeout, cancellationToken).ConfigureAwait(false);
            return HealthCheckResult.Unhealthy(string.Join(' ', Readiness.Reasons(status, seen)));
        }
        catch (RaftGroupException e)
        {
            return HealthCheckResult.Unhealthy(e.Message);
        }
    }

    private static async Task<FailedEffect?> FindStuckEffectAsync(RaftGroup? own, CancellationToken cancellationToken)
    {
        if (own is null) return null;
        try
        {
            var failed = await own.GetFailedEffectsAsync(Timeout, cancellationToken).ConfigureAwait(false);
            return failed is [{ Attempts: >= StuckAfterAttempts } worst, ..] ? worst : null;
        }
        catch (NoAnswerException)
        {
            // A busy delivery does not keep the node from serving.
            return null;
        }
    }
}
