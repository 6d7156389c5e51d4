using Akka.Hosting;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Raft.Actors.Groups;
using Raft.Actors.Protocol;

namespace Raft.Actors.Hosting;

/// <summary>Exposes the <see cref="RaftHealth"/> of a group as a health check of Akka.Hosting.</summary>
internal sealed class RaftHealthCheck(
    GroupId id, Func<RaftGroups, ServedGroup, CancellationToken, Task<HealthCheckResult>> look) : IAkkaHealthCheck
{
    public static AkkaHealthCheckRegistration Live(GroupId group) =>
        Of($"raft.{group}.live", "liveness", new RaftHealthCheck(group, LiveAsync));

    public static AkkaHealthCheckRegistration Ready(GroupId group) =>
        Of($"raft.{group}.ready", "ready", new RaftHealthCheck(group, ReadyAsync));

    /// <inheritdoc/>
    public Task<HealthCheckResult> CheckHealthAsync(AkkaHealthCheckContext context, CancellationToken cancellationToken)
    {
        var groups = RaftGroups.Get(context.ActorSystem);
        return groups.Lacks(id.Value)
            ? Task.FromResult(HealthCheckResult.Healthy("The service does not have this group."))
            : look(groups, groups.Serve(id.Value), cancellationToken);
    }

    /// <summary>
    /// A process without a replica of a placed group is as live as its node of the system group. The groups that a split has
    /// added have no checks of their own, so that of their first group covers them.
    /// </summary>
    private static async Task<HealthCheckResult> LiveAsync(
        RaftGroups groups, ServedGroup served, CancellationToken cancellationToken)
    {
        RaftGroup[] nodes = [served.Group ?? groups.Catalog!, .. groups.Cataloged?.NodesAddedTo(served.Name) ?? []];
        var results = await Task.WhenAll(nodes.Select(node => RaftHealth.LiveAsync(node, cancellationToken)))
            .ConfigureAwait(false);
        return results.MinBy(result => result.Status);
    }

    private static Task<HealthCheckResult> ReadyAsync(
        RaftGroups groups, ServedGroup served, CancellationToken cancellationToken) =>
        groups.Readiness.CheckAsync(served.Name, cancellationToken);

    private static AkkaHealthCheckRegistration Of(string name, string tag, RaftHealthCheck check) =>
        new(name, check, HealthStatus.Unhealthy, ["akka", "raft", tag]);
}
