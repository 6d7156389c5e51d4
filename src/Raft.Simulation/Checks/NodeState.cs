using Raft.Actors.Nodes;
using Raft.Actors.Protocol;

namespace Raft.Simulation.Checks;

/// <summary>
/// A node's state between two steps. An incarnation is the time between a start and a crash, stop or failure. Dozens of checks
/// read the states before and after each change, so a state is an object, which they share, and not a value to copy.
/// </summary>
/// <param name="Incarnation">The number of starts of the node actor so far.</param>
/// <param name="IsRunning">Whether it has recovered and is running.</param>
/// <param name="Role">Its role.</param>
/// <param name="Term">Its term.</param>
/// <param name="VotedFor">Its vote of that term.</param>
/// <param name="Leader">The leader of that term, if it knows one.</param>
/// <param name="CommitIndex">Its commit index.</param>
/// <param name="LastApplied">The last index that its state machine reported as applied.</param>
/// <param name="DurableIndex">The last index that it believes to be on its disk.</param>
/// <param name="LastIndex">The index of its last entry.</param>
/// <param name="LastTerm">The term of its last entry.</param>
/// <param name="SnapshotIndex">The last index in the snapshot that it believes to be on its disk.</param>
/// <param name="StartIndex">The last index whose entry it has dropped.</param>
/// <param name="PendingProposals">The number of proposals that it has accepted as leader and not yet appended.</param>
/// <param name="IsWriting">Whether its journal is writing.</param>
/// <param name="IsDeleting">Whether its journal is deleting.</param>
/// <param name="IsTransferring">Whether it is transferring its leadership.</param>
/// <param name="IsHibernating">Whether it hibernates.</param>
/// <param name="Members">The members that it uses.</param>
/// <param name="UndecidedCommands">The commands that its state machine has yet to decide.</param>
/// <param name="AwaitsCommit">Whether its next batch waits until the one before is committed.</param>
internal sealed record NodeState(
    int Incarnation = 0,
    bool IsRunning = false,
    RaftRole Role = default,
    Term Term = default,
    NodeId? VotedFor = null,
    NodeId? Leader = null,
    LogIndex CommitIndex = default,
    LogIndex LastApplied = default,
    LogIndex DurableIndex = default,
    LogIndex LastIndex = default,
    Term LastTerm = default,
    LogIndex SnapshotIndex = default,
    LogIndex StartIndex = default,
    int PendingProposals = 0,
    bool IsWriting = false,
    bool IsDeleting = false,
    bool IsTransferring = false,
    bool IsHibernating = false,
    ClusterConfiguration? Members = null,
    int UndecidedCommands = 0,
    bool AwaitsCommit = false)
{
    /// <summary>The state of a node that has never run.</summary>
    public static readonly NodeState Initial = new();

    /// <summary>Returns the state of a running node; <paramref name="before"/> itself if nothing has changed.</summary>
    public static NodeState Of(RaftNode node, int incarnation, NodeState before) => before.IsOf(node, incarnation)
        ? before
        : new NodeState(
            incarnation,
            IsRunning: true,
            node.Role,
            node.Term,
            node.VotedFor,
            node.Leader,
            node.CommitIndex,
            node.LastApplied,
            node.DurableIndex,
            node.Entries.LastIndex,
            node.Entries.LastTerm,
            node.SnapshotIndex,
            node.Entries.Start.Index,
            node.PendingProposals,
            node.IsWriting,
            node.IsDeleting,
            node.IsTransferring,
            node.IsHibernating,
            node.Members,
            node.UndecidedCommands,
            node.AwaitsCommit);

    /// <summary>
    /// Compares field by field, because most steps change nothing and need no object. A new field must be compared here, too:
    /// otherwise checks do not see it change.
    /// </summary>
    private bool IsOf(RaftNode node, int incarnation) =>
        Incarnation == incarnation
        && IsRunning
        && IsWriting == node.IsWriting
        && DurableIndex == node.DurableIndex
        && LastIndex == node.Entries.LastIndex
        && CommitIndex == node.CommitIndex
        && LastApplied == node.LastApplied
        && Role == node.Role
        && Term == node.Term
        && VotedFor == node.VotedFor
        && Leader == node.Leader
        && LastTerm == node.Entries.LastTerm
        && SnapshotIndex == node.SnapshotIndex
        && StartIndex == node.Entries.Start.Index
        && PendingProposals == node.PendingProposals
        && UndecidedCommands == node.UndecidedCommands
        && AwaitsCommit == node.AwaitsCommit
        && IsDeleting == node.IsDeleting
        && IsTransferring == node.IsTransferring
        && IsHibernating == node.IsHibernating
        && ReferenceEquals(Members, node.Members);
}
