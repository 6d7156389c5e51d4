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

    [Fact, Trait(Lane.Name, Lane.Soak)]
    public void A_singleton_runs_once_and_a_clean_stop_frees_its_lease_under_all_faults()
    {
        var simulator = new Simulator(new SimulationOptions
        {
            Workload = LeaseWorkload.WithSingletons,
            Nodes = 3,
            Duration = TimeSpan.FromSeconds(8),
            Faults = FaultOptions.All,
        });

        var run = simulator.Run(seed: 1);

        Assert.Null(run.Violation);
        Assert.All(
            ["a singleton runs once", "a clean stop frees its leases"], check => Assert.True(run.Checks[check] > 0, check));
        Assert.Equal(run.TraceHash, simulator.Run(seed: 1).TraceHash);
    }
}
