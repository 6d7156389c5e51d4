using Microsoft.Extensions.DependencyInjection;
using Raft.ReplicatedActors.Hosting;
using Raft.Simulation.Faults;
using Raft.Simulation.Handlers;
using Raft.Simulation.Workloads;

namespace Raft.Simulation;

/// <summary>A simulation of replicated actors: see <see cref="Simulate.Actors"/>.</summary>
public sealed class ActorSimulation
{
    private readonly ActorCatalogs _catalogs;
    private readonly Func<ActorProgram, ActorWorkload> _workload;
    private Func<Random, ActorCall>? _next;
    private Func<ActorStates, string?> _always = _ => null;
    private Func<ActorStates, string?> _atTheEnd = _ => null;
    private Action<IServiceCollection> _services = _ => { };
    private SimulationOptions _options;

    internal ActorSimulation(ReplicatedActorsOptions actors, Func<ActorProgram, ActorWorkload> workload)
    {
        (_catalogs, _workload) = (new ActorCatalogs(actors), workload);
        _options = new SimulationOptions
        {
            Faults = FaultOptions.All,
            Duration = TimeSpan.FromSeconds(20),
            Groups = Math.Min(actors.Groups, SimulationOptions.MaxGroups),
        };
    }

    /// <summary>Sets the messages that clients send.</summary>
    /// <param name="next">Returns the next one. The random numbers are the only source of randomness.</param>
    public ActorSimulation Calls(Func<Random, ActorCall> next)
    {
        _next = next;
        return this;
    }

    /// <summary>
    /// Adds services for the constructors of actors, usually fakes. Each simulated process has its own, and starts with a
    /// <see cref="TimeProvider"/> in virtual time, an <see cref="ReplicatedActors.IActorClient"/> and silent loggers.
    /// </summary>
    /// <param name="add">Adds them. It is called for each start of a process, from several threads.</param>
    public ActorSimulation Services(Action<IServiceCollection> add)
    {
        _services += add;
        return this;
    }

    /// <summary>Sets what must hold after each command, on each node, for the actors in the group of the command.</summary>
    /// <param name="problem">Returns what is wrong, as a clause; null if nothing is.</param>
    public ActorSimulation Always(Func<ActorStates, string?> problem)
    {
        _always = problem;
        return this;
    }

    /// <summary>Sets what must hold for all actors at the end, when all messages without a delay have arrived.</summary>
    /// <param name="problem">Returns what is wrong, as a clause; null if nothing is.</param>
    public ActorSimulation AtTheEnd(Func<ActorStates, string?> problem)
    {
        _atTheEnd = problem;
        return this;
    }

    /// <summary>
    /// Changes the options, such as the number of nodes and the faults. Without it: five nodes, 20 s, all faults, and as many
    /// groups as the actors have, up to <see cref="SimulationOptions.MaxGroups"/>.
    /// </summary>
    /// <param name="change">Returns the changed options. Their workload has no effect.</param>
    public ActorSimulation With(Func<SimulationOptions, SimulationOptions> change)
    {
        _options = change(_options);
        return this;
    }

    /// <summary>Runs the seeds, on all cores.</summary>
    /// <param name="seeds">The seeds.</param>
    /// <returns>A sentence for each seed that failed; none if all is well.</returns>
    /// <exception cref="InvalidOperationException"><see cref="Calls"/> was not called.</exception>
    public IReadOnlyList<string> Run(SeedRange seeds) =>
        [.. new Simulator(ToOptions()).Run(seeds).Failures.Select(run => $"Seed {run.Seed}: {run.Violation}")];

    /// <summary>The options for a <see cref="Simulator"/>, which gives more than a sentence for each failure.</summary>
    /// <exception cref="InvalidOperationException"><see cref="Calls"/> was not called.</exception>
    public SimulationOptions ToOptions()
    {
        var next = _next ?? throw new InvalidOperationException("Specify what the clients send: Calls(…).");
        var program = new ActorProgram(_catalogs, _services, next, _always, _atTheEnd);
        return _options with { Workload = () => _workload(program) };
    }
}
