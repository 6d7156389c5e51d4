using Microsoft.Extensions.DependencyInjection;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Activations.Workflows;
using Raft.ReplicatedActors.Hosting;
using Raft.ReplicatedActors.Kinds;
using Raft.Simulation.Workloads;

namespace Raft.Simulation.Handlers;

/// <summary>The actors of a simulation, their clients, and what must hold. All runs share it.</summary>
/// <param name="Catalogs">The actors.</param>
/// <param name="Services">Adds the services of a process.</param>
/// <param name="Next">Returns the next message of a client.</param>
/// <param name="Always">Returns what is wrong with the states after a command; null for nothing.</param>
/// <param name="AtTheEnd">The same, for the end, when all messages between actors have arrived.</param>
internal sealed record ActorProgram(
    ActorCatalogs Catalogs,
    Action<IServiceCollection> Services,
    Func<Random, ActorCall> Next,
    Func<ActorStates, string?> Always,
    Func<ActorStates, string?> AtTheEnd)
{
    /// <summary>Changes how each process runs workflows.</summary>
    public Func<WorkflowSettings, WorkflowSettings> Workflows { get; init; } = static settings => settings;
}

/// <summary>The actors of a program for each number of groups, because a run may have another one than the options.</summary>
internal sealed class ActorCatalogs
{
    private readonly Dictionary<int, ActorCatalog> _byGroups;

    /// <exception cref="ActorDefinitionException">An actor or an option is wrong.</exception>
    public ActorCatalogs(ReplicatedActorsOptions options) =>
        (Options, _byGroups) = (options, new() { [options.Groups] = options.ToCatalog() });

    public ReplicatedActorsOptions Options { get; }

    /// <summary>Returns the actors of a process that has to learn the number. Thread-safe.</summary>
    public ActorCatalog Learning()
    {
        lock (_byGroups) return Options.ToCatalog(learnsGroups: true);
    }

    /// <summary>Thread-safe.</summary>
    public ActorCatalog For(int groups)
    {
        lock (_byGroups)
        {
            Options.Groups = groups;
            return _byGroups.GetValueOrDefault(groups) ?? (_byGroups[groups] = Options.ToCatalog());
        }
    }
}
