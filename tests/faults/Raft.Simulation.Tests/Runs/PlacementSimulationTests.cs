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
        Workload = PlacementWorkload.Create,
    });

    [Fact]
    public void Replicas_move_in_the_same_way_each_time()
    {
        var (run, again) = (Placed.Run(2), Placed.Run(2));

        Assert.Null(run.Violation);
        Assert.Equal(run.TraceHash, again.TraceHash);
        Assert.InRange(run.Checks["only a journal that is not needed is deleted"], 1, long.MaxValue);
    }

    [Fact]
    [Trait(Lane.Name, Lane.Soak)]
    public void A_move_survives_a_crash_at_each_of_its_steps()
    {
        RunResult[] runs = [.. Enumerable.Range(1, 60).Select(seed => Placed.Run(seed))];

        Assert.All(runs, run => Assert.Null(run.Violation));
        Assert.All(
            Enum.GetValues<MoveStage>(), stage => Assert.Contains(runs, run => run.Checks[PlacedGroups.CrashAt(stage)] > 0));
    }
}
