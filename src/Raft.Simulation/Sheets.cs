using Raft.ReplicatedActors.Hosting;
using Raft.Simulation.Transacting;

namespace Raft.Simulation;

/// <summary>The workload <c>transactions</c> of <c>raft simulate</c> (<see cref="SheetWorkload"/>).</summary>
internal static class Sheets
{
    /// <summary>The simulation, without options.</summary>
    public static ActorSimulation Simulation { get; } = new ActorSimulation(
            new ReplicatedActorsOptions().Add<Sheet>().PlaceBy<Sheet>(_ => "book"), program => new SheetWorkload(program))
        .Calls(_ => throw new NotSupportedException("The workload chooses the calls."));
}
