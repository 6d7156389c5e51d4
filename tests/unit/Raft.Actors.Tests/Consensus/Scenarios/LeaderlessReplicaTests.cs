using Raft.Actors.Tests.Fixtures;
using Xunit;

namespace Raft.Actors.Tests.Scenarios;

/// <summary>What a stale backup gets from the last replica of a placed group.</summary>
public sealed class LeaderlessReplicaTests : RaftScenario
{
    [Fact]
    public void A_placed_replica_that_finds_no_leader_has_exactly_the_committed_entries_after_a_restart()
    {
        Node(settings: "raft { placement = on, pre-vote = on, check-quorum = on }");
        N2.Appends(term: 1, previous: default, Terms(1, 1, 1));
        Settle();
        N2.Heartbeats(term: 1, previous: (3, 1), commit: 2);
        Advance(ElectionTimeout);
        Advance(ElectionTimeout);
        Settle();

        CrashAndRestart();

        Assert.Equal(["1:1@1", "2:2@1"], Applied);
        Assert.Equal([1, 1, 1], LogTerms());
    }
}
