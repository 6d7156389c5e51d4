using Raft.Actors.Protocol;
using Raft.Simulation.Scenarios;
using Xunit;

namespace Raft.Simulation.Tests.Scenarios;

/// <summary>
/// Changes of the members (Raft §6, dissertation ch. 4, docs/design/members.md), after confchange_*.txt and
/// campaign_learner_must_vote.txt of etcd-io/raft's testdata. n4 and n5 wait outside of the cluster.
/// </summary>
public sealed class MembersTests
{
    private static readonly NodeId N1 = new("n1");
    private static readonly NodeId N2 = new("n2");
    private static readonly NodeId N3 = new("n3");
    private static readonly NodeId N4 = new("n4");
    private static readonly NodeId N5 = new("n5");

    /// <summary>confchange_v1_add_single.txt, confchange_v2_add_single_explicit.txt.</summary>
    [Theory]
    [ClassData(typeof(ScheduleSeeds))]
    public void A_new_node_follows_as_a_learner_and_votes_when_it_has_caught_up(long seed)
    {
        using var cluster = Led(seed);
        cluster.Propose("n1", "a").ExpectDone();
        cluster.Announce("n4");
        cluster.ChangeMembers("n2", MembersChange.Add(N4)).ExpectDone();
        cluster.ExpectMembers("n1", "n1 n2 n3", learners: "n4");
        cluster.Announce("n4");
        cluster.FinishChange("n1");
        cluster.Heartbeat("n1");

        cluster.ExpectMembers("n1 n2 n3 n4", "n1 n2 n3 n4");
        cluster.Isolate("n2 n3");
        var undecided = cluster.Propose("n1", "b");
        undecided.ExpectUnderWay();
        cluster.Heal();
        cluster.Heartbeat("n1");
        undecided.ExpectDone();
    }

    /// <summary>confchange_v2_add_double_implicit.txt: the old and the new voters decide together.</summary>
    [Theory]
    [ClassData(typeof(ScheduleSeeds))]
    public void Old_and_new_voters_decide_together_until_that_is_committed(long seed)
    {
        using var cluster = Led(seed, nodes: 1, outsiders: 1);
        cluster.Announce("n2");
        cluster.ChangeMembers("n1", MembersChange.Add(N2)).ExpectDone();
        cluster.Announce("n2");
        cluster.Heartbeat("n1");
        cluster.Drop<AppendAccepted>(from: "n2", where: accepted => accepted.MatchIndex > new LogIndex(2));
        cluster.Heartbeat("n1");
        cluster.ExpectMembers("n1", "n1 n2 | n1");
        var waits = cluster.Propose("n1", "a");
        waits.ExpectUnderWay();

        cluster.Heal();
        cluster.FinishChange("n1");
        waits.ExpectDone();
        cluster.ExpectMembers("n1 n2", "n1 n2");
    }

    [Fact]
    public void The_read_of_a_learner_does_not_confirm_its_leader()
    {
        using var cluster = Led(seed: 1);
        cluster.Drop<AppendAccepted>(from: "n4");
        cluster.Announce("n4");
        cluster.ChangeMembers("n1", MembersChange.Add(N4)).ExpectDone();
        cluster.Announce("n4");
        cluster.Heartbeat("n1");
        cluster.ExpectMembers("n1", "n1 n2 n3", learners: "n4");
        cluster.Isolate("n2 n3");

        cluster.ReadByFollower("n4").ExpectUnderWay();

        Assert.NotEmpty(cluster.Sent<RequestReadIndex>(from: "n4", to: "n1"));
        Assert.Empty(cluster.Sent<ReadIndexGranted>(from: "n1", to: "n4"));
    }

    [Fact]
    public void During_a_change_a_read_needs_a_majority_of_the_old_voters_too()
    {
        using var cluster = Led(seed: 1, nodes: 4);
        cluster.Isolate("n3 n4");
        cluster.ChangeMembers("n1", MembersChange.Remove(N4)).ExpectUnderWay();
        cluster.ExpectMembers("n1 n2", "n1 n2 n3 | n1 n2 n3 n4");

        var read = cluster.ReadByFollower("n2");

        read.ExpectUnderWay();
        cluster.Heal();
        cluster.FinishChange("n1");
        read.ExpectDone("");
    }

    /// <summary>confchange_v1_remove_leader.txt: it commits its removal and hands over.</summary>
    [Theory]
    [ClassData(typeof(ScheduleSeeds))]
    public void A_leader_that_is_removed_commits_it_and_hands_over(long seed)
    {
        using var cluster = Led(seed);
        cluster.ChangeMembers("n1", MembersChange.Remove(N1)).ExpectDone();
        cluster.Heartbeat("n1");
        cluster.ExpectNoLeader("n1");
        var successor = cluster.AwaitLeader(TimeSpan.FromSeconds(1), among: "n2 n3");

        cluster.ExpectMembers("n2 n3", "n2 n3");
        cluster.Propose(successor, "a").ExpectDone();
        cluster.Campaign("n1");
        cluster.ExpectLeader(successor);
        cluster.ExpectRole("n1", RaftRole.Follower);
    }

    /// <summary>confchange_v2_replace_leader.txt.</summary>
    [Theory]
    [ClassData(typeof(ScheduleSeeds))]
    public void A_new_node_takes_the_place_of_the_leader(long seed)
    {
        using var cluster = Led(seed);
        cluster.Announce("n4");
        cluster.ChangeMembers("n1", MembersChange.Replace(N1, N4)).ExpectDone();
        cluster.Announce("n4");
        for (var beat = 0; beat < 4; beat++) cluster.Heartbeat("n1");

        cluster.ExpectNoLeader("n1");
        cluster.ExpectMembers("n2 n3 n4", "n2 n3 n4");
        cluster.AwaitLeader(TimeSpan.FromSeconds(1), among: "n2 n3 n4");
    }

    /// <summary>Hazard 15: the next leader leaves the joint phase.</summary>
    [Theory]
    [ClassData(typeof(ScheduleSeeds))]
    public void The_next_leader_finishes_a_change(long seed)
    {
        using var cluster = Led(seed, nodes: 5);
        cluster.Hold<AppendAccepted>();
        cluster.ChangeMembers("n1", MembersChange.Remove(N5)).ExpectUnderWay();
        cluster.ExpectMembers("n1 n2 n3 n4 n5", "n1 n2 n3 n4 | n1 n2 n3 n4 n5");
        cluster.Crash("n1");
        cluster.Heal();
        cluster.Elect("n2");
        cluster.FinishChange("n2");

        cluster.Heartbeat("n2");
        cluster.ExpectMembers("n2 n3 n4", "n1 n2 n3 n4");
    }

    /// <summary>A configuration counts as soon as it is in the log, and no longer than that (Raft §6).</summary>
    [Theory]
    [ClassData(typeof(ScheduleSeeds))]
    public void A_change_that_is_not_committed_goes_with_its_entry(long seed)
    {
        using var cluster = Led(seed);
        cluster.Isolate("n1");
        var lost = cluster.ChangeMembers("n1", MembersChange.Remove(N3) with { IsForced = true });
        cluster.ExpectMembers("n1", "n1 n2 | n1 n2 n3");
        cluster.Elect("n2");
        cluster.Propose("n2", "a").ExpectDone();
        cluster.Heal();
        cluster.Heartbeat("n2");

        lost.ExpectRefused(MembersRefusal.Undecided);
        cluster.ExpectMembers("n1 n2 n3", "n1 n2 n3");
        cluster.Crash("n2");
        cluster.Elect("n3");
    }

    /// <summary>confchange_disable_validation.txt, the other way round: one change at a time.</summary>
    [Theory]
    [ClassData(typeof(ScheduleSeeds))]
    public void A_second_change_waits_for_the_first(long seed)
    {
        using var cluster = Led(seed);
        cluster.Announce("n4 n5");
        cluster.ChangeMembers("n1", MembersChange.Add(N4)).ExpectDone();
        cluster.ChangeMembers("n1", MembersChange.Add(N5)).ExpectRefused(MembersRefusal.Conflict);
        cluster.ChangeMembers("n1", MembersChange.Remove(N2)).ExpectRefused(MembersRefusal.Conflict);

        cluster.ChangeMembers("n1", MembersChange.Remove(N4)).ExpectDone();
        cluster.ExpectMembers("n1 n2 n3", "n1 n2 n3");
        cluster.ChangeMembers("n1", MembersChange.AddLearner(N5)).ExpectDone();
        cluster.ExpectMembers("n1", "n1 n2 n3", learners: "n5");
    }

    /// <summary>campaign_learner_must_vote.txt, hazard 19.</summary>
    [Theory]
    [ClassData(typeof(ScheduleSeeds))]
    public void A_learner_that_does_not_know_of_its_vote_votes_when_it_is_asked(long seed)
    {
        using var cluster = Led(seed, nodes: 2, outsiders: 1);
        cluster.Announce("n3");
        cluster.ChangeMembers("n1", MembersChange.AddLearner(N3)).ExpectDone();
        cluster.Announce("n3");
        cluster.Heartbeat("n1");
        cluster.Heartbeat("n1");
        cluster.Hold<AppendEntries>(to: "n3", where: append => append.Entries.Any(e => e.Kind == EntryKind.Configuration));
        cluster.ChangeMembers("n1", MembersChange.Promote(N3)).ExpectDone();
        cluster.ExpectMembers("n3", "n1 n2", learners: "n3");
        cluster.Deliver<AppendEntries>(to: "n3");
        cluster.Heartbeat("n1");
        cluster.ExpectMembers("n1 n2", "n1 n2 n3");
        cluster.ExpectMembers("n3", "n1 n2", learners: "n3");

        cluster.Crash("n1");
        cluster.Campaign("n2");
        cluster.ExpectVote("n3", "n2");
        cluster.ExpectLeader("n2");
    }

    /// <summary>Hazard 16: the members are those of the snapshot, not those with which the cluster was formed.</summary>
    [Theory]
    [ClassData(typeof(ScheduleSeeds))]
    public void The_members_survive_a_snapshot_that_replaces_their_entry(long seed)
    {
        using var cluster = Led(seed, nodes: 3, outsiders: 1, "raft.snapshot-keep-entries = 0");
        cluster.Add("n1", "n4");
        cluster.Propose("n1", "a").ExpectDone();
        cluster.Heartbeat("n1");
        cluster.TakeSnapshot("n1 n2 n3 n4");
        cluster.Restart("n1 n2 n3 n4");
        cluster.Isolate("n3 n4");

        cluster.Campaign("n1");
        cluster.ExpectNoLeader();
        cluster.Heal();
        cluster.Elect("n1");
    }

    [Theory]
    [ClassData(typeof(ScheduleSeeds))]
    public void A_node_that_joins_late_gets_the_members_with_the_snapshot(long seed)
    {
        using var cluster = Led(seed, nodes: 3, outsiders: 2, "raft.snapshot-keep-entries = 0");
        cluster.Add("n1", "n4");
        cluster.Propose("n1", "a").ExpectDone();
        cluster.Heartbeat("n1");
        cluster.TakeSnapshot("n1 n2 n3 n4");
        cluster.Add("n1", "n5");
        cluster.Heartbeat("n1");

        cluster.ExpectApplied("n5", "a");
        cluster.ExpectMembers("n1 n5", "n1 n2 n3 n4 n5");
    }

    /// <summary>Dissertation §4.2.3: a removed node that was cut off learns it, and does not disturb the others.</summary>
    [Theory]
    [ClassData(typeof(ScheduleSeeds))]
    public void A_node_that_was_removed_while_it_was_cut_off_stops_campaigning(long seed)
    {
        using var cluster = Led(seed);
        cluster.Isolate("n3");
        cluster.ChangeMembers("n1", MembersChange.Remove(N3)).ExpectDone();
        cluster.FinishChange("n1");
        cluster.Heartbeat("n1");
        cluster.Campaign("n3");
        cluster.Heal();
        cluster.Campaign("n3");
        cluster.ExpectRole("n3", RaftRole.Follower);
        cluster.ForgetSent();

        cluster.Campaign("n3");
        Assert.Empty(cluster.Sent<RequestVote>());
        cluster.ExpectLeader("n1");
        cluster.ExpectTerm("n1 n2", 1);
    }

    /// <summary>The leader refuses its answers from then on, and heartbeats would keep it from asking to join again.</summary>
    [Theory]
    [ClassData(typeof(ScheduleSeeds))]
    public void A_removed_node_gets_no_heartbeats_after_the_next_change(long seed)
    {
        using var cluster = Led(seed);
        cluster.Drop<AppendAccepted>(from: "n3");
        cluster.ChangeMembers("n1", MembersChange.Remove(N3)).ExpectDone();
        cluster.FinishChange("n1");
        cluster.ChangeMembers("n1", MembersChange.Remove(new NodeId("n2"))).ExpectDone();
        cluster.FinishChange("n1");
        cluster.ForgetSent();

        cluster.Heartbeat("n1");

        Assert.Empty(cluster.Sent<AppendEntries>(to: "n3"));
    }

    [Theory]
    [ClassData(typeof(ScheduleSeeds))]
    public void A_removed_node_can_be_added_again_with_its_disk(long seed)
    {
        using var cluster = Led(seed);
        cluster.ChangeMembers("n1", MembersChange.Remove(N3)).ExpectDone();
        cluster.Heartbeat("n1");
        cluster.Heartbeat("n1");
        cluster.Propose("n1", "a").ExpectDone();
        cluster.ExpectMembers("n3", "n1 n2");
        cluster.Campaign("n3");
        cluster.ChangeMembers("n1", MembersChange.Add(N3)).ExpectDone();
        cluster.FinishChange("n1");
        cluster.Heartbeat("n1");

        cluster.ExpectApplied("n1 n2 n3", "a");
        cluster.ExpectMembers("n1 n2 n3", "n1 n2 n3");
    }

    /// <summary>
    /// Dissertation §4.2.2: only the removed leader has the entry that removes it, so it must campaign to get the entry
    /// committed.
    /// </summary>
    [Theory]
    [ClassData(typeof(ScheduleSeeds))]
    public void A_removed_leader_campaigns_as_long_as_only_it_has_the_last_entry(long seed)
    {
        using var cluster = Led(seed, nodes: 2);
        cluster.Drop<AppendEntries>(
            from: "n1",
            where: append => append.Entries.Any(e => e.Index > new LogIndex(2)) || append.LeaderCommit > new LogIndex(1));
        cluster.ChangeMembers("n1", MembersChange.Remove(N1)).ExpectDone();
        cluster.ExpectMembers("n1", "n2");
        cluster.ExpectMembers("n2", "n2 | n1 n2");
        cluster.Restart("n1");
        cluster.Heal();
        cluster.Campaign("n2");
        cluster.ExpectNoLeader();

        cluster.Elect("n1");
        for (var beat = 0; beat < 3; beat++) cluster.Heartbeat("n1");
        cluster.ExpectMembers("n2", "n2");
        cluster.ExpectLeader("n2");
    }

    [Fact]
    public void A_change_that_would_leave_no_quorum_needs_force()
    {
        using var cluster = Led(
            seed: 1, settings: "raft.election-timeout-min = 1s\nraft.election-timeout-max = 2s");
        cluster.Crash("n3");
        cluster.Run(TimeSpan.FromSeconds(3));
        cluster.ChangeMembers("n1", MembersChange.Remove(N2)).ExpectRefused(MembersRefusal.NoQuorum);

        cluster.ChangeMembers("n1", MembersChange.Remove(N3)).ExpectDone();
        cluster.ExpectMembers("n1 n2", "n1 n2");
        cluster.ChangeMembers("n1", MembersChange.Remove(N2)).ExpectDone();
        cluster.ChangeMembers("n1", MembersChange.Remove(N1)).ExpectRefused(MembersRefusal.Invalid);
    }

    /// <summary>raft.join, raft.max-voters, raft.dead-node-timeout.</summary>
    [Fact]
    public void Nodes_join_by_themselves_and_take_the_place_of_one_that_is_gone()
    {
        const string Joining = "raft.join = on\nraft.max-voters = 4\nraft.dead-node-timeout = 5s";
        using var cluster = new SimulatedCluster(
            3, seed: 1, new ScenarioOptions { HasElectionTimers = true, Outsiders = 2, Settings = Joining }).Start("n1 n2 n3 n4");
        cluster.Run(TimeSpan.FromSeconds(10));
        cluster.Start("n5");
        cluster.Run(TimeSpan.FromSeconds(10));
        cluster.ExpectMembers("n1 n2 n3 n4", "n1 n2 n3 n4", learners: "n5");

        cluster.Crash("n4");
        cluster.Run(TimeSpan.FromSeconds(10));
        cluster.ExpectMembers("n1 n2 n3 n5", "n1 n2 n3 n5");
        cluster.Start("n4");
        cluster.Run(TimeSpan.FromSeconds(10));
        cluster.ExpectMembers("n1 n2 n3 n4 n5", "n1 n2 n3 n5", learners: "n4");
    }

    [Fact]
    public void A_node_that_nobody_has_heard_of_is_not_added()
    {
        using var cluster = Led(seed: 1);
        cluster.ChangeMembers("n1", MembersChange.Add(new NodeId("n9"))).ExpectRefused(MembersRefusal.NoSuchNode);
        cluster.ChangeMembers("n1", MembersChange.Remove(N4)).ExpectRefused(MembersRefusal.NoSuchNode);
    }

    private static SimulatedCluster Led(long seed, int nodes = 3, int outsiders = 2, string settings = "")
    {
        var cluster = Paper.Cluster(
            nodes, seed, new ScenarioOptions { Outsiders = outsiders, Settings = settings }).Start();
        cluster.Elect("n1");
        cluster.Heartbeat("n1");
        return cluster;
    }
}
