using Raft.Actors.Deciding;
using Raft.Actors.Log;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Actors.StateMachines.Proto;

namespace Raft.Simulation.Checks;

/// <summary>A node over all its incarnations, as checks observe it.</summary>
/// <param name="id">Its name.</param>
/// <param name="wholeLog">Returns its log with the entries that snapshots replaced; null if <see cref="Log"/> is set.</param>
internal sealed class NodeView(NodeId id, Func<RaftLog>? wholeLog = null)
{
    private RaftLog _log = new();

    /// <summary>Its name.</summary>
    public NodeId Id { get; } = id;

    /// <summary>The state of the node after this step.</summary>
    public NodeState State { get; internal set; } = NodeState.Initial;

    /// <summary>Its state machine; null before its first start.</summary>
    public ISizedStateMachine? Machine { get; set; }

    /// <summary>Whether its state machine decides commands before the log.</summary>
    public bool Decides => Machine is IDecidingStateMachine;

    /// <summary>The size that its state machine reported last.</summary>
    public long StateBytes { get; set; }

    /// <summary>
    /// The log in the memory of the node, with the entries that snapshots replaced; while the node is down, its last log.
    /// </summary>
    public RaftLog Log
    {
        get => wholeLog?.Invoke() ?? _log;
        internal set => _log = value;
    }

    /// <summary>The entries of that log that change the members.</summary>
    public MemberEntries Members { get; } = new();

    /// <summary>The contents of its disk.</summary>
    public DiskView Disk { get; } = new();

    /// <summary>The node before it lost its disk; null if it never did.</summary>
    public NodeView? Former { get; internal init; }

    /// <summary>Whether it has lost its disk, or the newest events on it, and has not been readmitted since.</summary>
    public bool HasLostData { get; internal set; }

    /// <summary>Whether an actor of a scenario plays it. Then it has no disk, and what it says is taken as durable.</summary>
    public bool IsPlayed { get; internal set; }

    /// <summary>Whether a fault may have left the journal without the state store that it names.</summary>
    public bool HasHarmedStore { get; internal set; }

    /// <summary>Whether the node has got its state back in its latest step.</summary>
    public bool IsJustRefilled { get; internal set; }

    /// <summary>Whether another node's loss of data could be one too many.</summary>
    public bool IsImpaired => HasLostData || HasHarmedStore;

    /// <summary>Whether the node says that it has no state.</summary>
    public bool HasLostState { get; internal set; }

    /// <summary>The stores into which snapshots of other nodes have begun to arrive, until its journal names them.</summary>
    public ISet<long> ArrivingStores { get; } = new HashSet<long>();

    /// <summary>Whether a fault has left its disk too little room for two stores.</summary>
    public bool IsShortOfRoom { get; internal set; }

    /// <summary>The commands that its state machine has found to add nothing to the state.</summary>
    public ISet<ReadOnlyMemory<byte>> Weightless { get; } = new HashSet<ReadOnlyMemory<byte>>();

    /// <summary>The newest entry that one of its state stores has had, which is then known to be committed.</summary>
    public LogIndex StoredIndex { get; internal set; }

    /// <summary>Returns the last whole commit of a state store on its disk; null if there is none.</summary>
    public Func<long, StoreCommit?> StoreOf { get; internal init; } = _ => null;

    /// <summary>Returns whether its process runs a job for the leader; null if the workload has none.</summary>
    public Func<bool>? IsJobRunning { get; internal set; }

    /// <summary>The rate of the node's clock relative to true time.</summary>
    public double ClockRate { get; internal set; } = 1;

    /// <summary>Whether it prefers to lead: a setting that may differ between nodes.</summary>
    public LeadershipPreference Preference { get; internal init; }

    /// <summary>
    /// Whether it may have avoided leading at some time, whatever its setting, because its disk was full.
    /// </summary>
    public bool MayAvoidLeading { get; internal set; }

    /// <summary>Whether it has avoided leading since its start, because its group had an earlier format.</summary>
    internal bool AwaitedFormat { get; set; }

    /// <summary>When its process last kept it from campaigning, because a recovery may have replaced its cluster.</summary>
    internal TimeSpan HeldBackAt { get; set; }

    /// <summary>Its shortest election timeout; null if it is that of <see cref="ClusterView.Settings"/>.</summary>
    public TimeSpan? ElectionTimeoutMin { get; internal init; }

    /// <summary>Whether its settings say <c>raft.lease-reads = all</c>.</summary>
    public bool HasReadLeases { get; internal init; }

    /// <summary>Returns the last entry that its reads heed, if it holds a read lease now by its own clock; else null.</summary>
    public Func<LogIndex?> LeaseCovers { get; internal set; } = () => null;

    /// <inheritdoc/>
    public override string ToString() => Id.Value;
}
