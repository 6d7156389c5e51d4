using Raft.ReplicatedActors.Hosting;
using Raft.Simulation.Backups;
using Raft.Simulation.Counting;

namespace Raft.Simulation;

/// <summary>The workload <c>group-count</c> of <c>raft simulate</c> (<see cref="GroupCountWorkload"/>).</summary>
internal static class UnsetGroups
{
    /// <summary>The simulation, without options.</summary>
    public static ActorSimulation Simulation { get; } =
        new ActorSimulation(new ReplicatedActorsOptions().Add<Payee>(), program => new GroupCountWorkload(program))
            .Calls(_ => throw new NotSupportedException("The workload chooses the calls."));
}
