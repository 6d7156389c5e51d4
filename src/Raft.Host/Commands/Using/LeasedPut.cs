using System.Security.Cryptography;
using System.Text;
using Raft.Host.Client;

namespace Raft.Host.Commands.Using;

/// <summary>Provides the lease of <c>raft kv put --lease</c>, and of <c>--ttl</c> until the cluster is upgraded.</summary>
internal static class LeasedPut
{
    /// <summary>Puts a key with a lease that exists. An earlier release would ignore it, so the node is asked first.</summary>
    public static async Task WithLeaseAsync(NodeApi api, long lease, Func<long, Task> put, CancellationToken cancellationToken)
    {
        try
        {
            await api.SendAsync(HttpMethod.Get, $"{LeaseCommands.PathOf(lease)}?limit=1", cancellationToken)
                .ConfigureAwait(false);
        }
        catch (CommandFailedException e) when (e.IsNotFound && !e.IsUnknownPath)
        {
            // The node knows leases. The put reports that this one has ended, unless it repeats one that was applied.
        }

        await put(lease).ConfigureAwait(false);
    }

    /// <summary>Returns the idempotency key of one step of a command; null if the command has none.</summary>
    public static string? DerivedKey(string step, string? idempotencyKey) =>
        idempotencyKey is null ? null : $"{step}-{Convert.ToHexString(SHA256.HashData(Encoding.ASCII.GetBytes(idempotencyKey)))}";

    /// <summary>Puts a key with a new lease. A repetition with the same idempotency key gets the same lease.</summary>
    public static async Task WithNewLeaseAsync(
        NodeApi api, TimeSpan timeToLive, string? idempotencyKey, Func<long, Task> put, CancellationToken cancellationToken)
    {
        var keyOfGrant = DerivedKey("lease", idempotencyKey);
        var (grant, _) = await LeaseCommands.GrantAsync(api, timeToLive, keyOfGrant, cancellationToken).ConfigureAwait(false);
        try
        {
            await put(grant.Id).ConfigureAwait(false);
        }
        catch (CommandFailedException e) when (e.ExitCode == ExitCode.Failed && idempotencyKey is null)
        {
            // Otherwise a loop that polls with --if-absent would pile up leases.
            Task revoke = api.SendAsync(HttpMethod.Delete, LeaseCommands.PathOf(grant.Id), cancellationToken);
            await revoke.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }
    }
}
