using Google.Protobuf;
using Raft.Actors.Clients;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Actors.StateMachines.KeyValue.Proto;

namespace Raft.Actors.AspNetCore.Access;

/// <summary>Reads and changes the tokens and the audit trail of a <see cref="KeyValueStore"/>. Thread-safe.</summary>
/// <param name="client">Returns the current client of the group.</param>
/// <param name="isOfService">Whether a member may be of a release that has no tokens.</param>
internal sealed class AccessClient(Func<IRaftClient> client, bool isOfService = false)
{
    public async Task<WriteOutcome> WriteAsync(AccessCommand command, CancellationToken cancellationToken)
    {
        IMessage sent = isOfService ? new Command { Access = command.ToByteString() } : command;
        var applied = await client().ProposeAsync(sent.ToByteArray(), cancellationToken).ConfigureAwait(false);
        return (WriteOutcome)WriteResult.Parser.ParseFrom(applied.Result.Span).Outcome;
    }

    public Task<Answered<ReadOnlyMemory<byte>>> QueryAsync(
        AccessQuery query, ReadConsistency consistency, CancellationToken cancellationToken) =>
        client().QueryAsync(query.ToByteArray(), consistency, cancellationToken);
}
