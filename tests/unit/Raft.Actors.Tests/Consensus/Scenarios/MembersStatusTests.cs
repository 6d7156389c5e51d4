using Raft.Actors.Membership;
using Raft.Actors.Protocol;
using Raft.Actors.Serialization;
using Raft.Actors.Tests.Fixtures;
using Xunit;

namespace Raft.Actors.Tests.Scenarios;

/// <summary>What a leader reports about a change of the members (docs/design/members.md).</summary>
public sealed class MembersStatusTests : RaftScenario
{
    [Fact]
    public void With_placement_a_leader_refuses_every_change_that_is_not_the_planners()
    {
        Node(settings: "raft { placement = on, pre-vote = on, check-quorum = on }");
        Advance(ElectionTimeout);
        N2.Sends(new PreVoteGranted(Cluster, N2.Id, Term.Zero, N2.Expects<RequestPreVote>().Attempt));
        N2.Expects<RequestVote>();
        N2.Votes(term: 1);
        N3.TakeAll();
        var (n4, forced) = (new NodeId("n4"), MembersChange.Remove(N2.Id) with { IsForced = true });

        foreach (var change in new[] { MembersChange.Add(n4), MembersChange.Replace(N1, n4), forced })
        {
            N3.Sends(new ChangeMembers(change));
            Assert.Equal(new MembersRefused(MembersRefusal.Invalid, MembersPolicy.LeftToPlanner), N3.Expects<MembersRefused>());
        }
    }

    /// <summary>Until then, the leader refuses the next change.</summary>
    [Fact]
    public void The_members_are_changing_until_the_last_entry_of_the_change_is_committed()
    {
        var members = new ClusterConfiguration([Voter(N1), Voter(N2.Id), Voter(N3.Id)], [], []);
        var entry = new LogEntry(new LogIndex(1), new Term(1), EntryKind.Configuration, MembersCodec.Encode(members));
        var term = Leader([entry]);
        Assert.True(Status().IsChangingMembers);

        N2.Accepts(term, match: 2);

        Assert.False(Status().IsChangingMembers);
    }

    private static ConfiguredMember Voter(NodeId node) => new(node, Journal: 0, Address: "");
}
