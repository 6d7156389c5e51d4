using Raft.Actors.Configuration;
using Raft.Actors.Events;
using Raft.Actors.Protocol;
using Raft.Actors.Tests.Fixtures;
using Xunit;

namespace Raft.Actors.Tests.Scenarios;

/// <summary>A majority is gone for good, and an operator continues the cluster from n1 (docs/design/lost-journals.md).</summary>
public sealed class ClusterRecoveryTests : RaftScenario
{
    private static readonly ClusterRecovery Recovery = new(new ClusterId("recovered"), [new NodeId("n4"), new NodeId("n5")]);

    [Fact]
    public void The_node_leads_a_new_cluster_alone_and_commits_its_whole_log()
    {
        Recover();
        Advance(ElectionTimeout);

        var status = Status();
        Assert.Equal((Recovery.Cluster, RaftRole.Leader), (status.ClusterId, status.Role));
        Assert.Equal(N1, Assert.Single(status.Members).NodeId);
        Assert.Equal(["n4", "n5"], status.Learners.Where(l => l.WillVote).Select(l => l.NodeId.Value));
        Assert.Equal([1, 2, 3, 4], LogTerms());
        Assert.Equal(status.LastLogIndex, status.CommitIndex);
    }

    [Fact]
    public void The_recovery_happens_once_and_survives_a_restart()
    {
        Recover();
        CrashAndRestart();

        Assert.Equal(Recovery.Cluster, Status().ClusterId);
        Assert.Single(Disk.Events.OfType<ClusterRecovered>());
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

    private void Recover()
    {
        Store(Terms(1, 2), term: 2, votedFor: null, members: 3);
        Start(recovery: Recovery);
        Settle();
    }
}
