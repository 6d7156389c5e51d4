using Raft.Actors.Protocol;

namespace Raft.Actors.Reads;

/// <summary>
/// Asks this process's node for its leadership, for work that only the leader may do. The answer is a
/// <see cref="LeadershipLease"/>.
/// </summary>
internal sealed record LeaseLeadership
{
    public static readonly LeaseLeadership Instance = new();
}

/// <summary>
/// The node leads, and no other node will before the lease has ended (dissertation §6.4.1), as long as clocks drift no more than
/// <c>raft.max-clock-drift</c>.
/// </summary>
/// <param name="Term">The node's term.</param>
/// <param name="Until">The end of the lease on the scheduler's monotonic clock.</param>
internal sealed record LeadershipLease(Term Term, TimeSpan Until)
{
    /// <summary>The node does not lead, or is not sure that it does.</summary>
    public static readonly LeadershipLease None = new(Term.Zero, TimeSpan.Zero);

    /// <summary>Whether the node's state machine has yet to apply commands of earlier terms.</summary>
    public bool IsBehind { get; init; }
}
