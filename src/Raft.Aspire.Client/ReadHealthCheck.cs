using System.Net;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Raft.Client;

namespace Raft.Aspire.Client;

/// <summary>Reads a key, which need not exist. Unlike <c>/health/ready</c>, a read also proves that the token is valid.</summary>
internal sealed class ReadHealthCheck(RaftKeyValueClient client) : IHealthCheck
{
    public async Task<HealthCheckResult> CheckHealthAsync(
        HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        try
        {
            await ReadAsync(cancellationToken).ConfigureAwait(false);
            return HealthCheckResult.Healthy();
        }
        catch (RaftRequestException e)
        {
            return new HealthCheckResult(context.Registration.FailureStatus, e.Message);
        }
    }

    private async Task ReadAsync(CancellationToken cancellationToken)
    {
        try
        {
            await client.GetAsync("health-check", cancellationToken).ConfigureAwait(false);
        }
        catch (RaftRequestException e) when (e.StatusCode == HttpStatusCode.Forbidden)
        {
            // A token with prefixes may not read that key. It may ask for a lease, which needs a majority too.
            await client.Leases.GetAsync(lease: long.MaxValue, cancellationToken: cancellationToken).ConfigureAwait(false);
        }
    }
}
