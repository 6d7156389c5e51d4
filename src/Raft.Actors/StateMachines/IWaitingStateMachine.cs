namespace Raft.Actors.StateMachines;

/// <summary>A state machine whose queries can wait for later commands. It knows when its actor starts and stops.</summary>
internal interface IWaitingStateMachine : IStateMachine
{
    /// <summary>
    /// Called once, before anything else. A state machine that only replays a log or reads a backup is never attached, and
    /// decides nothing.
    /// </summary>
    void Attach(IStateMachineTurns turns);

    /// <summary>The actor stops. What is posted from now on never runs.</summary>
    void Detach();

    /// <summary>
    /// Returns whether <see cref="TryBeginQuery"/> gets a query, whose bytes may be invalid. The others are answered at once,
    /// however many wait. It must be cheap.
    /// </summary>
    bool MayWait(ReadOnlySpan<byte> query) => true;

    /// <summary>Begins to answer a query, on any node.</summary>
    /// <returns>False if <see cref="IStateMachine.Query"/> shall answer it at once.</returns>
    bool TryBeginQuery(ReadOnlyMemory<byte> query, IPendingQuery pending);
}
