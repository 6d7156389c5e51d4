using Raft.Actors.Protocol;

namespace Raft.Actors.StateMachines;

/// <summary>
/// A state machine whose replicas can compare their states only at times, because an earlier release let them differ.
/// </summary>
internal interface IPartlyCanonicalStateMachine : IStateMachine
{
    /// <summary>The newest entry after which the replicas compare their states at once, whatever the settings say.</summary>
    LogIndex ComparesAt { get; }

    /// <summary>Captures the state; null if it is not to be compared now.</summary>
    IStateCapture? CaptureCanonical();
}
