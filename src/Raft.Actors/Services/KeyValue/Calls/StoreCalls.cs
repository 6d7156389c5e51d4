using Google.Protobuf;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Actors.StateMachines.KeyValue.Proto;
using Raft.Coordination;

namespace Raft.Actors.Clients.KeyValue;

/// <summary>Sends the requests of leases, transactions and locks, and turns the store's refusals into exceptions.</summary>
internal readonly struct StoreCalls(IRaftClient client)
{
    private const string NoExpiringKeys = $"{StoreVersions.ExpiringKeys} are unknown to the leader, so nothing was changed. "
        + "Upgrade all members, and use the KeyValueStore itself as the state machine.";

    /// <summary>What a release without these queries says of them.</summary>
    private const string UnknownQuery = "The query is empty.";

    private const string Unsupported = "The group does not support leases, transactions and locks. Upgrade all its members, and "
        + "use the KeyValueStore itself as its state machine.";

    public async Task<Applied<StoreResult>> ProposeAsync(
        Command command, IdempotencyKey? key, CancellationToken cancellationToken)
    {
        var bytes = command.ToByteArray();
        var applied = key is { } given
            ? await client.ProposeAsync(bytes, given, cancellationToken).ConfigureAwait(false)
            : await client.ProposeAsync(bytes, cancellationToken).ConfigureAwait(false);
        return new(applied.Index, applied.Term, Read(applied.Result, command.ExpiringTxn is null ? Unsupported : NoExpiringKeys));
    }

    public async Task<Answered<StoreResult>> QueryAsync(
        KeyQuery query, CancellationToken cancellationToken, ReadConsistency consistency = ReadConsistency.Linearizable)
    {
        try
        {
            var answered = await client.QueryAsync(query.ToByteArray(), consistency, cancellationToken).ConfigureAwait(false);
            return new(answered.AppliedIndex, Read(answered.Answer, Unsupported));
        }
        catch (RequestRefusedException e) when (e.Message.EndsWith(UnknownQuery, StringComparison.Ordinal))
        {
            throw new RequestRefusedException(Unsupported);
        }
    }

    /// <summary>The client has checked the request, so only a store that does not know it finds it invalid.</summary>
    private static StoreResult Read(ReadOnlyMemory<byte> bytes, string unsupported)
    {
        var result = StoreResult.Parser.ParseFrom(bytes.Span);
        if (result.Outcome == StoreOutcome.LeaseOutOfScope) throw new OutOfScopeException(result.Lease);
        var refusal = result.Outcome switch
        {
            StoreOutcome.Invalid => unsupported,
            StoreOutcome.AnswerTooLarge =>
                $"The transaction would return over {Transaction.MaxAnswerBytes} bytes, and changed nothing. Read less.",
            StoreOutcome.TooManyDeletions =>
                $"More than {KeyValueStore.MaxDeletedKeys} keys would be deleted, so none was. Delete them with a limit.",
            StoreOutcome.LeaseIsFull =>
                $"Lease {result.Lease} has {KeyValueStore.MaxDeletedKeys} keys, its limit. Use another lease.",
            _ => null,
        };
        var code = result.Outcome == StoreOutcome.Invalid ? RefusalCodes.UnknownCommand : null;
        return refusal is null ? result : throw new RequestRefusedException(refusal) { Code = code };
    }
}
