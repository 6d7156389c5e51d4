using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Groups;
using Raft.Actors.Hosting;

namespace Raft.Actors.AspNetCore.Health;

/// <summary>
/// The health checks of the process's <see cref="IRaftGroup"/>, for a process without Akka.Hosting, where <c>WithRaft</c>
/// registers the same checks.
/// </summary>
internal static class GroupHealthCheck
{
    /// <summary>Registers both checks.</summary>
    public static IHealthChecksBuilder AddRaft(this IHealthChecksBuilder checks, IRaftGroup group) => checks
        .AddAsyncCheck("raft.live", token => RaftHealth.LiveAsync(group, token), [HealthRoutes.LiveTag])
        .AddAsyncCheck("raft.ready", token => RaftHealth.ReadyAsync(group, token), [HealthRoutes.ReadyTag]);
}
