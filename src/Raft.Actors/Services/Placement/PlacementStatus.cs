using Raft.Actors.Protocol;

namespace Raft.Actors.Placement;

/// <summary>Which process holds and leads which groups.</summary>
/// <param name="Planner">The leader of the system group; null if there is none. Then nothing moves, but all groups serve.</param>
/// <param name="Processes">The processes, ordered by name.</param>
/// <param name="Groups">The placed groups, in the order of their creation.</param>
/// <param name="Moves">The moves that are under way.</param>
public sealed record PlacementStatus(
    NodeId? Planner,
    IReadOnlyList<ProcessStatus> Processes,
    IReadOnlyList<PlacedGroupStatus> Groups,
    IReadOnlyList<PlacementMove> Moves);

/// <summary>A process of a service with placement.</summary>
/// <param name="Node">The name of its nodes.</param>
/// <param name="State">Whether it runs and stays.</param>
/// <param name="Zone">Its zone; empty for none.</param>
/// <param name="Machine">Its machine.</param>
public sealed record ProcessStatus(NodeId Node, ProcessState State, string Zone, string Machine)
{
    /// <summary>Whether it votes in the system group.</summary>
    public bool IsSystemVoter { get; init; }

    /// <summary>The number of groups in which it votes, without the system group.</summary>
    public int Replicas { get; init; }

    /// <summary>The number of those that it leads.</summary>
    public int Leaderships { get; init; }

    /// <summary>The size of their states.</summary>
    public long StateBytes { get; init; }

    /// <summary>The entries per second that its replicas commit.</summary>
    public double WritesPerSecond { get; init; }

    /// <summary>The memory that it uses; 0 if it does not answer.</summary>
    public long MemoryBytes { get; init; }

    /// <summary>The number of processors that it keeps busy, such as 0.25.</summary>
    public double BusyProcessors { get; init; }

    /// <summary>Why it gets no more replicas, as a clause; null if it has room.</summary>
    public string? WhyFull { get; init; }
}

/// <summary>Whether a process runs and stays.</summary>
public enum ProcessState
{
    /// <summary>It answers, and holds its share.</summary>
    Up = 0,

    /// <summary>It does not answer, and keeps its replicas until <c>raft.rebuild-after</c> has passed.</summary>
    Silent = 1,

    /// <summary>It has been silent for longer, so its replicas are rebuilt elsewhere.</summary>
    Dead = 2,

    /// <summary>Its replicas move to other processes, because it is drained or was told to stop.</summary>
    Draining = 3,

    /// <summary>It has no replicas and no vote any more, so it can be stopped.</summary>
    Drained = 4,
}

/// <summary>A placed group.</summary>
/// <param name="Name">The group's name.</param>
/// <param name="Leader">The leader; null if no process reports one.</param>
/// <param name="Voters">The processes with a replica, ordered by name; empty until the planner has found them.</param>
/// <param name="Replicas">How many it should have.</param>
public sealed record PlacedGroupStatus(string Name, NodeId? Leader, IReadOnlyList<NodeId> Voters, int Replicas)
{
    /// <summary>The size of the leader's state.</summary>
    public long StateBytes { get; init; }

    /// <summary>The entries per second that it commits.</summary>
    public double WritesPerSecond { get; init; }

    /// <summary>A sentence for each replica that does not serve; empty if all do.</summary>
    public IReadOnlyList<string> Problems { get; init; } = [];
}

/// <summary>One change of a group's voters.</summary>
/// <param name="Group">The group's name.</param>
/// <param name="From">The process that loses its replica; null if the group gains one.</param>
/// <param name="To">The process that gets a replica; null if the group loses one.</param>
/// <param name="Reason">Why, as a clause.</param>
public sealed record PlacementMove(string Group, NodeId? From, NodeId? To, string Reason)
{
    /// <summary>How much of the group the receiver has, in percent; null before it has begun, and when it has its vote.</summary>
    public int? CaughtUpPercent { get; init; }
}
