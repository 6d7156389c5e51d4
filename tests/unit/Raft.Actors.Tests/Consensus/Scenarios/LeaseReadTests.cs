using Raft.Actors.Protocol;
using Raft.Actors.Reads;
using Raft.Actors.Tests.Fixtures;
using Xunit;

namespace Raft.Actors.Tests.Scenarios;

/// <summary>Reads that trust clocks (dissertation §6.4.1; hazards 12 and 13).</summary>
public sealed class LeaseReadTests : RaftScenario
{
    /// <summary>The lease is 500 ms × 0.9 / 1.1.</summary>
    private const string On = """
        raft { pre-vote = on, check-quorum = on, lease-reads = on, max-clock-drift = 0.1, leadership-preference = neutral }
        """;

    private static readonly TimeSpan Lease = TimeSpan.FromMilliseconds(409);

    [Fact]
    public void Within_its_lease_a_leader_needs_no_majority()
    {
        var term = LeaderWithLease();
        Advance(Lease);
        N2.TakeAll();
        Client.ExpectsAnswer(Client.Asks(consistency: ReadConsistency.Lease), "");
        Assert.Empty(N2.TakeAll());
        Assert.Equal((RaftRole.Leader, term), (Status().Role, Status().Term.Value));
    }

    [Fact]
    public void After_its_lease_it_needs_a_majority()
    {
        var term = LeaderWithLease();
        Advance(Lease + TimeSpan.FromMilliseconds(1));
        N2.TakeAll();
        var id = Client.Asks(consistency: ReadConsistency.Lease);
        Client.ExpectsNothing();
        N2.Accepts(term, match: 1, N2.Expects<AppendEntries>().Round);
        Client.ExpectsAnswer(id, "");
    }

    /// <summary>An answer proves what was true when the heartbeat was sent, not when the answer arrived.</summary>
    [Fact]
    public void The_lease_begins_when_the_heartbeat_was_sent()
    {
        var term = LeaderWithLease();
        HeartbeatIntervalPasses();
        var round = N2.TakeAll().OfType<AppendEntries>().Last().Round;
        Advance(Lease);
        N2.TakeAll();
        N2.Accepts(term, match: 1, round);
        Client.Asks(consistency: ReadConsistency.Lease);
        Client.ExpectsAnswer(1, "");
        Advance(TimeSpan.FromMilliseconds(1));
        N2.TakeAll();
        Client.Asks(consistency: ReadConsistency.Lease);
        Client.ExpectsNothing();
    }

    /// <summary>The voters of another leader could include it before the lease has ended.</summary>
    [Theory]
    [InlineData(499)]
    [InlineData(0)]
    public void A_follower_with_a_shorter_election_timeout_or_an_older_version_starts_no_lease(int milliseconds)
    {
        var term = Elect();
        N2.Accepts(term, match: 1, round: 1, keepsLeaderFor: TimeSpan.FromMilliseconds(milliseconds));
        N2.TakeAll();
        var id = Client.Asks(consistency: ReadConsistency.Lease);
        Client.ExpectsNothing();
        N2.Accepts(term, match: 1, N2.Expects<AppendEntries>().Round);
        Client.ExpectsAnswer(id, "");
        Client.ExpectsAnswer(Client.Asks(consistency: ReadConsistency.Lease), "");
    }

    [Fact]
    public void The_votes_of_an_election_are_no_lease()
    {
        Elect();
        Client.Asks(consistency: ReadConsistency.Lease);
        Client.ExpectsNothing();
    }

    /// <summary>Hazard 12.</summary>
    [Fact]
    public void Before_an_entry_of_its_own_term_is_committed_there_is_no_lease()
    {
        var term = Elect();
        foreach (var peer in new[] { N2, N3 }) peer.Accepts(term, match: 0, round: 1);
        Client.Asks(consistency: ReadConsistency.Lease);
        Client.ExpectsNothing();
    }

    /// <summary>Hazard 13: the target waits for no election timeout, and may get TimeoutNow at any time.</summary>
    [Fact]
    public void No_lease_survives_a_transfer_not_even_an_abandoned_one()
    {
        var term = LeaderWithLease();
        Tell(new TransferLeadership(N2.Id), N3.Ref);
        N2.ExpectsAfterHeartbeats<TimeoutNow>();
        Client.Asks(consistency: ReadConsistency.Lease);
        Client.ExpectsNothing();
        N2.Accepts(term, match: 1, Round());
        Client.ExpectsAnswer(1, "");

        for (var i = 0; i < 11; i++)
        {
            HeartbeatIntervalPasses();
            N2.Accepts(term, match: 1, Round());
        }

        Assert.Equal(RaftRole.Leader, Status().Role);
        Client.Asks(consistency: ReadConsistency.Lease);
        Client.ExpectsNothing();
    }

    [Fact]
    public void A_successor_campaigns_only_when_work_of_the_leaders_process_has_the_leadership_no_more()
    {
        var term = LeaderWithLease();
        N3.Sends(LeaseLeadership.Instance);
        Assert.Equal(term, N3.ExpectsAfterHeartbeats<LeadershipLease>().Term.Value);

        Tell(new TransferLeadership(N2.Id), N3.Ref);
        Assert.DoesNotContain(N2.TakeAll(), message => message is TimeoutNow);
        N3.Sends(LeaseLeadership.Instance);
        Assert.Equal(LeadershipLease.None, N3.ExpectsAfterHeartbeats<LeadershipLease>());

        Advance(Lease);
        HeartbeatIntervalPasses();
        N2.ExpectsAfterHeartbeats<TimeoutNow>();
    }

    /// <summary>The leader is one of the majority on which its lease rests.</summary>
    [Fact]
    public void A_leader_that_steps_down_votes_only_when_work_of_its_process_has_the_leadership_no_more()
    {
        var term = LeaderWithLease();
        Assert.Equal(term, AskForLeadership().Term.Value);
        N3.Sends(new AppendOutdated(Cluster, N3.Id, new Term(term + 1)));
        Assert.Equal(RaftRole.Follower, Status().Role);

        Advance(Lease);
        N3.AsksForVote(term + 1, lastIndex: 1, lastTerm: term);
        Assert.Equal(VoteDenial.LeaderIsKnown, N3.Expects<VoteDenied>().Reason);

        Advance(TimeSpan.FromMilliseconds(1));
        N3.AsksForVote(term + 1, lastIndex: 1, lastTerm: term);
        N3.Expects<VoteGranted>();
    }

    [Fact]
    public void After_a_failed_transfer_the_leader_is_elected_again_so_that_its_work_can_run()
    {
        var term = LeaderWithLease();
        Tell(new TransferLeadership(N2.Id), N3.Ref);
        N2.ExpectsAfterHeartbeats<TimeoutNow>();
        for (var i = 0; i < 11; i++)
        {
            HeartbeatIntervalPasses();
            N3.Accepts(term, match: 1, Round());
        }

        Assert.Equal(LeadershipLease.None, AskForLeadership());
        Assert.Equal((RaftRole.Candidate, term + 1), (Status().Role, Status().Term.Value));
        Assert.True(N3.ExpectsAfterHeartbeats<RequestVote>().IsTransfer);
        N3.Votes(term + 1);
        N3.Accepts(term + 1, match: 2, round: 1);
        Assert.Equal(term + 1, AskForLeadership().Term.Value);
    }

    [Fact]
    public void With_leases_off_lease_reads_are_refused()
    {
        EstablishedLeader();
        Client.Asks(consistency: ReadConsistency.Lease);
        Assert.Equal(
            "Lease reads are off. Use linearizable reads, or set raft.lease-reads = on.",
            Client.Expects<RequestRefused>().Reason);
    }

    [Fact]
    public void A_follower_has_no_lease()
    {
        Node(Terms(1), settings: On);
        N2.Heartbeats(term: 1, (1, 1));
        var id = Client.Asks(consistency: ReadConsistency.Lease);
        Assert.Equal(id, Client.Expects<NotLeader>().RequestId);
    }

    /// <summary>The lease rests on n2. Without its vote, voters with a shorter timeout could elect a leader sooner.</summary>
    [Theory]
    [InlineData(499, 2)]
    [InlineData(500, 3)]
    public void Voters_that_promise_less_decide_alone_only_after_the_lease_of_leader_work(int milliseconds, long entries)
    {
        var term = Elect();
        void Accept(Peer peer, long match) =>
            peer.Sends(new AppendAccepted(Cluster, peer.Id, new Term(term), new LogIndex(match), 1)
            {
                Features = default(FeatureSet),
                KeepsLeaderFor = TimeSpan.FromMilliseconds(peer == N3 ? milliseconds : 500),
            });
        AskForLeadership();
        Accept(N2, match: 1);
        Accept(N3, match: 1);
        Assert.NotEqual(LeadershipLease.None, AskForLeadership());
        N2.Sends(new ChangeMembers(MembersChange.Remove(N2.Id)));
        Accept(N3, match: 2);
        Assert.Equal((2, entries), (Status().CommitIndex.Value, Status().LastLogIndex.Value));

        for (var beat = 0; beat < 5; beat++) HeartbeatIntervalPasses();

        Assert.Equal(3, Status().LastLogIndex.Value);
    }

    private LeadershipLease AskForLeadership()
    {
        Settle();
        N3.Sends(LeaseLeadership.Instance);
        return N3.ExpectsAfterHeartbeats<LeadershipLease>();
    }

    private long Elect()
    {
        Node(settings: On);
        Advance(ElectionTimeout);
        N2.Sends(new PreVoteGranted(Cluster, N2.Id, Term.Zero, N2.Expects<RequestPreVote>().Attempt));
        N2.Expects<RequestVote>();
        N2.Votes(term: 1);
        Assert.Equal(RaftRole.Leader, Status().Role);
        return 1;
    }

    private long LeaderWithLease()
    {
        var term = Elect();
        N2.Accepts(term, match: 1, round: 1);
        N2.TakeAll();
        return term;
    }

    private long Round() => N2.TakeAll().OfType<AppendEntries>().Last().Round;
}
