using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Raft.Aspire.Client;
using Raft.Client;

namespace Microsoft.Extensions.Hosting;

/// <summary>Adds clients of the <c>raft</c> program to a service.</summary>
public static class RaftClientExtensions
{
    /// <summary>
    /// Registers a <see cref="RaftKeyValueClient"/> with the name as its service key, and the first client also without a key.
    /// </summary>
    /// <param name="builder">The service.</param>
    /// <param name="connectionName">The name of the connection string, which is that of the resource in the app host.</param>
    /// <param name="healthCheck">Whether to add the health check <c>raft.client.NAME</c>, with the tag <c>ready</c>.</param>
    public static void AddRaftClient(this IHostApplicationBuilder builder, string connectionName, bool healthCheck = true)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrEmpty(connectionName);
        RaftKeyValueClient Client(IServiceProvider services) =>
            services.GetRequiredKeyedService<RaftKeyValueClient>(connectionName);

        builder.Services.AddKeyedSingleton(connectionName, (services, _) => new RaftKeyValueClient(
            services.GetRequiredService<IConfiguration>().GetConnectionString(connectionName)
            ?? throw new InvalidOperationException(
                $"ConnectionStrings:{connectionName} is not set. Set it, or call WithReference in the app host.")));
        builder.Services.TryAddSingleton(Client);
        if (!healthCheck) return;
        builder.Services.AddHealthChecks().Add(new HealthCheckRegistration(
            $"raft.client.{connectionName}", services => new ReadHealthCheck(Client(services)), failureStatus: null, ["ready"]));
    }
}
