using Raft.Actors.Events;
using Raft.Actors.Protocol;
using Raft.Actors.Tests.Fixtures;
using Xunit;

namespace Raft.Actors.Tests.Scenarios;

/// <summary>The settings make n1 a cluster of one. That cluster may have grown since, and n1 may have lost its disk.</summary>
public sealed class BootstrapAloneTests : BootstrapScenario
{
    private const string DrawsId = "raft.cluster-id = \"\"";
    private static readonly ClusterId Grown = new("grown");

    [Fact]
    public void A_blank_node_asks_and_listens_before_it_bootstraps_a_cluster_of_one()
    {
        Start(members: 1);
        AdvanceBy(5);

        Assert.Contains(N2.TakeAll(), word => word is BootstrapPresence);
        Assert.Contains("listens", WhyAbsent(), StringComparison.Ordinal);
        AdvanceBy(1);
        Assert.Equal(N1, Assert.Single(Status().Members).NodeId);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_leader_or_a_candidate_that_the_settings_do_not_name_keeps_it_from_bootstrapping(bool isLeader)
    {
        Start(members: 1, DrawsId);

        for (var i = 0; i < 10; i++)
        {
            N2.Sends(isLeader ? Heartbeat(Grown) : new RequestVote(Grown, N2.Id, new Term(9), new LogIndex(9), new Term(9)));
            AdvanceBy(1);
        }

        Assert.DoesNotContain(Disk.Events, e => e is ClusterFormed);
    }

    [Fact]
    public void It_rejoins_the_cluster_that_has_it_as_a_member()
    {
        Start(members: 1, DrawsId);

        N2.Sends(Existence(Grown, N2));
        N3.Sends(Existence(Grown, N3));

        Assert.Equal((Grown, true), (Status().ClusterId, Status().AwaitsReadmission));
    }

    [Theory]
    [InlineData("grown")]
    [InlineData("test-cluster")]
    public void A_cluster_of_one_stops_serving_when_the_leader_of_another_has_its_node_as_a_member(string other)
    {
        EstablishedLeader(members: 1);
        N2.Sends(Heartbeat(new ClusterId(other)));
        N2.Expects<RpcRefused>();

        N2.Sends(Existence(new ClusterId(other), N2));
        NodeStops();
        AdvanceUnwatched(TimeSpan.FromMinutes(1));

        Assert.Contains($"n2 leads cluster {other} of n1, n2, n3", Down().Reason, StringComparison.Ordinal);
        Assert.False(Down().IsHalted);
    }

    [Fact]
    public void A_cluster_of_several_goes_on_when_another_one_has_a_wrong_address()
    {
        EstablishedLeader();

        N2.Sends(Existence(Grown, N2));

        Assert.Equal(RaftRole.Leader, Status().Role);
    }

    /// <summary>They expect other members, so they may found a cluster without it.</summary>
    [Fact]
    public void Once_its_settings_name_three_members_nodes_with_other_settings_do_not_let_it_lead()
    {
        Store([], term: 1, votedFor: null, members: 1);
        Start(members: 3);
        RaftRole RoleAfterPresence(int expect)
        {
            foreach (var peer in new[] { N2, N3 }) peer.Sends(new BootstrapPresence(ParticipantOf(peer), expect));
            Advance(ElectionTimeout);
            return Status().Role;
        }

        Assert.Equal((RaftRole.Follower, RaftRole.Leader), (RoleAfterPresence(expect: 2), RoleAfterPresence(expect: 3)));
    }

    private AppendEntries Heartbeat(ClusterId cluster) =>
        new(cluster, N2.Id, new Term(9), new LogIndex(9), new Term(9), [], LogIndex.Zero, round: 1) { HasChangedMembers = true };

    private ClusterExists Existence(ClusterId cluster, Peer from)
    {
        NodeId[] voters = [N1, N2.Id, N3.Id];
        return new ClusterExists(cluster, from.Id, voters)
        {
            Members = new ClusterConfiguration([.. voters.Select(v => new ConfiguredMember(v, Journal: 7, ""))], [], []),
            IsFromLeader = from == N2,
        };
    }
}
