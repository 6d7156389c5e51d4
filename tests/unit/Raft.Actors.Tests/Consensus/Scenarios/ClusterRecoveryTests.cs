using Raft.Actors.Configuration;
using Raft.Actors.Events;
using Raft.Actors.Membership;
using Raft.Actors.Protocol;
using Raft.Actors.Tests.Fixtures;
using Xunit;

namespace Raft.Actors.Tests.Scenarios;

/// <summary>A majority is gone for good, and an operator continues the cluster from n1 (docs/design/lost-journals.md).</summary>
public sealed class ClusterRecoveryTests : RaftScenario
{
    private static readonly ClusterRecovery Recovery = new(new ClusterId("recovered"), [new NodeId("n4"), new NodeId("n5")]);
    private static readonly ClusterRecovery Dated = Recovery with { DecidedAt = DateTimeOffset.UnixEpoch };

    [Fact]
    public void The_node_leads_a_new_cluster_alone_and_commits_its_whole_log()
    {
        Recover();
        Advance(ElectionTimeout);

        var status = Status();
        Assert.Equal((Recovery.Cluster, RaftRole.Leader), (status.ClusterId, status.Role));
        Assert.Equal(N1, Assert.Single(status.Members).NodeId);
        Assert.Equal(["n4", "n5"], status.Learners.Where(l => l.WillVote).Select(l => l.NodeId.Value));
        Assert.Equal(["1:1@1", "2:2@2"], Applied);
        Assert.Equal(status.LastLogIndex, status.CommitIndex);
    }

    /// <summary>The nodes that are gone may have told their clients indexes and terms that this one has never seen.</summary>
    [Fact]
    public void The_new_cluster_uses_no_index_and_no_term_that_the_old_one_can_have_reached()
    {
        Recover();
        Advance(ElectionTimeout);

        var status = Status();
        Assert.InRange(status.SnapshotIndex.Value, 100_000_000_000_000, 1L << 53);
        Assert.Equal(status.SnapshotIndex.Next(), Assert.Single(Log).Index);
        Assert.InRange(status.Term.Value, 100_000_000_000, Term.MaxAdvance);
    }

    [Fact]
    public void An_abandoned_group_begins_empty_above_all_old_indexes_and_only_once()
    {
        Start(recovery: Dated with { Node = N1, Former = [new("other")], BeginsEmpty = true });
        Advance(ElectionTimeout);
        var before = Status();
        CrashAndRestart();

        Assert.Equal(RaftRole.Leader, before.Role);
        Assert.InRange(before.SnapshotIndex.Value, 100_000_000_000_000, 1L << 53);
        Assert.Equal((before.ClusterId, before.LastLogIndex), (Status().ClusterId, Status().LastLogIndex));
        Assert.Empty(Applied);
    }

    [Fact]
    public void A_recovery_whose_snapshot_fails_halts_instead_of_using_indexes_again()
    {
        Store([Entry(1, 1, TextMachine.Unwritable)], term: 1, votedFor: null, members: 3);

        Start(recovery: Recovery);

        Assert.Contains($"still belongs to cluster {Cluster}", HaltReason(), StringComparison.Ordinal);
    }

    [Fact]
    public void The_new_cluster_begins_above_the_floor_and_warns_that_it_is_ahead_of_the_clock()
    {
        Store(Terms(1, 2), term: 2, votedFor: null, members: 3);

        Start(recovery: Recovery with { IndexFloor = HistoryFloor.MaxIndex, TermFloor = HistoryFloor.MaxTerm });

        Assert.InRange(Status().SnapshotIndex.Value, HistoryFloor.MaxIndex, 1L << 53);
        Assert.InRange(Status().Term.Value, HistoryFloor.MaxTerm, Term.MaxAdvance);
        Assert.Contains(Warnings(), warning => warning.Contains("ahead of the clock", StringComparison.Ordinal));
    }

    [Fact]
    public void The_configured_id_stays_valid_for_a_cluster_that_has_inherited_it()
    {
        var heir = new ClusterId("0123456789abcdef").Inheriting([Cluster]);
        var next = new ClusterId("fedcba9876543210").Inheriting([RecoveryIds.Of(heir, 7)]);
        var recovery = Dated with { Cluster = heir, Node = N1, Former = [Cluster] };
        Store(Terms(1, 2), term: 2, votedFor: null, members: 3);
        Start(recovery: recovery);
        var own = Status().ClusterId;

        CrashAndRestart();

        Assert.Equal([own, own, null], new[] { Cluster, heir, next }.Select(ClusterThatAnswers));
        Assert.True(Cluster.Covers(next));
        Assert.False(recovery.Replaces(next) || own.IsRivalOf(RecoveryIds.Of(next, 7)));
    }

    [Fact]
    public void A_recovery_with_a_name_of_its_own_keeps_the_configured_id_valid_and_is_not_repeated()
    {
        var recovery = Dated with { Node = N1, Former = [Cluster] };
        Store(Terms(1, 2), term: 2, votedFor: null, members: 3);
        Start(recovery: recovery);
        var own = Status().ClusterId;

        CrashAndRestart();

        Assert.Equal(own, ClusterThatAnswers(Cluster));
        Assert.True(recovery.HasBegun(own));
        Assert.Contains("needs a new id", (recovery with { Former = [own] }).WhyUnsafe(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_recovery_does_not_adopt_a_configured_id_of_another_cluster()
    {
        Store(Terms(1, 2), term: 2, votedFor: null, members: 3);

        Start(settings: "raft.cluster-id = other", recovery: Dated with { Node = N1, Former = [Cluster] });

        Assert.Contains("raft.cluster-id is other", HaltReason(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(36)]
    [InlineData(37)]
    [InlineData(64)]
    public void A_long_id_stays_valid_and_is_told_from_one_that_differs_at_its_end(int length)
    {
        var (name, other) = (new ClusterId("a".PadLeft(length, 'x')), new ClusterId("b".PadLeft(length, 'x')));

        var heir = RecoveryIds.Of(new ClusterId("first").Inheriting([name]), 7);
        var next = RecoveryIds.Of(new ClusterId("second").Inheriting([heir]), 7);

        Assert.All([heir, next], id => Assert.True(NameRule.IsValid(id.Value) && name.Covers(id) && !other.Covers(id)));
    }

    [Fact]
    public void The_settings_may_name_the_new_cluster_although_the_journal_began_in_the_old_one()
    {
        Store(Terms(1, 2), term: 2, votedFor: null, members: 3);
        Disk.Store(new ClusterRecovered(Recovery.Cluster));

        Start(settings: "raft.cluster-id = recovered");

        Assert.Equal(Recovery.Cluster, Status().ClusterId);
    }

    [Fact]
    public void A_loss_after_the_recovery_counts_although_the_settings_still_ask_for_the_recovery()
    {
        Store(Terms(1, 2), term: 2, votedFor: null, members: 3);
        Disk.Store(new ClusterRecovered(Recovery.Cluster));

        Start(settings: "raft.cluster-id = \"\"", loss: "its journal is shorter than it was", recovery: Recovery);

        Assert.True(Status().AwaitsReadmission);
    }

    [Theory]
    [InlineData("n1", null, true)]
    [InlineData("n2", null, false)]
    [InlineData("n1", "an-earlier-cluster", false)]
    public void A_recovery_applies_only_to_its_node_and_to_the_clusters_that_it_replaces(string node, string? former, bool isDue)
    {
        Store(Terms(1, 2), term: 2, votedFor: null, members: 3);

        Start(
            settings: "raft.cluster-id = \"\"",
            recovery: Recovery with { Node = new(node), Former = [former is null ? Cluster : new(former)] });

        Assert.Equal(isDue ? Recovery.Cluster : Cluster, Status().ClusterId);
    }

    [Fact]
    public void A_node_whose_settings_still_name_the_replaced_cluster_halts_before_the_recovery()
    {
        Store(Terms(1, 2), term: 2, votedFor: null, members: 3);

        Start(settings: $"raft.cluster-id = \"{Cluster}\"", recovery: Recovery with { Node = N1, Former = [Cluster] });

        Assert.Contains($"cluster recovered, but raft.cluster-id is {Cluster}", HaltReason(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_node_does_not_take_a_journal_whose_restore_was_cut_off_for_a_blank_one()
    {
        Disk.Store(new SnapshotPartSaved(new LogIndex(7), Offset: 0, new byte[1]));

        Start();

        Assert.Contains("a restore into its journal was cut off", HaltReason(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_learner_that_is_absent_keeps_no_other_from_getting_its_vote()
    {
        Recover();
        Advance(ElectionTimeout);
        var status = Status();

        N5.Sends(new AppendAccepted(Recovery.Cluster, N5.Id, status.Term, status.LastLogIndex, round: 1));
        HeartbeatIntervalPasses();

        Assert.Equal(["n1", "n5"], Status().Members.Select(m => m.NodeId.Value));
    }

    [Fact]
    public void The_recovery_happens_once_and_survives_a_restart()
    {
        Recover();
        var before = Status();
        CrashAndRestart();

        var after = Status();
        Assert.Equal((Recovery.Cluster, before.Term, before.LastLogIndex), (after.ClusterId, after.Term, after.LastLogIndex));
        Assert.Equal(["1:1@1", "2:2@2"], Applied);
    }

    [Fact]
    public void A_node_that_lost_data_counts_again_because_no_other_knows_more()
    {
        Store(Terms(1, 2), term: 2, votedFor: null, members: 3);
        Start(loss: "its journal is shorter than it was", recovery: Recovery);
        Advance(ElectionTimeout);

        Assert.Equal((RaftRole.Leader, false), (Status().Role, Status().AwaitsReadmission));
    }

    /// <summary>They would be a majority of the old cluster, and could contradict the log.</summary>
    [Fact]
    public void Nodes_of_the_old_cluster_that_return_are_refused()
    {
        Recover();
        Advance(ElectionTimeout);
        var before = Status();

        N2.Sends(new RequestVote(Cluster, N2.Id, new Term(9), new LogIndex(9), new Term(9)));

        Assert.IsType<RpcRefused>(N2.TakeAll()[^1]);
        Assert.Equal(before.Term, Status().Term);
    }

    /// <summary>A journal that went back to before the recovery can't tell the second time from the first.</summary>
    [Fact]
    public void A_repeated_recovery_has_a_number_and_indexes_of_its_own()
    {
        using var again = new ClusterRecoveryTests();
        Recover();
        again.Recover(new FixedRandom(0.25));

        Assert.NotEqual(NumberInAppends(), again.NumberInAppends());
        Assert.NotEqual(Status().SnapshotIndex, again.Status().SnapshotIndex);
    }

    [Fact]
    public void Each_execution_of_a_dated_recovery_has_its_own_id_and_serves_no_client_of_another()
    {
        using var again = new ClusterRecoveryTests();
        foreach (var (node, draw) in new[] { (this, 0.5), (again, 0.25) })
        {
            node.Store(Terms(1), term: 1, votedFor: null, members: 3);
            node.Start(settings: "raft.cluster-id = recovered", random: new FixedRandom(draw), recovery: Dated);
            node.Settle();
        }

        var own = Status().ClusterId;
        CrashAndRestart();

        Assert.Equal(own, Status().ClusterId);
        Assert.Matches(@"^recovered\.r[0-9a-f]{14}$", own.Value);
        Assert.Equal([own, own, null], new[] { own, Dated.Cluster, again.Status().ClusterId }.Select(ClusterThatAnswers));
    }

    [Fact]
    public void A_node_that_has_stopped_for_a_repetition_halts_at_its_next_start()
    {
        Store(Terms(1, 2), term: 2, votedFor: null, members: 3);
        Disk.Store(new RecoveryRepeated(Cluster, N2.Id));

        Start();

        Assert.Contains("carried out twice", HaltReason(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_node_that_has_stopped_for_a_repetition_serves_again_after_another_recovery()
    {
        Store(Terms(1, 2), term: 2, votedFor: null, members: 3);
        Disk.Store(new RecoveryRepeated(Cluster, N2.Id));

        Start(recovery: Recovery);
        Settle();
        CrashAndRestart();

        Assert.Equal(Recovery.Cluster, Status().ClusterId);
    }

    /// <summary>A cluster with several voters goes on if the other one is a single node, which stops.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void If_both_executions_have_several_voters_a_node_that_learns_it_tells_the_other_and_stops(bool hasSeveral)
    {
        Store(Terms(1, 2), term: 2, votedFor: null, members: 3);
        Disk.Store(new ClusterRecovered(Cluster, RecoveryNumber: 7));
        Start();
        var stamp = new JournalStamp(0, 0, RecoveryNumber: 8);
        N2.Sends(new RequestVote(Cluster, N2.Id, new Term(9), new LogIndex(9), new Term(9)) { Journal = stamp });
        Assert.Equal(new Term(2), Status().Term);
        Assert.True(Assert.IsType<RpcRefused>(N2.TakeAll()[^1]).HasSeveralVoters);

        N2.Sends(new RpcRefused(Cluster, N2.Id, new Term(9), "") { Journal = stamp, HasSeveralVoters = hasSeveral });

        if (hasSeveral) Assert.Contains("carried out twice", HaltReason(), StringComparison.Ordinal);
        else Assert.Equal(new Term(2), Status().Term);
        Assert.Equal(hasSeveral, N2.TakeAll() is [RpcRefused { HasSeveralVoters: true }]);
    }

    [Fact]
    public void The_only_voter_stops_when_it_meets_another_recovery_with_its_id_also_after_a_restart()
    {
        Store(Terms(1), term: 1, votedFor: null, members: 3);
        Start(recovery: Recovery);
        var number = NumberInAppends();
        CrashAndRestart();
        Assert.Equal(number, NumberInAppends());

        N4.Sends(new RpcRefused(Recovery.Cluster, N4.Id, Status().Term, "") { Journal = new(0, 0, RecoveryNumber: number + 1) });

        NodeStops();
        Assert.Contains("carried out twice", Down().Reason, StringComparison.Ordinal);
    }

    /// <summary>An earlier version sends no number.</summary>
    [Theory]
    [InlineData(7, true)]
    [InlineData(0, true)]
    [InlineData(8, false)]
    public void A_node_that_has_joined_a_recovered_cluster_follows_no_leader_of_a_repetition(long number, bool follows)
    {
        Start();
        N2.Sends(new ClusterExists(Cluster, N2.Id, [N2.Id])
        {
            Members = MembersPlan.Recover(new Incarnation(N2.Id, Journal: 5), [N1]),
            RecoveryNumber = 7,
        });
        Settle();
        CrashAndRestart();

        N2.Sends(new AppendEntries(Cluster, N2.Id, new Term(3), LogIndex.Zero, Term.Zero, [], LogIndex.Zero, round: 1)
        {
            Journal = new JournalStamp(Number: 5, Position: 1, RecoveryNumber: number),
        });

        Assert.Equal(follows, Status().LeaderId == N2.Id);
        Assert.Equal(!follows, N2.TakeAll()[^1] is RpcRefused);
        Assert.Equal(!follows, Warnings().Any(warning => warning.Contains("carried out twice", StringComparison.Ordinal)));
    }

    private ClusterId? ClusterThatAnswers(ClusterId wanted)
    {
        var client = CreateTestProbe();
        Tell(new FindLeader { Cluster = wanted }, client.Ref);
        return client.ExpectMsg<LeaderIs>().Cluster;
    }

    private long NumberInAppends()
    {
        N4.TakeAll();
        Advance(ElectionTimeout);
        return N4.ExpectsJournal<RaftRpc>().RecoveryNumber;
    }

    private void Recover(Random? random = null)
    {
        Store(Terms(1, 2), term: 2, votedFor: null, members: 3);
        Start(random: random, recovery: Recovery);
        Settle();
    }
}
