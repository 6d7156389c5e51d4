namespace Raft.Actors.Configuration;

// The settings that spread the replicas of groups over the processes.
public sealed partial class RaftSettings
{
    /// <summary>
    /// Whether the group has <see cref="Replicas"/> voters on processes that a planner chooses, instead of a node in each
    /// process. The same on all nodes, and it can't be turned off again.
    /// </summary>
    [Flag("raft.placement")]
    public bool IsPlacementOn { get; private init; }

    /// <summary>With placement: the number of voters of the group, 1 to 9.</summary>
    [Count("raft.replicas")]
    public int Replicas { get; private init; }

    /// <summary>With placement: the zone of this process. The replicas of a group avoid sharing one.</summary>
    [Label("raft.zone")]
    public string Zone { get; private init; } = "";

    /// <summary>
    /// With placement: the machine of this process, if that is not its host name. The replicas of a group avoid sharing one.
    /// </summary>
    [Label("raft.machine")]
    public string Machine { get; private init; } = "";

    /// <summary>With placement: the time after which the replicas of a silent process are rebuilt elsewhere.</summary>
    [Duration("raft.rebuild-after")]
    public TimeSpan RebuildAfter { get; private init; }

    /// <summary>
    /// With placement: how long a process that stops waits until its replicas are elsewhere; with zero it keeps them.
    /// </summary>
    [Duration("raft.drain-on-stop", CanBeOff = true)]
    public TimeSpan DrainOnStop { get; private init; }

    /// <summary>With placement: the maximum number of replicas that move at the same time; at least 1.</summary>
    [Count("raft.max-moves")]
    public int MaxMoves { get; private init; }

    /// <summary>With placement: how often the planner asks all processes for their replicas.</summary>
    [Duration("raft.placement-interval")]
    public TimeSpan PlacementInterval { get; private init; }

    /// <summary>
    /// With placement: the fraction of its memory and of its disk that a process must have free to get more replicas.
    /// </summary>
    [Fraction("raft.min-free-space", 1)]
    public double MinFreeSpace { get; private init; }

    private void CheckPlacement()
    {
        Require(Replicas <= MaxMembers, $"raft.replicas is {Replicas}; at most {MaxMembers} are allowed.");
        Require(DrainOnStop <= TimeSpan.FromHours(1), $"raft.drain-on-stop is {Show(DrainOnStop)}; at most an hour is allowed.");
        Require(
            !IsPlacementOn || (IsPreVoteOn && IsCheckQuorumOn),
            "raft.placement is on, and needs raft.pre-vote and raft.check-quorum to be on too.");
        Require(
            !IsPlacementOn || RebuildAfter >= 2 * ElectionTimeoutMax,
            $"raft.rebuild-after ({Show(RebuildAfter)}) must be at least twice raft.election-timeout-max "
            + $"({Show(ElectionTimeoutMax)}), or healthy replicas are rebuilt. Write it with a unit, such as 5m.");
    }
}
