using Raft.Actors.Protocol;
using Raft.Actors.Tests.Fixtures;
using Xunit;

namespace Raft.Actors.Tests.Scenarios;

/// <summary>A follower answers linearizable queries with the leader's ReadIndex (dissertation §6.4).</summary>
public sealed class FollowerReadTests : RaftScenario
{
    [Fact]
    public void A_follower_requests_the_read_index_and_answers_when_it_has_applied_the_log_up_to_it()
    {
        FollowerOfN2();
        var id = Client.Asks(consistency: ReadConsistency.Follower);
        var request = N2.Expects<RequestReadIndex>();
        Grants(request, index: 2);
        Client.ExpectsNothing();
        N2.Appends(term: 1, (1, 1), [Entry(2, 1)], commit: 2);
        Assert.Equal(2, Client.ExpectsAnswer(id, "1:1@1 2:2@1").AppliedIndex.Value);
    }

    [Fact]
    public void It_answers_at_once_where_it_has_applied_as_far_already()
    {
        FollowerOfN2();
        var id = Client.Asks(consistency: ReadConsistency.Follower);
        Grants(N2.Expects<RequestReadIndex>(), index: 1);
        Client.ExpectsAnswer(id, "1:1@1");
    }

    [Fact]
    public void A_query_that_arrives_during_a_request_gets_its_own_at_once()
    {
        FollowerOfN2();
        var first = Client.Asks(consistency: ReadConsistency.Follower);
        var request = N2.Expects<RequestReadIndex>();
        var second = Client.Asks(consistency: ReadConsistency.Follower);
        var next = N2.Expects<RequestReadIndex>();
        Grants(request, index: 1);
        Client.ExpectsAnswer(first, "1:1@1");
        Client.ExpectsNothing();
        Grants(next, index: 1);
        Client.ExpectsAnswer(second, "1:1@1");
    }

    [Fact]
    public void With_four_requests_under_way_queries_share_the_next_and_an_answer_settles_all_earlier_ones()
    {
        FollowerOfN2();
        long[] ids = [.. Enumerable.Range(0, 6).Select(_ => Client.Asks(consistency: ReadConsistency.Follower))];
        var requests = N2.TakeAll().Cast<RequestReadIndex>().ToArray();
        Assert.Equal(4, requests.Length);

        Grants(requests[^1], index: 1);
        foreach (var id in ids[..4]) Client.ExpectsAnswer(id, "1:1@1");
        Client.ExpectsNothing();
        Grants((RequestReadIndex)Assert.Single(N2.TakeAll()), index: 1);
        foreach (var id in ids[4..]) Client.ExpectsAnswer(id, "1:1@1");
    }

    [Fact]
    public void A_leader_asks_the_follower_that_answered_first_and_a_dead_one_delays_one_read()
    {
        var term = EstablishedLeader();
        var id = Client.Asks();
        N2.Accepts(term, match: 1, N2.Expects<AppendEntries>().Round);
        Client.ExpectsAnswer(id, "");
        N3.TakeAll();

        id = Client.Asks();
        N2.Expects<AppendEntries>();
        N3.ExpectsNothing();
        Advance(HeartbeatInterval / 10);
        N3.Accepts(term, match: 1, N3.Expects<AppendEntries>().Round);
        Client.ExpectsAnswer(id, "");

        id = Client.Asks();
        N3.Accepts(term, match: 1, N3.Expects<AppendEntries>().Round);
        Client.ExpectsAnswer(id, "");
        N2.ExpectsNothing();
    }

    [Fact]
    public void An_answer_to_another_request_is_ignored()
    {
        FollowerOfN2();
        Client.Asks(consistency: ReadConsistency.Follower);
        var request = N2.Expects<RequestReadIndex>();
        Grants(request with { ReadId = request.ReadId + 1 }, index: 1);
        Grants(request with { ReadId = request.ReadId - 1 }, index: 1);
        Client.ExpectsNothing();
    }

    /// <summary>The answer to the previous request may still be under way and does not cover later writes.</summary>
    [Fact]
    public void After_a_restart_the_numbers_of_requests_are_others()
    {
        Store([Entry(1, 1)], term: 1, votedFor: null, members: 3);
        Start(random: new FixedRandom(0.5, 0.25, 0.5, 0.75));
        N2.Heartbeats(term: 1, (1, 1), commit: 1);
        Client.Asks(consistency: ReadConsistency.Follower);
        var before = N2.ExpectsAfterHeartbeats<RequestReadIndex>().ReadId;
        CrashAndRestart();
        N2.Heartbeats(term: 1, (1, 1), commit: 1);
        Client.Asks(consistency: ReadConsistency.Follower);
        Assert.NotEqual(before, N2.ExpectsAfterHeartbeats<RequestReadIndex>().ReadId);
    }

    [Fact]
    public void A_request_without_an_answer_is_repeated_after_a_heartbeat_interval()
    {
        FollowerOfN2();
        Client.Asks(consistency: ReadConsistency.Follower);
        var request = N2.Expects<RequestReadIndex>();
        HeartbeatIntervalPasses();
        Assert.Equal(request, N2.Expects<RequestReadIndex>());
    }

    [Fact]
    public void When_the_term_ends_the_queries_go_back_to_the_client()
    {
        FollowerOfN2();
        var id = Client.Asks(consistency: ReadConsistency.Follower);
        N3.Heartbeats(term: 2, (1, 1));
        Assert.Equal(id, Client.Expects<NotLeader>().RequestId);
    }

    [Fact]
    public void Without_a_leader_they_go_back_at_once()
    {
        Node(Terms(1));
        var id = Client.Asks(consistency: ReadConsistency.Follower);
        Assert.Equal(id, Client.Expects<NotLeader>().RequestId);
    }

    [Fact]
    public void At_the_limit_requests_are_refused()
    {
        FollowerOfN2("raft.max-pending-reads = 1");
        Client.Asks(consistency: ReadConsistency.Follower);
        var id = Client.Asks(consistency: ReadConsistency.Follower);
        Assert.Equal(id, Client.Expects<Overloaded>().RequestId);
        Grants(N2.Expects<RequestReadIndex>(), index: 1);
        Client.Expects<QueryAnswered>();
        Client.Asks(consistency: ReadConsistency.Follower);
        N2.Expects<RequestReadIndex>();
    }

    [Fact]
    public void A_leader_that_is_a_majority_with_the_follower_answers_at_once_after_telling_it_what_is_committed()
    {
        var term = EstablishedLeader();
        Requests(N2, term, readId: 7);
        Assert.Equal(1, N2.Expects<AppendEntries>().LeaderCommit.Value);
        Assert.Equal(1, N2.Expects<ReadIndexGranted>().Index.Value);

        Requests(N2, term, readId: 8);
        Assert.Equal(8, N2.Expects<ReadIndexGranted>().ReadId);
        N3.ExpectsNothing();
    }

    [Fact]
    public void With_five_voters_a_follower_does_not_confirm_its_leader()
    {
        Requests(N2, EstablishedLeader(members: 5), readId: 7);
        Assert.IsType<AppendEntries>(Assert.Single(N2.TakeAll()));
    }

    [Fact]
    public void A_follower_whose_journal_has_gone_back_does_not_confirm_its_leader()
    {
        var request = new RequestReadIndex(Cluster, N2.Id, new Term(EstablishedLeader()), ReadId: 7);
        N2.Sends(request with { Journal = new JournalStamp(Number: 0, Position: 9) });
        N2.ExpectsAfterHeartbeats<ReadIndexGranted>();

        N2.Sends(request with { ReadId = 8, Journal = new JournalStamp(Number: 0, Position: 5) });
        Assert.Empty(N2.TakeAll().OfType<ReadIndexGranted>());
    }

    [Fact]
    public void A_follower_that_awaits_its_readmission_does_not_confirm_its_leader()
    {
        var request = new RequestReadIndex(Cluster, N2.Id, new Term(EstablishedLeader()), ReadId: 7);
        N2.Sends(request with { Journal = new JournalStamp(Number: 5, Position: 1, AwaitsReadmission: true) });
        Assert.Empty(N2.TakeAll().OfType<ReadIndexGranted>());
    }

    [Fact]
    public void A_follower_that_is_behind_gives_back_a_query_that_can_go_to_the_leader()
    {
        FollowerOfN2();
        N3.Sends(new ClientQuery([new Query(5, default) { HasAlternative = true }], ReadConsistency.Follower));
        Grants(N2.Expects<RequestReadIndex>(), index: 2);
        Assert.Equal(new NotLeader(5), Assert.Single(N3.Expects<ClientReplies>().Replies));
    }

    [Fact]
    public void A_follower_that_awaits_its_readmission_gets_its_index_once_a_majority_has_confirmed_the_leader()
    {
        var term = EstablishedLeader();
        N2.Sends(new RequestReadIndex(Cluster, N2.Id, new Term(term), 7) { Journal = new(5, 1, AwaitsReadmission: true) });
        var round = N3.Expects<AppendEntries>().Round;
        N2.TakeAll();
        N3.Accepts(term, match: 1, round);
        Assert.Equal(
            new ReadIndexGranted(Cluster, N1, new Term(term), ReadId: 7, new LogIndex(1)),
            N2.ExpectsAfterHeartbeats<ReadIndexGranted>());
    }

    /// <summary>Hazard 12.</summary>
    [Fact]
    public void A_leader_that_has_committed_nothing_in_its_term_does_not_know_how_far()
    {
        var term = Leader(Terms(1, 1));
        Requests(N2, term, readId: 7);
        N2.ExpectsNothing();
        N3.Accepts(term, match: 3);
        var round = N3.TakeAll().OfType<AppendEntries>().Last().Round;
        N3.Accepts(term, match: 3, round);
        Assert.Equal(3, N2.ExpectsAfterHeartbeats<ReadIndexGranted>().Index.Value);
    }

    [Fact]
    public void A_request_of_an_older_term_is_not_answered()
    {
        var term = EstablishedLeader(term: 3);
        Requests(N2, term - 1, readId: 7);
        N3.ExpectsNothing();
    }

    [Fact]
    public void A_leader_answers_a_follower_read_like_a_linearizable_one()
    {
        var term = EstablishedLeader();
        var id = Client.Asks(consistency: ReadConsistency.Follower);
        N2.Accepts(term, match: 1, N2.Expects<AppendEntries>().Round);
        Client.ExpectsAnswer(id, "");
    }

    /// <summary>Messages to a follower that is down pile up in the network layer.</summary>
    [Fact]
    public void A_follower_that_is_many_rounds_behind_gets_heartbeats_alone()
    {
        var term = EstablishedLeader(settings: "raft.max-inflight-appends = 3");
        for (var i = 0; i < 8; i++)
        {
            var id = Client.Asks();
            var round = N2.Expects<AppendEntries>().Round;
            Advance(HeartbeatInterval / 10);
            N2.Accepts(term, match: 1, round);
            Client.ExpectsAnswer(id, "");
        }

        Assert.InRange(N3.TakeAll().Count, 1, 4);
        HeartbeatIntervalPasses();
        Assert.Single(N3.TakeAll());
    }

    [Fact]
    public void A_read_does_not_wait_for_the_answer_to_a_heartbeat()
    {
        var term = EstablishedLeader(settings: "raft.max-inflight-appends = 1");
        HeartbeatIntervalPasses();
        N2.Accepts(term, match: 1, N2.Expects<AppendEntries>().Round);
        HeartbeatIntervalPasses();
        N2.Expects<AppendEntries>();
        var id = Client.Asks();
        N2.Accepts(term, match: 1, N2.Expects<AppendEntries>().Round);
        Client.ExpectsAnswer(id, "");
    }

    private void FollowerOfN2(string settings = "")
    {
        Node(Terms(1), settings: settings);
        N2.Heartbeats(term: 1, (1, 1), commit: 1);
        N2.Expects<AppendAccepted>();
    }

    private void Grants(RequestReadIndex request, long index) =>
        N2.Sends(new ReadIndexGranted(Cluster, N2.Id, request.Term, request.ReadId, new LogIndex(index)));

    private static void Requests(Peer peer, long term, long readId) =>
        peer.Sends(new RequestReadIndex(Cluster, peer.Id, new Term(term), readId));
}
