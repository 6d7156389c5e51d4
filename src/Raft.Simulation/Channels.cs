using Raft.ReplicatedActors.Hosting;
using Raft.Simulation.Publishing;

namespace Raft.Simulation;

/// <summary>The workload <c>topics</c> of <c>raft simulate</c> (<see cref="ChannelWorkload"/>).</summary>
internal static class Channels
{
    /// <summary>The simulation, without options.</summary>
    public static ActorSimulation Simulation { get; } = new ActorSimulation(
            new ReplicatedActorsOptions { HandlerTimeout = TimeSpan.FromSeconds(3) }
                .Add<Channel>().Add<Reporter>().Add<Viewer>().Retry<Viewer>(Viewer.Retries),
            program => new ChannelWorkload(program))
        .Calls(_ => throw new NotSupportedException("The workload chooses the calls."));
}
