using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Raft.Aspire.Client;

/// <summary>Reads a key, which need not exist. Unlike <c>/health/ready</c>, a read also proves that the token is valid.</summary>
internal sealed class ReadHealthCheck(Raft.Client.RaftKeyValueClient client) : IHealthCheck
{
    public async Task<HealthCheckResult> CheckHealthAsync(
        HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        try
        {
            await client.GetAsync("health-check", cancellationToken).ConfigureAwait(false);
            return HealthCheckResult.Healthy();
        }
        catch (Raft.Client.RaftRequestException e)
        {
            return new HealthCheckResult(context.Registration.FailureStatus, e.Message);
        }
    }
}
