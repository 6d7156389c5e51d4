using Raft.Simulation.Faults;
using Raft.Simulation.Scenarios;
using Xunit;

namespace Raft.Simulation.Tests.Runs;

/// <summary>Clusters that are bootstrapped in the run, whose nodes discover each other gradually.</summary>
public sealed class BootstrapRunsTests
{
    [Theory, Trait(Lane.Name, Lane.CI)]
    [InlineData(3, 3)]
    [InlineData(5, 3)]
    [InlineData(1, 1)]
    [InlineData(3, 1)]
    public void Nodes_that_start_apart_late_and_again_found_one_cluster_that_serves(int nodes, int expect)
    {
        var options = new SimulationOptions
        {
            Nodes = nodes,
            BootstrapExpect = expect,
            Duration = TimeSpan.FromSeconds(20),
            Faults = FaultOptions.All,
        };

        // tests/faults/simulation-ranges.txt has many more.
        var report = new Simulator(options).Run(new SeedRange(1, 4));

        Assert.Empty(report.Failures);
    }

    [Fact]
    public void A_blank_node_whose_disk_keeps_it_from_announcing_itself_founds_no_second_cluster()
    {
        var options = new ScenarioOptions { HasElectionTimers = true, Settings = "raft { bootstrap-expect = 1, join = on }" };
        using var cluster = new SimulatedCluster(nodes: 2, seed: 1, options).Start("n1");
        cluster.Run(TimeSpan.FromSeconds(9));
        cluster.HoldDisk("n2");
        cluster.Start("n2");
        cluster.Run(TimeSpan.FromSeconds(4));

        cluster.ReleaseDisk("n2");
        cluster.Run(TimeSpan.FromSeconds(3));

        cluster.ExpectMembers("n1 n2", "n1 n2");
    }

    [Theory]
    [InlineData(4, 2)]
    [InlineData(3, 4)]
    [InlineData(3, -1)]
    public void Half_of_the_nodes_or_more_than_there_are_can_t_found_one_cluster(int nodes, int expect) =>
        Assert.Equal(
            $"{expect} of {nodes} nodes can't bootstrap a cluster. Use more than half of them, 1 for a cluster that grows, or 0 "
                + "for fixed members.",
            Assert.Throws<ArgumentException>(
                () => new Simulator(new SimulationOptions { Nodes = nodes, BootstrapExpect = expect })).Message);
}
