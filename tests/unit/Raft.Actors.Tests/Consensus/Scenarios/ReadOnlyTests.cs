using Raft.Actors.Protocol;
using Raft.Actors.Tests.Fixtures;
using Xunit;

namespace Raft.Actors.Tests.Scenarios;

/// <summary>A node whose disk takes no commands (<c>RaftSettings.WhyReadOnly</c>; docs/design/journal.md).</summary>
public sealed class ReadOnlyTests : RaftScenario
{
    private const string Full = "its disk is full";

    [Fact]
    public void A_leader_whose_followers_are_no_better_refuses_commands_with_the_reason_and_serves_reads()
    {
        var term = EstablishedLeader();
        WhyReadOnly = Full;
        foreach (var follower in new[] { N2, N3 }) Answers(follower, term, LeadershipPreference.Avoid);

        Client.Proposes("a");
        Assert.Equal("n1 leads and accepts no writes: its disk is full.", Client.Expects<ReadOnly>().Reason);
        Assert.Equal((1, Full), (Status().LastLogIndex.Value, Status().WhyReadOnly));
        Client.Asks("q");
        Answers(N2, term, LeadershipPreference.Avoid, N2.ExpectsAfterHeartbeats<AppendEntries>().Round);
        Client.Expects<QueryAnswered>();

        WhyReadOnly = null;
        Client.Proposes("a");
        Assert.Equal(2, Status().LastLogIndex.Value);
    }

    [Fact]
    public void A_leader_makes_way_for_a_follower_with_a_working_disk_and_sends_clients_there()
    {
        var term = EstablishedLeader();
        WhyReadOnly = Full;
        for (var i = 0; i < 11; i++)
        {
            HeartbeatIntervalPasses();
            Answers(N2, term, LeadershipPreference.Neutral);
        }

        Client.Proposes("a");
        Client.Expects<NotLeader>();
        Assert.NotEmpty(N2.TakeAll().OfType<TimeoutNow>());
    }

    [Fact]
    public void A_follower_tells_its_leader_that_another_node_should_lead()
    {
        Node(Terms(1));
        WhyReadOnly = Full;
        N2.Heartbeats(term: 1, (1, 1));
        Assert.Equal(LeadershipPreference.Avoid, N2.ExpectsAccepted(match: 1).Preference);
    }

    private static void Answers(Peer follower, long term, LeadershipPreference preference, long round = 1) =>
        follower.Sends(new AppendAccepted(Cluster, follower.Id, new Term(term), new LogIndex(1), round, preference));
}
