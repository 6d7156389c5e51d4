using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;

namespace Raft.Aspire.Hosting;

/// <summary>Derives the state and the health of a cluster from its nodes, because the cluster has no process.</summary>
internal sealed partial class ClusterMonitor(ICluster cluster, ResourceNotificationService notifications) : IHealthCheck
{
    /// <summary>Gives a cluster its state and its health check.</summary>
    public static IResourceBuilder<T> Watch<T>(IResourceBuilder<T> cluster)
        where T : ICluster
    {
        var check = $"{cluster.Resource.Name}_majority";
        cluster.ApplicationBuilder.Services.AddHealthChecks().AddTypeActivatedCheck<ClusterMonitor>(check, cluster.Resource);
        return cluster
            .WithInitialState(new() { ResourceType = "Raft", State = KnownResourceStates.Starting, Properties = [] })
            .WithIconName("DatabaseMultiple")
            .WithHealthCheck(check)
            .OnInitializeResource((resource, e, stop) => new ClusterMonitor(resource, e.Notifications).RunAsync(e.Logger, stop));
    }

    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        var ready = Nodes().Count(node => node?.HealthStatus == HealthStatus.Healthy);
        return Task.FromResult(new HealthCheckResult(
            ready > cluster.Nodes.Count / 2 ? HealthStatus.Healthy : HealthStatus.Unhealthy,
            $"{ready} of {cluster.Nodes.Count} nodes are ready."));
    }

    /// <summary>Publishes the state until the app host stops.</summary>
    private async Task RunAsync(ILogger log, CancellationToken cancellationToken)
    {
        string? state = null;
        await foreach (var change in notifications.WatchAsync(cancellationToken).ConfigureAwait(false))
        {
            if (!cluster.Nodes.Contains(change.Resource)) continue;
            var next = StateOf([.. Nodes().Select(node => node?.State?.Text)]);
            if (next == state) continue;
            state = next;
            if (next == KnownResourceStates.FailedToStart && cluster.Nodes[0] is NodeResource node)
                LogNoProgram(log, node.Command);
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
