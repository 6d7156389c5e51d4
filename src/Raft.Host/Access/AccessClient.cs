using Google.Protobuf;
using Raft.Actors.Clients;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Actors.StateMachines.KeyValue.Proto;
using Raft.Host.Access.Proto;

namespace Raft.Host.Access;

/// <summary>Reads and changes the tokens and the audit trail of a <see cref="ProgramStore"/>. Thread-safe.</summary>
/// <param name="client">Returns the current client of the group.</param>
internal sealed class AccessClient(Func<IRaftClient> client)
{
    public async Task<WriteOutcome> WriteAsync(StoreCommand command, CancellationToken cancellationToken)
    {
        var applied = await client().ProposeAsync(command.ToByteArray(), cancellationToken).ConfigureAwait(false);
        return (WriteOutcome)WriteResult.Parser.ParseFrom(applied.Result.Span).Outcome;
    }

    public Task<Answered<ReadOnlyMemory<byte>>> QueryAsync(
        AccessQuery query, ReadConsistency consistency, CancellationToken cancellationToken) =>
        client().QueryAsync(query.ToByteArray(), consistency, cancellationToken);
}
