using Raft.ReplicatedActors.Hosting;
using Raft.Simulation.Travelling;

namespace Raft.Simulation;

/// <summary>The workload <c>workflows</c> of <c>raft simulate</c> (<see cref="TripWorkload"/>).</summary>
internal static class Trips
{
    /// <summary>The simulation, without options.</summary>
    public static ActorSimulation Simulation { get; } = new ActorSimulation(
            new ReplicatedActorsOptions { HandlerTimeout = TimeSpan.FromSeconds(3) }
                .AddWorkflow<Trip>().Add<Desk>().PlaceBy<Desk>(name => name[..^1]).Retry<Desk>(Trip.Retries),
            program => new TripWorkload(program))
        .Calls(_ => throw new NotSupportedException("The workload chooses the calls."));
}
