using Google.Protobuf;
using Raft.Actors.Clients;
using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Slots;

/// <summary>Sends the steps of moves to groups. Thread-safe.</summary>
/// <param name="count">The number of first groups.</param>
/// <param name="clientOf">Returns the client of a group.</param>
internal sealed class MoveSteps(GroupCount count, Func<int, IRaftClient> clientOf)
{
    public GroupCount Count => count;

    /// <summary>The number of first groups.</summary>
    public int Groups => count.Value;

    /// <summary>Reads which slots a group has.</summary>
    public Task<GroupSlots> ReadAsync(int group, CancellationToken cancellationToken) => clientOf(group)
        .AskAsync(new ActorQuery { Slots = new Empty() }, GroupSlots.Parser, ReadConsistency.Linearizable, cancellationToken);

    /// <summary>Takes a step in a group, and returns its answer.</summary>
    /// <param name="group">The group.</param>
    /// <param name="version">
    /// The version of another group, with which a new one begins. That of this program could stop nodes with an older one.
    /// </param>
    /// <param name="step">The step.</param>
    /// <param name="parser">Reads the answer.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="RaftClientException">The group has refused, or not answered.</exception>
    public async Task<T> TakeAsync<T>(
        int group, int version, MoveStep step, MessageParser<T> parser, CancellationToken cancellationToken)
        where T : IMessage<T>
    {
        var command = new ActorCommand { Groups = Groups, Version = version, Move = step }.ToByteArray();
        var applied = await clientOf(group).ProposeAsync(command, cancellationToken).ConfigureAwait(false);
        var outcome = Outcome.Parser.ParseFrom(applied.Result.Span);
        return outcome.HasResult ? parser.ParseFrom(outcome.Result) : throw new RequestRefusedException(outcome.Refused);
    }
}
