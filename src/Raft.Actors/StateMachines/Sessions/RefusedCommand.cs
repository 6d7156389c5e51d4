using Raft.Actors.Protocol;

namespace Raft.Actors.Sessions;

/// <summary>
/// A command that the leader can't append, as a query of the sessions: an earlier attempt may have been applied. It never leaves
/// the leader's process.
/// </summary>
/// <param name="Origin">Identifies the command.</param>
/// <param name="Command">Stands for the command's bytes.</param>
/// <param name="Refusal">The answer if no attempt was applied.</param>
internal sealed record RefusedCommand(CommandOrigin Origin, Digest Command, ClientReply Refusal)
    : Query(Refusal.RequestId, Payload: default);
