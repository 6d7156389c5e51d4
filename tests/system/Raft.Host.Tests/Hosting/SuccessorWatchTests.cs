using Raft.Actors.Monitoring;
using Raft.Actors.Protocol;
using Raft.Host.Hosting;
using Xunit;

namespace Raft.Host.Tests.Hosting;

/// <summary>When a gateway may leave its cluster for another one (docs/design/bootstrap.md).</summary>
public sealed class SuccessorWatchTests
{
    private static readonly ClusterId Old = new("old");
    private static readonly ClusterId New = new("new");
    private static readonly TimeSpan Later = SuccessorWatch.Timeout;

    private readonly SuccessorWatch _watch = new(gateway: null!, own: () => Old);

    public SuccessorWatchTests() => Assert.Null(See(TimeSpan.Zero, Node(1, Old), Node(2, Old), Node(3, Old)));

    [Fact]
    public void A_majority_of_its_nodes_that_belong_to_another_cluster_for_long_enough_are_a_successor()
    {
        Assert.Null(See(TimeSpan.Zero, Node(1, New), Node(2, New)));
        Assert.Equal(New, See(Later, Node(1, New), Node(2, New)));
    }

    [Fact]
    public void One_node_that_still_belongs_to_the_old_cluster_prevents_it()
    {
        Assert.Null(See(TimeSpan.Zero, Node(1, New), Node(2, New)));
        Assert.Null(See(Later, Node(1, New), Node(2, New), Node(3, Old)));
        Assert.Null(See(2 * Later, Node(1, New), Node(2, New)));
    }

    /// <summary>Such a cluster is met through a shared lighthouse while the gateway's own is down.</summary>
    [Fact]
    public void Nodes_with_the_same_names_at_other_addresses_are_no_successor()
    {
        Assert.Null(See(TimeSpan.Zero, Node(1, New, "b"), Node(2, New, "b"), Node(3, New, "b")));
        Assert.Null(See(Later, Node(1, New, "b"), Node(2, New, "b"), Node(3, New, "b")));
    }

    [Fact]
    public void One_wrong_address_is_no_successor()
    {
        Assert.Null(See(TimeSpan.Zero, Node(1, New)));
        Assert.Null(See(Later, Node(1, New)));
    }

    [Fact]
    public void A_repetition_of_the_recovery_that_began_its_cluster_is_no_successor()
    {
        var (own, repetition) = (RecoveryIds.Of(New, 1), RecoveryIds.Of(New, 2));
        Assert.Null(_watch.Successor(own, [Node(1, own)], TimeSpan.Zero));

        Assert.Null(_watch.Successor(own, [Node(1, repetition), Node(2, repetition)], TimeSpan.Zero));
        Assert.Null(_watch.Successor(own, [Node(1, repetition), Node(2, repetition)], Later));
    }

    private ClusterId? See(TimeSpan now, params NodeView[] nodes) => _watch.Successor(Old, nodes, now);

    private static NodeView Node(int number, ClusterId cluster, string host = "a")
    {
        var members = Enumerable.Range(1, 3).Select(i => new MemberStatus(new NodeId($"n{i}"), $"{host}:{i}")).ToArray();
        var self = members[number - 1];
        return new NodeView(
            self,
            new NodeStatus(
                self.NodeId, cluster, new GroupId("default"), RaftRole.Follower, new Term(1), VotedFor: null, LeaderId: null,
                LogIndex.Zero, LogIndex.Zero, LogIndex.Zero, Term.Zero, LogIndex.Zero, LogIndex.Zero, members, LogIndex.Zero),
            Down: null);
    }
}
