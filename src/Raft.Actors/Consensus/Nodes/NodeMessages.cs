using Raft.Actors.Protocol;

namespace Raft.Actors.Nodes;

/// <summary>Published on the ActorSystem's event stream whenever a local node's role, term or leader changes.</summary>
/// <param name="Group">The Raft group.</param>
/// <param name="Node">The node.</param>
/// <param name="Role">The node's current role.</param>
/// <param name="Term">The node's current term.</param>
/// <param name="Leader">The leader of that term, if known.</param>
internal sealed record RoleChanged(GroupId Group, NodeId Node, RaftRole Role, Term Term, NodeId? Leader);

/// <summary>
/// Published on the ActorSystem's event stream when a local node stops for good: its journal is damaged or belongs to another
/// node, or an invariant is violated. The node is not restarted, because that would not help.
/// </summary>
/// <param name="Group">The Raft group.</param>
/// <param name="Node">The node.</param>
/// <param name="Reason">What was found, and what the operator should do.</param>
internal sealed record NodeHalted(GroupId Group, NodeId Node, string Reason);

/// <summary>Asks the supervisor for each <see cref="RoleChanged"/> and <see cref="NodeHalted"/> of its node.</summary>
internal sealed record ListenToRole
{
    public static readonly ListenToRole Instance = new();
}

/// <summary>Tells the supervisor that the first write since the start has completed.</summary>
internal sealed record JournalAnswers
{
    public static readonly JournalAnswers Instance = new();
}

/// <summary>A heartbeat is due.</summary>
internal sealed record HeartbeatDue
{
    public static readonly HeartbeatDue Instance = new();
}
