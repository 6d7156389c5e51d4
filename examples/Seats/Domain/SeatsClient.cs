using Raft.Actors.Clients;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;

namespace Seats.Domain;

/// <summary>The group as the rest of the program sees it.</summary>
internal sealed class SeatsClient(IRaftClient client)
{
    private readonly RaftClient<SeatCommand, SeatResult, GetShow, ShowState?> _group =
        new(client, new JsonRaftCodec(SeatJson.Default));

    /// <param name="command">The command.</param>
    /// <param name="key">Makes all commands with the same key one command; null for a command of its own.</param>
    /// <param name="cancellationToken">Stops waiting; the outcome is then unknown.</param>
    public async Task<SeatResult> ExecuteAsync(
        SeatCommand command, IdempotencyKey? key, CancellationToken cancellationToken) =>
        (await _group.ProposeAsync(command, key, cancellationToken)).Result;

    /// <summary>Gets a show, with every booking that was acknowledged before the call; null if there is no such show.</summary>
    public async Task<ShowState?> GetAsync(string show, CancellationToken cancellationToken) =>
        (await _group.QueryAsync(new GetShow(show), cancellationToken: cancellationToken)).Answer;
}
