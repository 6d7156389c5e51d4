using System.Collections.Concurrent;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Activations.Workflows;

namespace Raft.Simulation.Testing;

/// <summary>The fakes of steps, for all runs of one test. Thread-safe.</summary>
/// <param name="fakes">Each gets the workflow's id and the step's key.</param>
internal sealed class StepFakes(IReadOnlyDictionary<(Type Workflow, string Step), Func<string, string, object?>> fakes)
{
    private const int MaxNames = 20;

    private readonly ConcurrentDictionary<(Type Workflow, string Step), bool> _begun = new();

    /// <summary>A sentence for each fake that no step has used. With a misspelt name, the real one would run.</summary>
    public IEnumerable<string> Unused =>
        from fake in fakes.Keys
        where !_begun.ContainsKey(fake)
        let others = _begun.Keys.Where(one => one.Workflow == fake.Workflow).Select(one => $"'{one.Step}'")
            .Order(StringComparer.Ordinal).Take(MaxNames).DefaultIfEmpty("none")
        select $"No step of {fake.Workflow.Name} has used the fake '{fake.Step}'; the steps that ran: "
            + $"{string.Join(", ", others)}.";

    /// <summary>An attempt begins.</summary>
    /// <returns>Null if its step has no fake.</returns>
    public StepFake? Find(Type workflow, string step)
    {
        if (fakes.Count == 0) return null;
        _begun[(workflow, step)] = true;
        return !fakes.TryGetValue((workflow, step), out var fake) ? null : (id, key, _) => fake(id, key) switch
        {
            Task or ValueTask => throw new ActorDefinitionException("Its fake returns a task: return the result, or null."),
            var result => Task.FromResult(result),
        };
    }
}
