using Raft.Actors.Protocol;
using Raft.Actors.Tests.Fixtures;
using Xunit;

namespace Raft.Actors.Tests.Scenarios;

/// <summary>Two processes run with the name of one node, as after a machine was cloned (docs/design/lost-journals.md).</summary>
public sealed class NameConflictTests : RaftScenario
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    [Fact]
    public void A_node_whose_name_is_taken_halts_if_no_leader_contacts_it()
    {
        Node(log: Terms(1));
        N2.Sends(Taken());
        Settle();
        AdvanceUnwatched(Patience);
        N2.Sends(Taken());

        Assert.StartsWith(
            "another process is running as n1 at 127.0.0.1:4059.", HaltReason(), StringComparison.Ordinal);
    }

    /// <summary>It has moved to another address, and the leader had heard it at the old one just before.</summary>
    [Fact]
    public void A_node_that_a_leader_contacts_meanwhile_goes_on()
    {
        Node(log: Terms(1));
        N2.Sends(Taken());
        N2.Heartbeats(1, previous: (1, 1));
        Settle();
        AdvanceUnwatched(Patience);
        N2.Sends(Taken());

        Assert.Equal(N1, Status().NodeId);
    }

    [Fact]
    public void A_leader_tells_a_member_that_it_hears_and_that_looks_for_a_leader_that_its_name_is_taken()
    {
        var term = EstablishedLeader();
        HeartbeatIntervalPasses();
        N2.Accepts(term, match: 1, round: 1);
        N2.TakeAll();

        N2.Sends(new RequestPreVote(Cluster, N2.Id, new Term(term), 1, new LogIndex(1), new Term(term)));
        N3.Sends(new RequestPreVote(Cluster, N3.Id, new Term(term), 1, new LogIndex(1), new Term(term)));

        Assert.NotEmpty(Assert.Single(N2.TakeAll().OfType<ClusterExists>()).NameTakenAt);
        Assert.Empty(N3.TakeAll().OfType<ClusterExists>());
    }

    /// <summary>A leader hears it over a slow connection, and it hears no leader.</summary>
    [Fact]
    public void A_node_whose_own_address_has_its_name_goes_on()
    {
        Node(log: Terms(1));
        N2.Sends(Taken("127.0.0.1:1"));
        Settle();
        AdvanceUnwatched(Patience);
        N2.Sends(Taken("127.0.0.1:1"));

        Assert.Equal(N1, Status().NodeId);
    }

    private ClusterExists Taken(string at = "127.0.0.1:4059") =>
        new(Cluster, N2.Id, [N1, N2.Id, N3.Id]) { IsFromLeader = true, NameTakenAt = at };
}
