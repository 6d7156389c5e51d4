using Raft.Actors.Configuration;
using Raft.Actors.Protocol;
using Raft.Simulation.Scenarios;
using Xunit;

namespace Raft.Simulation.Tests.Scenarios;

/// <summary>A scenario has the settings of production, and its nodes still campaign only when it says so.</summary>
public sealed class DefaultsTests
{
    public static TheoryData<string, Action<SimulatedCluster>> Obstacles => new()
    {
        { "n1 still leads, and so denies (pre-vote); n3 still hears a leader, and so denies (pre-vote)", c => c.Settle() },
        { "n1 is cut off from n2; n3 is cut off from n2", c => c.Isolate("n2") },
        { "n1 is down; n3 is down", c => c.Crash("n1 n3") },
        { "n1 does not answer", c => c.Hold<RequestPreVote>() },
        {
            "n1 is down; n3 denies, because the log of n2 is behind its own",
            c =>
            {
                c.Drop<AppendEntries>(to: "n2");
                c.Propose("n1", "a").ExpectDone();
                c.Crash("n1");
            }
        },
    };

    [Fact]
    public void A_leader_without_a_majority_steps_down_and_nobody_campaigns_unasked()
    {
        using var cluster = new SimulatedCluster().Start();
        cluster.Elect("n1");
        Assert.Equal(2, cluster.Sent<RequestPreVote>().Count);
        cluster.Isolate("n1");
        cluster.Run(TimeSpan.FromSeconds(30));
        cluster.ExpectNoLeader();
        Assert.Equal(2, cluster.Sent<RequestPreVote>().Count);
        cluster.Elect("n2");
    }

    [Theory]
    [MemberData(nameof(Obstacles))]
    public void An_election_that_fails_has_the_reason_of_each_voter(string reasons, Action<SimulatedCluster> hinder)
    {
        using var cluster = new SimulatedCluster().Start();
        cluster.Elect("n1");
        hinder(cluster);
        Assert.Contains(reasons, Assert.Throws<ScenarioException>(() => cluster.Elect("n2")).Message, StringComparison.Ordinal);
    }

    [Theory]
    [ClassData(typeof(ScheduleSeeds))]
    public void The_chosen_node_is_elected_although_the_timers_of_the_others_run(long seed)
    {
        using var cluster = new SimulatedCluster(5, seed, new() { HasElectionTimers = true }).Start();
        cluster.Elect("n1");
        cluster.Crash("n1");
        cluster.Elect("n4");
        cluster.Crash("n4");
        cluster.AwaitLeader(TimeSpan.FromSeconds(10));
    }

    [Theory]
    [InlineData("raft.max-apend-entries = 1", "Did you mean raft.max-append-entries?")]
    [InlineData("nodes.n1.raft.pre-vot = off", "nodes.n1.raft.pre-vot ")]
    [InlineData("nodes.n1.pre-vote = off", "Nothing reads nodes.n1.pre-vote")]
    [InlineData("nodes.n4.raft.pre-vote = off", "The nodes are n1 to n3")]
    [InlineData("pre-vote = off", "Nothing reads pre-vote")]
    public void A_setting_that_nothing_reads_is_refused(string settings, string why)
    {
        Action[] uses =
        [
            () => new SimulatedCluster(3, options: new() { Settings = settings }).Dispose(),
            () => new Simulator(new SimulationOptions { Nodes = 3, Faults = new(), Settings = settings }).Run(1),
        ];
        Assert.All(uses, use =>
            Assert.Contains(why, Assert.Throws<RaftConfigurationException>(use).Message, StringComparison.Ordinal));
    }
}
