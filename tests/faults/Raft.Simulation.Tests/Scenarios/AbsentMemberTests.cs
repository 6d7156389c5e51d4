using Raft.Actors.Protocol;
using Raft.Simulation.Scenarios;
using Xunit;

namespace Raft.Simulation.Tests.Scenarios;

/// <summary>Groups that hibernate while a member is down or cut off (docs/design/groups.md).</summary>
public sealed class AbsentMemberTests
{
    /// <summary>Less than an election timeout, after which a member would call for a leader by itself.</summary>
    private static readonly TimeSpan Moment = TimeSpan.FromMilliseconds(400);

    private static readonly TimeSpan Idle = TimeSpan.FromSeconds(5);

    [Theory]
    [ClassData(typeof(ScheduleSeeds))]
    public void A_group_hibernates_while_a_member_is_down_and_wakes_for_requests(long seed)
    {
        using var cluster = Without("n3", seed);

        ExpectHibernation(cluster, "n1 n2");
        cluster.Propose("n1", "c").ExpectDone();
        cluster.Run(Idle);

        ExpectHibernation(cluster, "n1 n2");
        cluster.ExpectApplied("n1 n2", "a b c");
        cluster.ExpectLeader("n1");
    }

    [Fact]
    public void The_group_hibernates_under_the_successor_of_a_leader_that_is_down()
    {
        using var cluster = Led(seed: 1);

        cluster.Crash("n1");
        cluster.AwaitLeader(Idle, among: "n2 n3");
        cluster.Run(Idle);

        ExpectHibernation(cluster, "n2 n3");
    }

    [Theory]
    [ClassData(typeof(ScheduleSeeds))]
    public void A_member_that_restarts_catches_up_before_it_misses_a_leader(long seed)
    {
        using var cluster = Without("n3", seed);

        cluster.Restart("n3");
        cluster.Run(Moment);

        cluster.ExpectApplied("n3", "a b");
        cluster.Run(Idle);
        ExpectHibernation(cluster, "n1 n2 n3");
        cluster.ExpectLeader("n1");
        cluster.ExpectTerm("n1 n2 n3", 1);
    }

    [Fact]
    public void A_member_that_returns_without_signals_catches_up_and_keeps_the_group_awake()
    {
        using var cluster = Without("n3", seed: 1);
        cluster.Drop<ProcessSignal>(from: "n3");

        cluster.Restart("n3");
        cluster.Run(2 * Idle);

        cluster.ExpectApplied("n3", "a b");
        cluster.ExpectTerm("n1 n2 n3", 1);
        ExpectHeartbeats(cluster);
    }

    [Fact]
    public void A_member_that_returns_without_its_disk_is_readmitted()
    {
        using var cluster = Without("n3", seed: 1);

        cluster.LoseDisk("n3");
        cluster.Start("n3");
        cluster.Run(Idle);
        cluster.Crash("n2");

        cluster.Propose("n1", "c").ExpectDone();
        cluster.ExpectTerm("n1 n3", 1);
    }

    /// <summary>The member hears the signals of its leader throughout, so nothing but its own signal can end this.</summary>
    [Theory]
    [ClassData(typeof(ScheduleSeeds))]
    public void A_member_that_hibernated_through_a_write_gets_it_when_the_leader_hears_it_again(long seed)
    {
        using var cluster = Led(seed);
        cluster.PartitionOneWay("n3", "n1 n2");
        cluster.Drop<RaftRpc>(to: "n3");
        cluster.Propose("n1", "b").ExpectDone();
        cluster.Run(Idle);
        ExpectHibernation(cluster, "n1 n2 n3");
        cluster.ExpectApplied("n3", "a");

        cluster.Heal();
        cluster.Run(Idle);

        cluster.ExpectApplied("n3", "a b");
    }

    [Fact]
    public void A_member_without_signals_that_the_leader_does_not_hear_stays_awake_and_catches_up()
    {
        using var cluster = Led(seed: 1);
        cluster.PartitionOneWay("n3", "n1 n2");
        cluster.Run(Idle);
        cluster.Drop<RaftRpc>(to: "n3");
        cluster.Propose("n1", "b").ExpectDone();
        cluster.Run(Idle);

        cluster.Heal();
        cluster.Drop<ProcessSignal>(from: "n3");
        cluster.Run(Idle);

        cluster.ExpectApplied("n3", "a b");
    }

    [Theory]
    [InlineData("n3", "n1")]
    [InlineData("n1", "n3")]
    [InlineData("n1 n3", "n1 n3")]
    [InlineData("n3", "n1 n2")]
    [InlineData("n1 n2", "n3")]
    public void A_member_that_is_partly_cut_off_does_not_depose_the_leader(string from, string to)
    {
        using var cluster = Led(seed: 1);
        cluster.PartitionOneWay(from, to);
        cluster.Propose("n1", "b").ExpectDone();
        cluster.Run(2 * Idle);

        cluster.Heal();
        cluster.Run(Idle);

        cluster.ExpectApplied("n3", "a b");
        cluster.ExpectLeader("n1");
        cluster.ExpectTerm("n1 n2 n3", 1);
        ExpectHibernation(cluster, "n1 n2 n3");
    }

    [Fact]
    public void The_leader_steps_down_when_a_further_process_ends()
    {
        using var cluster = Without("n3", seed: 1);

        cluster.Crash("n2");
        cluster.Run(TimeSpan.FromSeconds(2));

        cluster.ExpectNoLeader("n1");
    }

    [Fact]
    public void The_leader_steps_down_when_a_further_node_stops_in_a_running_process()
    {
        using var cluster = Without("n3", seed: 1);
        cluster.Drop<RaftRpc>(from: "n2");

        cluster.FailWrites("n2");
        cluster.TakeSnapshot("n2");
        cluster.Run(TimeSpan.FromSeconds(2));

        cluster.ExpectNoLeader("n1");
    }

    [Fact]
    public void Followers_wake_up_when_a_leader_that_has_stepped_down_unnoticed_stops_in_a_running_process()
    {
        using var cluster = Led(seed: 1);
        cluster.Drop<RaftRpc>(from: "n1");
        cluster.Propose("n1", "b");
        cluster.Run(Idle);
        cluster.ExpectNoLeader("n1 n2 n3");

        cluster.FailWrites("n1");
        cluster.TakeSnapshot("n1");

        cluster.AwaitLeader(Idle, among: "n2 n3");
    }

    [Fact]
    public void A_group_stays_awake_for_a_silent_node_in_a_running_process()
    {
        using var cluster = Led(seed: 1);
        cluster.Drop<RaftRpc>(from: "n3");

        cluster.Propose("n1", "b").ExpectDone();
        cluster.Run(Idle);

        ExpectHeartbeats(cluster);
    }

    [Fact]
    public void Three_of_five_members_hibernate_and_two_do_not()
    {
        using var cluster = Without("n4 n5", seed: 1, nodes: 5, "raft.check-quorum = off");
        ExpectHibernation(cluster, "n1 n2 n3");

        cluster.Crash("n3");
        cluster.Run(Idle);

        ExpectHeartbeats(cluster);
    }

    [Fact]
    public void The_leadership_is_not_transferred_to_the_absent_member()
    {
        using var cluster = Without("n3", seed: 1);

        cluster.Transfer("n1", to: "n3").ExpectRefused(TransferRefusal.Conflict);
        cluster.Transfer("n1").ExpectDone();

        cluster.ExpectLeader("n2");
    }

    [Fact]
    public void The_group_wakes_up_to_replace_a_member_that_is_gone()
    {
        const string Joining = "raft.join = on\nraft.max-voters = 3\nraft.dead-node-timeout = 12s";
        using var cluster = Led(seed: 1, settings: Joining, outsiders: 1);
        cluster.Run(Idle);
        cluster.Crash("n3");
        cluster.Run(Idle);
        ExpectHibernation(cluster, "n1 n2 n4");
        cluster.ExpectMembers("n1", "n1 n2 n3", learners: "n4");

        cluster.Run(TimeSpan.FromSeconds(7));

        cluster.ExpectMembers("n1 n2 n4", "n1 n2 n4");
    }

    /// <summary>A group that n1 leads, and that hibernates after the command a.</summary>
    private static SimulatedCluster Led(long seed, int nodes = 3, string settings = "", int outsiders = 0)
    {
        var cluster = new SimulatedCluster(nodes, seed, new ScenarioOptions
        {
            HasElectionTimers = true,
            Outsiders = outsiders,
            Settings = $"raft.hibernate-after = 2s\n{settings}",
        }).Start();

        // After the shortest election timeout, the others grant pre-votes and have yet to campaign.
        cluster.Run(TimeSpan.FromMilliseconds(500) - cluster.Now);
        cluster.Campaign("n1");
        cluster.Propose("n1", "a").ExpectDone();
        cluster.Run(Idle);
        return cluster;
    }

    /// <summary>The same group after some members have crashed and missed the command b.</summary>
    private static SimulatedCluster Without(string absent, long seed, int nodes = 3, string settings = "")
    {
        var cluster = Led(seed, nodes, settings);
        cluster.Crash(absent);
        cluster.Propose("n1", "b").ExpectDone();
        cluster.Run(Idle);
        return cluster;
    }

    private static void ExpectHibernation(SimulatedCluster cluster, string nodes)
    {
        cluster.ForgetSent();
        cluster.Run(TimeSpan.FromSeconds(3));
        Assert.Empty(cluster.Sent<RaftRpc>(nodes));
    }

    private static void ExpectHeartbeats(SimulatedCluster cluster)
    {
        cluster.ForgetSent();
        cluster.Run(TimeSpan.FromSeconds(3));
        Assert.InRange(cluster.Sent<AppendEntries>("n1", "n2").Count, 29, 40);
        Assert.All(cluster.Sent<AppendEntries>(), heartbeat => Assert.Equal(0, heartbeat.HibernationEpoch));
    }
}
