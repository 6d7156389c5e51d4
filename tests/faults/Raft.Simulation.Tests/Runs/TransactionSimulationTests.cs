using Raft.Simulation.Faults;
using Raft.Simulation.Transacting;
using Xunit;

namespace Raft.Simulation.Tests.Runs;

/// <summary>Concurrent transactions among a few actors.</summary>
public sealed class TransactionSimulationTests
{
    [Fact, Trait(Lane.Name, Lane.CI)]
    public void Deadlocks_occur_and_are_broken_in_the_same_way_each_time()
    {
        var simulator = new Simulator(
            Sheets.Simulation.ToOptions() with { Nodes = 3, Faults = FaultOptions.None, Duration = TimeSpan.FromSeconds(4) });

        var (run, again) = (simulator.Run(1), simulator.Run(1));

        Assert.Null(run.Violation);
        Assert.True(run.Checks[SheetCallers.Deadlocks] > 0);
        Assert.Equal(run.TraceHash, again.TraceHash);
    }
}
