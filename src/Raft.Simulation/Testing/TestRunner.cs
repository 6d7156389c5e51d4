using Raft.Simulation.Handlers;
using Raft.Simulation.Scenarios;
using Raft.Simulation.Workloads;

namespace Raft.Simulation.Testing;

/// <summary>Runs a test once, and adds to its failure what only the simulation knows.</summary>
internal static class TestRunner
{
    /// <inheritdoc cref="TestRun(ActorProgram, long?, int)"/>
    public static void Run(ActorProgram program, Func<ActorTest, Task> test, long? seed, int groups)
    {
        // With the context of a test framework, the test would continue in the thread pool.
        var context = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(null);
        using var run = new TestRun(program, seed, groups);
        try
        {
            run.Run(test);
        }
        catch (Exception e) when (seed is not null || run.Failures.Count > 0 || e is ViolationException)
        {
            var where = seed is null ? "" : $"With the failovers of seed {seed}: ";
            var handler = run.Failures is [var first, ..] ? $"{Environment.NewLine}A handler has failed before: {first}" : "";
            throw new ScenarioException($"{where}{(e as ViolationException)?.Violation.ToString() ?? e.Message}{handler}", e);
        }
        finally
        {
            SynchronizationContext.SetSynchronizationContext(context);
        }
    }
}
