using Raft.Actors.Configuration;
using Raft.Actors.Effects;
using Raft.Actors.StateMachines;

namespace Raft.Actors.Deciding;

/// <summary>
/// A state machine whose leader sees each command before the log does, and appends a decision in its place. All nodes apply the
/// decisions. Every member is called, and every callback must be made, on the turn of the state machine's actor, so nothing
/// needs a lock. An exception stops the node, as one of <see cref="IStateMachine.Apply"/> does.
/// </summary>
internal interface IDecidingStateMachine : IStateMachine
{
    /// <summary>
    /// Whether the node shall take a snapshot soon, and keep none of the entries so far. The node resets it on noticing it.
    /// </summary>
    bool WantsSnapshot { get; set; }

    /// <summary>The newest format of decisions that this release applies. Read on the node's thread; it never changes.</summary>
    int LatestFormat => 0;

    /// <summary>Whether another node should lead if one can. Read on the node's thread.</summary>
    bool AvoidsLeading => false;

    /// <summary>What a planned change of the leader lets end, during a term; null for nothing.</summary>
    IRunningHandlers? Running => null;

    /// <summary>Gives it the group's undelivered effects, to read them between entries too.</summary>
    void Attach(IOutbox outbox)
    {
    }

    /// <summary>This node leads, and has applied everything up to the first entry of its term.</summary>
    void BeginTerm(IDecidingLeader leader);

    /// <summary>The leader knows more about what the other members read, or they have confirmed its state.</summary>
    void OnReadersChanged();

    /// <summary>
    /// The node no longer decides: drop all uncommitted state. Later calls of this term's leader and commands have no effect.
    /// Decisions that were appended may still reach <see cref="IStateMachine.Apply"/>.
    /// </summary>
    void EndTerm();

    /// <summary>
    /// Returns whether an undecided command, of any group, waits for this one. Unlike the other members it is called on the
    /// node's thread, so it must look only at the bytes, which may be invalid.
    /// </summary>
    bool IsAwaited(ReadOnlyMemory<byte> command);

    /// <summary>
    /// Decides a command, at once or later. Called only between <see cref="BeginTerm"/> and <see cref="EndTerm"/>, and never for
    /// a repetition of a command that is applied or pending.
    /// </summary>
    void Decide(IPendingCommand command);

    /// <summary>
    /// A decision of this term was committed, but won't reach <see cref="IStateMachine.Apply"/>, for example because its session
    /// has expired: drop what builds on it.
    /// </summary>
    void OnNotApplied(ReadOnlyMemory<byte> decision);
}
