using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Inspection;

namespace Raft.Simulation.Testing;

/// <summary>What a test of <see cref="ActorSimulation.Test"/> works with. Await only its tasks and the calls of actors.</summary>
public sealed class ActorTest
{
    private readonly TestRun _run;

    internal ActorTest(TestRun run) => _run = run;

    /// <summary>Calls the actors, as in a service.</summary>
    public IActorClient Actors => _run.Client;

    /// <summary>The virtual date. It begins on 1 January 2026, and each call takes a few milliseconds.</summary>
    public DateTimeOffset UtcNow => _run.UtcNow;

    /// <summary>
    /// The exceptions of the handlers so far, without refusals, and an <see cref="ActorFailedException"/> with the reason for
    /// each pause of a workflow. A caller sees only that its call has failed.
    /// </summary>
    public IReadOnlyList<Exception> Failures => _run.Failures;

    /// <summary>Lists, resends and discards the messages and reminders that have failed or were refused.</summary>
    public FailedMessages Messages => _run.Messages;

    /// <summary>Lists workflows, shows their steps, and resumes, cancels or terminates them as an operator does.</summary>
    public WorkflowInspector Workflows => _run.Workflows;

    /// <summary>
    /// Lets virtual time pass, so that reminders and timers fire, and then waits like <see cref="SettleAsync"/>.
    /// </summary>
    /// <param name="time">The time, up to ten years. Under faults, a simulated hour takes about a second.</param>
    /// <exception cref="ArgumentOutOfRangeException">It is negative or too long.</exception>
    public Task AdvanceAsync(TimeSpan time)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(time, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(time, TimeSpan.FromDays(3653));
        return _run.AdvanceAsync(time);
    }

    /// <summary>
    /// Makes a call, and kills both its caller and the leader as soon as a handler has begun to await a command. Returns when the
    /// group has finished that handler by itself. Other calls that are under way end with an unknown outcome.
    /// </summary>
    /// <param name="call">Makes the call.</param>
    /// <exception cref="Scenarios.ScenarioException">No handler has awaited a command.</exception>
    public Task LoseCallerAsync(Func<Task> call)
    {
        ArgumentNullException.ThrowIfNull(call);
        return _run.LoseCallerAsync(call);
    }

    /// <summary>
    /// Waits until all messages between actors, events for subscribers and effects have been delivered, and until each
    /// workflow has ended, has paused, or waits for a signal or for virtual time.
    /// </summary>
    public Task SettleAsync() => _run.AdvanceAsync(TimeSpan.Zero);
}
