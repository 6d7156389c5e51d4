using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.AspNetCore.Http;
using Raft.Actors.Clients.KeyValue;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Client;
using Raft.Coordination;
using Raft.Host.Client;
using Raft.Host.Commands.Shared;

namespace Raft.Host.Commands.Using;

/// <summary>Sends <c>raft kv put --ttl</c>, and tells when the cluster needs a lease for it instead.</summary>
internal static class ExpiringPut
{
    /// <summary>Sends a transaction, because an earlier release refuses its <c>ttlMs</c> but ignores <c>?ttl=</c>.</summary>
    /// <exception cref="CommandFailedException">The request or its condition failed.</exception>
    public static async Task<WriteAnswer> SendAsync(
        ClientCall call, KeyOperation put, long? ifRevision, string? idempotencyKey, CancellationToken cancellationToken)
    {
        var body = TransactionJson.Of(SinglePut.Of(put, new WriteCondition(ifRevision)));
        var (done, _) = await KeyValueTransaction.SendAsync(call, body, idempotencyKey, cancellationToken).ConfigureAwait(false);
        var ttlMs = Milliseconds.Of(put.TimeToLive);
        if (done.Succeeded) return new(put.Key, done.Index, done.Index, done.Term) { Lease = done.Index, TtlMs = ttlMs };
        var revision = done.Results is [{ Entries: [var current] }] ? current.Revision : 0;
        throw new CommandFailedException(KeyValueRoutes.ConditionFailed(put.Key, revision).Detail!);
    }

    /// <summary>
    /// Returns whether the put was refused because the server or a member may run an earlier release, or because it may repeat
    /// one that was made with a lease. Only a server of an earlier release has no code for that.
    /// </summary>
    public static bool NeedsLease(CommandFailedException refusal) =>
        refusal.Code is RefusalCodes.UpgradeNeeded or RefusalCodes.UnknownCommand or RefusalCodes.KeyIsUsed
        || Answer.LacksTimeToLive(refusal.Message);

    /// <summary>Returns the idempotency key for the put with a lease: another one if the refused put has used it up.</summary>
    public static string? KeyAfter(CommandFailedException refusal, string? idempotencyKey) =>
        refusal.Code == RefusalCodes.UnknownCommand ? LeasedPut.DerivedKey("put", idempotencyKey) : idempotencyKey;
}
