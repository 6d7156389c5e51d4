using Raft.Simulation.Faults;
using Raft.Simulation.Leasing;
using Xunit;

namespace Raft.Simulation.Tests.Runs;

public sealed class LeaseSimulationTests
{
    [Fact]
    public void Leases_locks_and_transactions_keep_their_promises_under_all_faults()
    {
        var simulator = new Simulator(new SimulationOptions
        {
            Workload = LeaseWorkload.Create,
            Nodes = 3,
            Duration = TimeSpan.FromSeconds(8),
            Faults = FaultOptions.All,
        });

        var run = simulator.Run(seed: 1);

        Assert.Null(run.Violation);
        Assert.All(
            [
                "leases never end early", "silent leases end", "keys live for their time", "a lock has one holder",
                "fencing tokens rise", "linearizability",
            ],
            check => Assert.True(run.Checks[check] > 0, check));
        Assert.Equal(run.TraceHash, simulator.Run(seed: 1).TraceHash);
    }
}
