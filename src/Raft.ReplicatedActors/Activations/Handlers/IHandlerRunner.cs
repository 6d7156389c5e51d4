using Raft.Actors.StateMachines;

namespace Raft.ReplicatedActors.Activations.Handlers;

/// <summary>
/// Runs the user's code away from the state machine's turn. Thread-safe: the end of one job may start the next one. Neither
/// method runs anything before it returns.
/// </summary>
internal interface IHandlerRunner
{
    /// <summary>
    /// Calls <see cref="HandlerJob.Run"/> or <see cref="HandlerJob.Fail"/> soon, once. The job posts its end to the turn itself,
    /// and the turn watches its time limit. A handler that never returns must not keep others from running.
    /// </summary>
    void Run(HandlerJob job);

    /// <summary>Runs something that may continue in the user's code: a reply, a cancellation, a disposal.</summary>
    /// <param name="action">The work, which must not throw.</param>
    void Resume(Action action);

    /// <summary>Begins the user's code for a step of a workflow, which may await anything.</summary>
    /// <param name="name">Names it in errors.</param>
    /// <param name="onFailure">Gets the exception of an <c>async void</c> method that it has called.</param>
    /// <param name="work">The work, which must not throw.</param>
    void Start(string name, Action<Exception> onFailure, Func<Task> work) => Resume(() => _ = work());

    /// <summary>Says why no handler of an actor may start now, as a sentence for its caller; null if one may.</summary>
    /// <param name="key">The actor's key.</param>
    string? RefusalFor(string key) => null;

    /// <summary>The calling handler pauses around a call. A simulation must know what it waits for.</summary>
    /// <returns>Ends the pause.</returns>
    Action BeginPause() => static () => { };

    /// <summary>
    /// Blocks the user's code until a function has run on the turn. A runner with only one thread just calls it.
    /// </summary>
    /// <returns>Null if the wait is over first.</returns>
    T? WaitFor<T>(IStateMachineTurns turns, Func<T?> read, Func<bool> isOver)
        where T : class => read();
}
