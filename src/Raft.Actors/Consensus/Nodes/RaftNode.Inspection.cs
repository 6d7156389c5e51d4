using Raft.Actors.Log;
using Raft.Actors.Protocol;
using Raft.Actors.Signing;

namespace Raft.Actors.Nodes;

/// <summary>The node's state for the simulation, which reads it between two messages on the same thread.</summary>
internal sealed partial class RaftNode
{
    /// <summary>Whether the node belongs to a cluster.</summary>
    public bool TakesPart => _members.IsFormed;

    public LogIndex LastApplied => _machine.LastApplied;

    public LogIndex DurableIndex => _journal.DurableIndex;

    public LogIndex SnapshotIndex => _handlers.Snapshots.Index;

    public bool HasLostState => _machine.IsLost;

    /// <summary>The store into which a snapshot arrives; 0 for none.</summary>
    public long ArrivingStore => _machine.Store.Arriving;

    public long StateBytes => _machine.Quota.StateBytes;

    public RaftLog Entries => _log;

    public ClusterConfiguration Members => _members.Current;

    /// <summary>Proposals that are not in the log yet.</summary>
    public int PendingProposals => _state.Current.PendingProposals();

    /// <summary>Whether they wait until the batch before them is committed.</summary>
    public bool AwaitsCommit => _state.Current.AwaitsCommit();

    /// <summary>Commands that the state machine has yet to decide.</summary>
    public int UndecidedCommands => _state.Current.UndecidedCommands();

    /// <summary>Whether a write to the journal is under way.</summary>
    public bool IsWriting => _journal.IsWriting;

    /// <summary>Whether the journal is deleting events that a snapshot replaces.</summary>
    public bool IsDeleting => _journal.IsDeleting;

    /// <summary>Whether a snapshot is due and has not begun yet.</summary>
    public bool IsTakingSnapshot => _handlers.Snapshots.IsTaking;

    /// <summary>Whether a leadership transfer is under way.</summary>
    public bool IsTransferring => _handlers.Transfer.IsUnderWay;

    public (TimeSpan Until, LogIndex Covers)? ReadLease => _state.Current.ReadLease();

    public bool IsHibernating => _handlers.Inspector.IsHibernating;

    /// <summary>The tampering that this node has found.</summary>
    public IReadOnlyList<Tampering> Findings => _handlers.Inspector.Findings;
}
