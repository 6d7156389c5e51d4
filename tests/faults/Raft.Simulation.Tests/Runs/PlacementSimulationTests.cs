using Raft.Simulation.Clusters;
using Raft.Simulation.Faults;
using Raft.Simulation.Placing;
using Xunit;

namespace Raft.Simulation.Tests.Runs;

public sealed class PlacementSimulationTests
{
    private static readonly Simulator Placed = new(new SimulationOptions
    {
        Nodes = 5,
        Faults = FaultOptions.All,
        Duration = TimeSpan.FromSeconds(20),
        Workload = PlacedGroups.Stores,
    });

    private static readonly Simulator Everything = new(Placed.Options with { Workload = Accounts.Everything });

    [Fact, Trait(Lane.Name, Lane.Soak)]
    public void Replicas_move_in_the_same_way_each_time()
    {
        var (run, again) = (Placed.Run(2), Placed.Run(2));

        Assert.Null(run.Violation);
        Assert.Equal(run.TraceHash, again.TraceHash);
        Assert.InRange(run.Checks["only a journal that is not needed is deleted"], 1, long.MaxValue);
        Assert.InRange(run.Checks["linearizability"], 1, long.MaxValue);
        Assert.InRange(run.Checks[RunObserver.Recovered], 1, long.MaxValue);
    }

    [Fact]
    [Trait(Lane.Name, Lane.Soak)]
    public void Everything_happens_in_the_same_way_each_time() =>
        Assert.Equal(Everything.Run(2).TraceHash, Everything.Run(2).TraceHash);

    [Fact]
    [Trait(Lane.Name, Lane.Soak)]
    public void Each_protocol_survives_a_crash_after_each_of_its_steps()
    {
        var report = Everything.Run(new SeedRange(1, 60));

        Assert.All(report.Failures, run => Assert.Fail($"seed {run.Seed}: {run.Violation}"));
        Assert.Empty(Enum.GetValues<ProtocolStep>().Select(StepCrashes.NameOf).Except(report.Checks.Keys));
    }
}
