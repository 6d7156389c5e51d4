namespace Raft.Actors.StateMachines;

/// <summary>
/// A state machine whose snapshots are canonical: after the same commands it writes the same bytes on every node, whether it was
/// restored in between or not. The replicas then compare their whole states every <c>raft.state-check-interval</c>, and not only
/// their results. All do so at the same command, so a large state should implement <see cref="ICapturingStateMachine"/>, too.
/// </summary>
public interface ICanonicalStateMachine : IStateMachine;
