using Google.Protobuf;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Actors.StateMachines.KeyValue.Proto;
using Raft.Coordination;

namespace Raft.Actors.Clients.KeyValue;

/// <summary>Sends the requests of leases, transactions and locks, and turns the store's refusals into exceptions.</summary>
internal readonly struct StoreCalls(IRaftClient client)
{
    public async Task<Applied<StoreResult>> ProposeAsync(
        Command command, IdempotencyKey? key, CancellationToken cancellationToken)
    {
        var bytes = command.ToByteArray();
        var applied = key is { } given
            ? await client.ProposeAsync(bytes, given, cancellationToken).ConfigureAwait(false)
            : await client.ProposeAsync(bytes, cancellationToken).ConfigureAwait(false);
        return new(applied.Index, applied.Term, Read(applied.Result));
    }

    public async Task<Answered<StoreResult>> QueryAsync(
        KeyQuery query, CancellationToken cancellationToken, ReadConsistency consistency = ReadConsistency.Linearizable)
    {
        var answered = await client.QueryAsync(query.ToByteArray(), consistency, cancellationToken).ConfigureAwait(false);
        return new(answered.AppliedIndex, Read(answered.Answer));
    }

    /// <summary>The client has checked the request, so only a store that does not know it finds it invalid.</summary>
    private static StoreResult Read(ReadOnlyMemory<byte> bytes)
    {
        var result = StoreResult.Parser.ParseFrom(bytes.Span);
        if (result.Outcome == StoreOutcome.LeaseOutOfScope) throw new OutOfScopeException(result.Lease);
        var refusal = result.Outcome switch
        {
            StoreOutcome.Invalid =>
                "The group does not know this request, and changed nothing. Use the KeyValueStore itself as its state machine.",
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
