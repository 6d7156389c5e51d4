using Raft.Simulation.Scenarios;
using Xunit;

namespace Raft.Simulation.Tests.Scenarios;

/// <summary>A node that has been alone is restarted with three members. All checks of a run are active.</summary>
public sealed class FirstGrowthTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, 20)];

    [Fact]
    public void It_serves_only_once_all_others_have_started_empty()
    {
        using var cluster = Restarted(seed: 1);
        cluster.Start("n2");
        cluster.Run(Patience);
        cluster.ExpectNoLeader();

        cluster.Start("n3");

        ExpectGrown(cluster);
    }

    [Fact]
    public void The_empty_nodes_form_no_cluster_while_it_is_down()
    {
        using var cluster = Restarted(seed: 1);
        cluster.Crash("n1");
        cluster.Start("n2 n3");
        cluster.Run(Patience);
        cluster.ExpectNoLeader();

        cluster.Start("n1");

        ExpectGrown(cluster);
    }

    [Theory, Trait(Lane.Name, Lane.CI)]
    [MemberData(nameof(Seeds))]
    public void It_grows_with_its_data_through_crashes_and_partitions_at_any_step(int seed)
    {
        var random = new Random(seed);
        using var cluster = Restarted(seed);
        cluster.Start("n2 n3");

        for (var step = 0; step < 12; step++)
        {
            var node = $"n{random.Next(1, 4)}";
            if (random.Next(3) == 0) cluster.Isolate(node);
            else if (random.Next(2) == 0) cluster.Restart(node);
            cluster.Run(TimeSpan.FromMilliseconds(random.Next(700)));
            cluster.Heal();
        }

        ExpectGrown(cluster);
    }

    private static SimulatedCluster Restarted(int seed)
    {
        var cluster = new SimulatedCluster(nodes: 1, seed, new() { Outsiders = 2, HasElectionTimers = true }).Start("n1");
        cluster.Propose(cluster.AwaitLeader(Patience), "kept").ExpectDone();
        cluster.RestartWithAllAsMembers("n1");
        return cluster;
    }

    private static void ExpectGrown(SimulatedCluster cluster)
    {
        cluster.Run(Patience);
        cluster.ExpectMembers("n1 n2 n3", voters: "n1 n2 n3");
        cluster.Crash("n1");
        cluster.Propose(cluster.AwaitLeader(Patience, among: "n2 n3"), "later").ExpectDone();
        cluster.Run(TimeSpan.FromSeconds(1));
        cluster.ExpectApplied("n2 n3", "kept later");
    }
}
