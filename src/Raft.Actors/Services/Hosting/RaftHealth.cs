using Microsoft.Extensions.Diagnostics.HealthChecks;
using Raft.Actors.Groups;

namespace Raft.Actors.Hosting;

/// <summary>
/// The health of a process of a group. A node is live unless it has halted, its state machine hangs, or its process is dead. A
/// gateway is live as long as Akka.Remote runs. <see cref="ProcessReadiness"/> says when either is ready.
/// </summary>
internal static class RaftHealth
{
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

    /// <summary>Checks whether a process with one group can serve requests; the result lists every reason why not.</summary>
    public static Task<HealthCheckResult> ReadyAsync(IRaftGroup group, CancellationToken cancellationToken) =>
        new ProcessReadiness(() => [CheckedGroup.Of(name: "", group)]).CheckAsync(check: "", cancellationToken);
}
