using Akka.Actor;
using Raft.Actors.Protocol;

namespace Raft.Actors.Deciding;

/// <summary>The node leads. Its state machine decides once it has applied an entry of this term.</summary>
/// <param name="Term">The leader's term.</param>
/// <param name="Cluster">Its cluster.</param>
/// <param name="LogTime">The log time at the election.</param>
/// <param name="ElectedAt">The monotonic clock at the election.</param>
/// <param name="Members">What it knows of the other members. It sends each change as a message of its own.</param>
internal sealed record BeginDeciding(Term Term, ClusterId Cluster, TimeSpan LogTime, TimeSpan ElectedAt, MemberReports Members);

/// <summary>The leader has stepped down, and has answered the clients of all commands that are not in its log.</summary>
internal sealed record EndDeciding
{
    public static readonly EndDeciding Instance = new();
}

/// <summary>Commands for the state machine to decide. Each gets one <see cref="Resolution"/>, unless the term ends.</summary>
/// <param name="Commands">The commands, in the order of their arrival.</param>
internal sealed record DecideCommands(IReadOnlyList<RelayedCommand> Commands);

/// <summary>A command for which the leader has room.</summary>
/// <param name="Ticket">Its number in this term, from 1.</param>
/// <param name="Client">Its client.</param>
/// <param name="Proposal">The command.</param>
internal readonly record struct RelayedCommand(long Ticket, IActorRef Client, Proposal Proposal);

/// <summary>What the state machine has decided. Only the leader of this term may act on it.</summary>
/// <param name="Term">The term in which it was decided.</param>
/// <param name="Resolutions">The resolutions, in the order in which their entries must enter the log.</param>
internal sealed record Decided(Term Term, IReadOnlyList<Resolution> Resolutions);

/// <summary>An entry to append, or the reply to a command that needs none.</summary>
/// <param name="Ticket">The command's ticket; <see cref="NoTicket"/> for an entry of the state machine's own.</param>
/// <param name="Entry">The entry's command.</param>
/// <param name="Origin">The entry's origin.</param>
/// <param name="Reply">The reply, with any request id; null if there is an entry.</param>
internal readonly record struct Resolution(long Ticket, ReadOnlyMemory<byte> Entry, CommandOrigin? Origin, ClientReply? Reply)
{
    public const long NoTicket = 0;
}
