namespace Raft.Actors.StateMachines;

/// <summary>
/// A state machine whose replicas can compare only a part of their states, because an earlier release let the rest differ.
/// </summary>
internal interface IPartlyCanonicalStateMachine : IStateMachine
{
    /// <summary>Captures what is equal on all replicas after the same commands; null if nothing is yet.</summary>
    IStateCapture? CaptureCanonical();
}
