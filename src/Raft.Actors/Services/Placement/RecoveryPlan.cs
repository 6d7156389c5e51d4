using Raft.Actors.Planning;
using Raft.Actors.Protocol;

namespace Raft.Actors.Placement;

/// <summary>How the groups continue that have lost their majority; see <see cref="RaftPlacement.PlanRecoveryAsync"/>.</summary>
public sealed class RecoveryPlan
{
    internal RecoveryPlan(NodeId[] lost, IEnumerable<RecoveryChoice> choices, IReadOnlyList<string> withoutReplica) =>
        (Lost, Groups, WithoutReplica) = (lost, [.. choices.Select(choice => new PlannedRecovery(choice))], withoutReplica);

    /// <summary>The processes that are gone for good.</summary>
    public IReadOnlyList<NodeId> Lost { get; }

    /// <summary>The groups that are recovered, the system group first. Empty if none needs it.</summary>
    public IReadOnlyList<PlannedRecovery> Groups { get; }

    /// <summary>The groups that have no replica left. They stay down, and only a backup has their data.</summary>
    public IReadOnlyList<string> WithoutReplica { get; }

    /// <inheritdoc cref="Configuration.ClusterRecovery.IndexFloor"/>
    public long IndexFloor { get; set; }

    /// <inheritdoc cref="Configuration.ClusterRecovery.TermFloor"/>
    public long TermFloor { get; set; }
}

/// <summary>The recovery of one group. It loses all entries after <see cref="LastIndex"/>, even acknowledged ones.</summary>
public sealed class PlannedRecovery
{
    internal PlannedRecovery(RecoveryChoice choice) => Choice = choice;

    /// <summary>The group's name.</summary>
    public string Group => Choice.Name;

    /// <summary>The process whose replica has the newest log. It becomes the only voter.</summary>
    public NodeId Survivor => Choice.Survivor.NodeId;

    /// <summary>The last entry of that log.</summary>
    public LogIndex LastIndex => Choice.Last.Index;

    /// <summary>The term of that entry.</summary>
    public Term LastTerm => Choice.Last.Term;

    /// <summary>The last entry that the survivor knows to be committed. The recovery commits the rest of its log, too.</summary>
    public LogIndex CommitIndex => Choice.Survivor.CommitIndex;

    /// <summary>
    /// A remaining process whose log goes further, but which has lost its state and can get none that this log continues; null if
    /// there is none. Its entries after <see cref="LastIndex"/> are given up.
    /// </summary>
    public NodeId? NewerLogAt => Choice.Newer?.NodeId;

    internal RecoveryChoice Choice { get; }
}
