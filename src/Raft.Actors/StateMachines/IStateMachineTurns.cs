namespace Raft.Actors.StateMachines;

/// <summary>Runs work on the turn of a state machine's actor, and tells it the time.</summary>
internal interface IStateMachineTurns
{
    /// <summary>A monotonic time.</summary>
    TimeSpan Now { get; }

    /// <summary>The date of the application's clock, or else of the scheduler, which is virtual in the simulation.</summary>
    DateTimeOffset UtcNow { get; }

    /// <summary>
    /// Runs an action on a later turn, in the order of the calls. The only member that any thread may call. Many calls cost one
    /// message.
    /// </summary>
    void Post(Action action);

    /// <summary>Runs an action on a turn after a delay, by the actor system's scheduler.</summary>
    /// <returns>Cancels it: an action that has not begun then never runs.</returns>
    IDisposable Schedule(TimeSpan delay, Action action);
}
