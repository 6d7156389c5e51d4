using Raft.Simulation.Shelving;

namespace Raft.Simulation;

/// <summary>
/// The workload <c>states</c> of <c>raft simulate</c>: actors with indexes, stored collections and a projection, while groups
/// split and builds alternate. <see cref="ShelfWorkload"/> has the clients and the checks.
/// </summary>
internal static class Shelves
{
    /// <summary>The simulation, without options.</summary>
    public static ActorSimulation Simulation { get; } =
        new ActorSimulation(ShelfBuild.Rows.NewOptions(), program => new ShelfWorkload(program))
            .Calls(_ => throw new NotSupportedException("The workload chooses the calls."));
}
