using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;

namespace Raft.Aspire.Hosting;

/// <summary>Derives the state and the health of a cluster from its nodes, because the cluster has no process.</summary>
internal sealed partial class ClusterMonitor(RaftResource cluster, ResourceNotificationService notifications) : IHealthCheck
{
    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        var ready = Nodes().Count(node => node?.HealthStatus == HealthStatus.Healthy);
        return Task.FromResult(new HealthCheckResult(
            ready > cluster.Nodes.Count / 2 ? HealthStatus.Healthy : HealthStatus.Unhealthy,
            $"{ready} of {cluster.Nodes.Count} nodes are ready."));
    }

    /// <summary>Publishes the state until the app host stops.</summary>
    public async Task RunAsync(ILogger log, CancellationToken cancellationToken)
    {
        string? state = null;
        await foreach (var change in notifications.WatchAsync(cancellationToken).ConfigureAwait(false))
        {
            if (!cluster.Nodes.Contains(change.Resource)) continue;
            var next = StateOf([.. Nodes().Select(node => node?.State?.Text)]);
            if (next == state) continue;
            state = next;
            if (next == KnownResourceStates.FailedToStart) LogNoProgram(log, cluster.Nodes[0].Command);
            await notifications.PublishUpdateAsync(cluster, snapshot => snapshot with { State = next }).ConfigureAwait(false);
        }
    }

    private static string StateOf(string?[] nodes) =>
        nodes.Contains(KnownResourceStates.Running) ? KnownResourceStates.Running
        : nodes.All(state => state == KnownResourceStates.FailedToStart) ? KnownResourceStates.FailedToStart
        : nodes.All(KnownResourceStates.TerminalStates.Contains) ? KnownResourceStates.Exited
        : KnownResourceStates.Starting;

    [LoggerMessage(LogLevel.Error, "'{Command}' did not start. Put the tool raft on the PATH, or name it with WithProgram.")]
    private static partial void LogNoProgram(ILogger log, string command);

    private IEnumerable<CustomResourceSnapshot?> Nodes() =>
        cluster.Nodes.Select(node => notifications.TryGetCurrentState(node.Name, out var current) ? current.Snapshot : null);
}
