using Raft.Actors.Protocol;
using Raft.Simulation.Scenarios;
using Xunit;

namespace Raft.Simulation.Tests.Scenarios;

/// <summary>
/// Changes of the members that meet lost disks, snapshots, lost messages and different settings (docs/design/members.md).
/// </summary>
public sealed class MembersAndFaultsTests
{
    private const string KeepsNoEntries = "raft.snapshot-keep-entries = 0";
    private const string Five = "n1 n2 n3 n4 n5";

    [Fact]
    public void A_node_that_an_operator_removes_while_it_runs_stays_outside_although_it_may_join_by_itself()
    {
        using var cluster = WithTimers("raft.join = on");
        var leader = Led(cluster);
        var victim = cluster.Others(leader).Split(' ')[0];
        var rest = cluster.Others(victim);
        cluster.ChangeMembers(leader, MembersChange.Remove(new NodeId(victim))).ExpectDone();
        cluster.Run(TimeSpan.FromSeconds(1));
        cluster.ExpectMembers(leader, rest);

        cluster.Run(TimeSpan.FromSeconds(20));

        cluster.ExpectMembers(leader, rest);
    }

    [Fact]
    public void A_node_that_restarts_while_it_is_being_removed_as_dead_joins_again()
    {
        using var cluster = GrownToFive(out var leader);
        var slow = cluster.Others($"{leader} n5");
        cluster.Crash("n5");
        cluster.Run(TimeSpan.FromSeconds(4));
        cluster.HoldDisk(slow);
        cluster.Run(TimeSpan.FromSeconds(2));
        cluster.ExpectMembers(leader, $"n1 n2 n3 n4 | {Five}");

        cluster.Start("n5");
        cluster.Run(TimeSpan.FromSeconds(1));
        cluster.ReleaseDisk(slow);
        cluster.ExpectMembers("n5", "n1 n2 n3 n4");
        cluster.Run(TimeSpan.FromSeconds(10));

        cluster.ExpectMembers(Five, Five);
    }

    [Fact]
    public void A_node_that_is_removed_as_dead_during_a_pause_joins_again()
    {
        using var cluster = GrownToFive(out var leader);
        cluster.Pause("n5");
        cluster.Run(TimeSpan.FromSeconds(6));
        cluster.ExpectMembers(leader, "n1 n2 n3 n4");

        cluster.Resume("n5");
        cluster.Run(TimeSpan.FromSeconds(10));

        cluster.ExpectMembers(Five, Five);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_operators_removal_outlasts_restarts_and_snapshots_until_an_operator_adds_the_node(bool isBlank)
    {
        using var cluster = WithTimers($"raft.join = on\n{KeepsNoEntries}");
        var leader = Led(cluster);
        var victim = cluster.Others(leader).Split(' ')[0];
        var rest = cluster.Others(victim);
        cluster.ChangeMembers(leader, MembersChange.Remove(new NodeId(victim))).ExpectDone();
        cluster.Run(TimeSpan.FromSeconds(1));
        cluster.TakeSnapshot(rest);
        cluster.Run(TimeSpan.FromSeconds(1));

        if (isBlank) cluster.LoseDisk(victim);
        else cluster.Crash(victim);
        cluster.Restart(rest);
        cluster.Start(victim);
        cluster.Run(TimeSpan.FromSeconds(10));

        cluster.ExpectMembers(rest, rest);
        cluster.ChangeMembers(Led(cluster), MembersChange.Add(new NodeId(victim))).ExpectDone();
        cluster.Run(TimeSpan.FromSeconds(5));
        cluster.ExpectMembers("n1 n2 n3", "n1 n2 n3");
    }

    [Theory]
    [ClassData(typeof(ScheduleSeeds))]
    public void The_first_node_of_a_cluster_that_has_grown_rejoins_it_with_an_empty_folder(long seed)
    {
        var options = new ScenarioOptions { HasElectionTimers = true, Outsiders = 2, Settings = "raft.join = on" };
        using var cluster = new SimulatedCluster(nodes: 1, seed, options).Start();
        cluster.Run(TimeSpan.FromSeconds(5));
        cluster.Propose("n1", "a").ExpectDone();
        cluster.ExpectMembers("n1 n2 n3", "n1 n2 n3");

        cluster.LoseFolder("n1");
        cluster.Start("n1");
        cluster.Run(TimeSpan.FromSeconds(8));

        cluster.ExpectApplied("n1 n2 n3", "a");
    }

    [Theory]
    [InlineData(1, "n1 n3 n4")]
    [InlineData(2, "n1 n4 n5")]
    public void A_blank_member_returns_although_its_settings_lack_present_members(int replaced, string members)
    {
        using var cluster = new SimulatedCluster(3, options: new() { HasElectionTimers = true, Outsiders = 2 }).Start();
        cluster.Propose(Led(cluster), "a").ExpectDone();
        for (var i = 0; i < replaced; i++)
        {
            cluster.ChangeMembers("n1", MembersChange.Replace(new NodeId($"n{2 + i}"), new NodeId($"n{4 + i}"))).ExpectDone();
            cluster.Run(TimeSpan.FromSeconds(5));
            cluster.Crash($"n{2 + i}");
        }

        cluster.ExpectMembers(members, members);
        cluster.LoseFolder("n1");
        cluster.Start("n1");
        cluster.Run(TimeSpan.FromSeconds(10));

        cluster.ExpectApplied(members, "a");
    }

    [Fact]
    public void A_removed_leader_hands_over_to_a_follower_that_has_compacted_the_removal()
    {
        using var cluster = WithTimers(KeepsNoEntries);
        var leader = Led(cluster);
        var rest = cluster.Others(leader);
        cluster.Drop<TimeoutNow>();
        cluster.ChangeMembers(leader, MembersChange.Remove(new NodeId(leader))).ExpectDone();
        cluster.Run(TimeSpan.FromSeconds(1));
        cluster.ExpectMembers(rest, rest);
        cluster.TakeSnapshot(rest);
        cluster.Run(TimeSpan.FromSeconds(1));

        cluster.Heal();
        cluster.Run(TimeSpan.FromSeconds(30));

        cluster.ExpectNoLeader(leader);
    }

    [Fact]
    public void A_removed_leader_hands_over_although_a_readmission_follows_its_removal()
    {
        using var cluster = Paper.Cluster(5).Start();
        cluster.Elect("n1");
        cluster.Heartbeat("n1");
        cluster.LoseDisk("n5");
        cluster.Hold<AppendAccepted>(where: accepted => accepted.MatchIndex >= new LogIndex(3));
        cluster.ChangeMembers("n1", MembersChange.Remove(new NodeId("n1"))).ExpectDone();
        cluster.ExpectMembers("n1", "n2 n3 n4 n5");
        cluster.Start("n5");
        AnnounceAndBeat(cluster, "n5", times: 3);

        cluster.Heal();
        for (var beat = 0; beat < 40; beat++)
        {
            cluster.Heartbeat("n1");
            cluster.Run(TimeSpan.FromMilliseconds(200));
        }

        cluster.ExpectNoLeader("n1");
    }

    /// <summary>Its own log names only itself as the one that could commit the removal.</summary>
    [Fact]
    public void A_leader_that_removes_itself_appends_no_readmission_before_the_removal_is_committed()
    {
        using var cluster = Paper.Cluster(2, options: new ScenarioOptions { Outsiders = 1 }).Start();
        cluster.Elect("n1");
        cluster.Heartbeat("n1");
        cluster.Announce("n3");
        cluster.ChangeMembers("n1", MembersChange.AddLearner(new NodeId("n3"))).ExpectDone();
        AnnounceAndBeat(cluster, "n3", times: 2);
        cluster.LoseDisk("n3");
        cluster.Hold<AppendRejected>(from: "n3");
        cluster.Hold<AppendAccepted>(from: "n3");
        cluster.Start("n3");
        AnnounceAndBeat(cluster, "n3", times: 3);
        cluster.Drop<AppendEntries>(
            from: "n1",
            to: "n2",
            where: append => append.Entries.Any(e => e.Index > new LogIndex(3)) || append.LeaderCommit > new LogIndex(2));
        cluster.ChangeMembers("n1", MembersChange.Remove(new NodeId("n1"))).ExpectDone();
        cluster.Deliver<AppendRejected>(from: "n3");
        cluster.Heartbeat("n1");

        cluster.Restart("n1");
        cluster.Heal();
        cluster.Campaign("n2");
        cluster.Campaign("n2");
        cluster.ExpectNoLeader();

        cluster.Elect("n1");
    }

    [Fact]
    public void A_new_node_that_installs_a_snapshot_from_before_it_was_added_can_restart()
    {
        var options = new ScenarioOptions { Outsiders = 1, Settings = KeepsNoEntries };
        using var cluster = Paper.Cluster(3, options: options).Start();
        cluster.Elect("n1");
        cluster.Heartbeat("n1");
        cluster.Isolate("n3");
        cluster.Propose("n1", "a").ExpectDone();
        cluster.Propose("n1", "b").ExpectDone();
        cluster.Heartbeat("n1");
        cluster.TakeSnapshot("n1 n2");
        cluster.Heal();
        cluster.Drop<SnapshotReceived>();
        cluster.Drop<AppendAccepted>(from: "n3");
        cluster.Heartbeat("n1");
        cluster.Heartbeat("n1");
        cluster.Announce("n4");
        cluster.Drop<AppendEntries>(to: "n4", where: append => append.Entries.Count > 0);
        cluster.ChangeMembers("n1", MembersChange.Add(new NodeId("n4"))).ExpectDone();
        AnnounceAndBeat(cluster, "n4", times: 4);
        cluster.ExpectSnapshot("n4", 3);

        cluster.Restart("n4");
        cluster.Heal();
        for (var beat = 0; beat < 4; beat++) cluster.Heartbeat("n1");

        cluster.ExpectApplied("n4", "a b");
    }

    /// <summary>Some nodes may still count every journal of that name, so it must not vote before it is readmitted.</summary>
    [Fact]
    public void A_blank_node_that_is_added_again_elects_no_leader_without_committed_entries()
    {
        using var cluster = Paper.Cluster(
            3, options: new ScenarioOptions { Outsiders = 1, HasOldJournals = true }).Start();
        cluster.Elect("n1");
        cluster.Heartbeat("n1");
        cluster.Crash("n2");
        cluster.Announce("n4");
        cluster.ChangeMembers("n1", MembersChange.Replace(new NodeId("n3"), new NodeId("n4"))).ExpectDone();
        cluster.Announce("n4");
        cluster.FinishChange("n1");
        cluster.Heartbeat("n1");
        cluster.Propose("n1", "a").ExpectDone();
        cluster.LoseDisk("n3");
        cluster.Start("n3");
        cluster.Announce("n3");
        cluster.ChangeMembers("n1", MembersChange.AddLearner(new NodeId("n3"))).ExpectDone();
        cluster.Drop<AppendEntries>(to: "n3");
        cluster.Announce("n3");

        cluster.Crash("n1");
        cluster.Heal();
        cluster.Start("n2");
        for (var attempt = 0; attempt < 5; attempt++) cluster.Campaign("n2");

        cluster.ExpectNoLeader("n2");
    }

    [Fact]
    public void A_lease_ends_when_the_voters_change()
    {
        using var cluster = new SimulatedCluster(3, options: new ScenarioOptions
        {
            HasElectionTimers = true,
            Outsiders = 1,
            Settings = """
                raft { lease-reads = on, max-clock-drift = 0.1, election-timeout-min = 5s, election-timeout-max = 6s }
                nodes.n1.raft.leadership-preference = prefer
                nodes.n3.raft { election-timeout-min = 300ms, election-timeout-max = 400ms }
                nodes.n4.raft { election-timeout-min = 300ms, election-timeout-max = 400ms }
                """,
        }).Start();
        cluster.Run(TimeSpan.FromSeconds(30));
        cluster.ExpectLeader("n1");
        cluster.Propose("n1", "a").ExpectDone();
        cluster.ChangeMembers("n1", MembersChange.Replace(new NodeId("n2"), new NodeId("n4"))).ExpectDone();
        cluster.Run(TimeSpan.FromSeconds(1));
        cluster.ExpectMembers("n1 n3 n4", "n1 n3 n4");

        cluster.Isolate("n1");
        var next = cluster.AwaitLeader(TimeSpan.FromSeconds(2), among: "n3 n4");
        cluster.Propose(next, "b").ExpectDone();

        cluster.ReadByLease("n1").ExpectUnderWay();
    }

    private static SimulatedCluster WithTimers(string settings) =>
        new SimulatedCluster(3, options: new ScenarioOptions { HasElectionTimers = true, Settings = settings }).Start();

    private static SimulatedCluster GrownToFive(out string leader)
    {
        const string Joining = "raft.join = on\nraft.dead-node-timeout = 5s";
        var cluster = new SimulatedCluster(3, options: new() { HasElectionTimers = true, Outsiders = 2, Settings = Joining });
        leader = Led(cluster.Start());
        cluster.Run(TimeSpan.FromSeconds(5));
        cluster.ExpectMembers(Five, Five);
        return cluster;
    }

    private static string Led(SimulatedCluster cluster)
    {
        var leader = cluster.AwaitLeader(TimeSpan.FromSeconds(10));
        cluster.Run(TimeSpan.FromSeconds(3));
        return leader;
    }

    private static void AnnounceAndBeat(SimulatedCluster cluster, string node, int times)
    {
        for (var i = 0; i < times; i++)
        {
            cluster.Announce(node);
            cluster.Heartbeat("n1");
        }
    }
}
