using Raft.ReplicatedActors.Hosting;
using Raft.Simulation.Testing;

namespace Raft.Simulation;

/// <summary>Simulates parts of a service. For a state machine of your own, use <see cref="Simulator"/>.</summary>
public static class Simulate
{
    /// <summary>
    /// Simulates replicated actors on nodes that crash, lose messages and have failing disks. It checks that no acknowledged
    /// command is lost, that each is handled once, and that all nodes reach the same states.
    /// </summary>
    /// <example>
    /// <code>
    /// var failures = Simulate.Actors(actors =&gt; actors.Add&lt;Account&gt;())
    ///     .Calls(random =&gt; ActorCall.To&lt;Account&gt;($"a{random.Next(5)}", new Deposit(random.Next(-5, 10))))
    ///     .Always(states =&gt; states.Of&lt;Account, AccountState&gt;().Values.Any(s =&gt; s.Balance &lt; 0) ? "in debt" : null)
    ///     .Run(new SeedRange(1, 100));
    /// Assert.All(failures, Assert.Fail);
    /// </code>
    /// </example>
    /// <param name="configure">Adds the actors, as in <c>WithReplicatedActors</c>.</param>
    /// <exception cref="Raft.ReplicatedActors.ActorDefinitionException">An actor or an option is wrong.</exception>
    public static ActorSimulation Actors(Action<ReplicatedActorsOptions> configure)
    {
        var options = new ReplicatedActorsOptions();
        configure(options);
        return new ActorSimulation(options, program => new ProgramWorkload(program));
    }
}
