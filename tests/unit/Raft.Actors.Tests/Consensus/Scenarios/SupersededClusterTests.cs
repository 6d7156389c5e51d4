using Raft.Actors.Protocol;
using Raft.Actors.Tests.Fixtures;
using Xunit;

namespace Raft.Actors.Tests.Scenarios;

public sealed class SupersededClusterTests : RaftScenario
{
    [Fact]
    public void A_leader_that_meets_the_recovered_cluster_steps_down_and_campaigns_no_more()
    {
        Node(term: 1);
        Advance(ElectionTimeout);
        N2.Votes(term: 2);
        Assert.Equal(RaftRole.Leader, Status().Role);

        N3.Sends(new RpcRefused(Cluster.SuccessorAt(N3.Id), N3.Id, new Term(99), "Another cluster."));
        Advance(3 * ElectionTimeout);

        Assert.True(Status() is { Role: RaftRole.Follower, Term.Value: 2, IsRemoved: true });
    }
}
