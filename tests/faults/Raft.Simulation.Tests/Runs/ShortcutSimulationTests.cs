using Raft.Simulation.Faults;
using Xunit;

namespace Raft.Simulation.Tests.Runs;

public sealed class ShortcutSimulationTests
{
    private static readonly SimulationOptions Options =
        new() { Nodes = 3, Duration = TimeSpan.FromSeconds(6), Faults = FaultOptions.All };

    [Fact]
    public void Direct_frames_keep_their_order_under_all_faults_and_a_run_repeats_itself() =>
        Holds(Options with { HasConnections = true }, "no frame overtakes a refused one");

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public void Processes_learn_the_number_of_groups_under_all_faults_and_a_run_repeats_itself(int groups) => Holds(
        Options with { Groups = groups, Workload = UnsetGroups.Simulation.ToOptions().Workload },
        "a service keeps its number of groups");

    private static void Holds(SimulationOptions options, string check)
    {
        var simulator = new Simulator(options);

        var run = simulator.Run(seed: 1);

        Assert.Null(run.Violation);
        Assert.True(run.Checks[check] > 0);
        Assert.Equal(run.TraceHash, simulator.Run(seed: 1).TraceHash);
    }
}
