using Raft.Actors.Membership;
using Raft.Actors.Protocol;
using Xunit;

namespace Raft.Actors.Tests.Membership;

/// <summary>The steps of a change of the members (Raft §6, dissertation ch. 4).</summary>
public sealed class MembersPlanTests
{
    private static readonly NodeId N1 = new("n1");
    private static readonly NodeId N2 = new("n2");
    private static readonly NodeId N3 = new("n3");
    private static readonly NodeId N4 = new("n4");

    private static readonly ClusterConfiguration Three = ClusterConfiguration.First([N1, N2, N3], []);

    private static readonly ConfiguredMember Outsider = new(N4, 44, "10.0.0.4:4053");

    [Theory]
    [InlineData(MembersChangeKind.Add, true)]
    [InlineData(MembersChangeKind.AddLearner, false)]
    public void A_new_node_begins_as_a_learner(MembersChangeKind kind, bool willVote)
    {
        var next = Next(Three, new MembersChange(kind, N4), Outsider);

        Assert.Equal(Outsider with { WillVote = willVote }, Assert.Single(next.Learners));
        Assert.Equal([N1, N2, N3], next.VoterIds);
        Assert.Equal(willVote, next.IsChanging);
    }

    [Fact]
    public void A_learner_gets_its_vote_in_two_steps()
    {
        var joint = MembersPlan.Promote(
            Next(Three, MembersChange.Add(N4), Outsider), Outsider with { WillVote = true });
        Assert.Equal("n1, n2, n3, n4 together with n1, n2, n3", joint.ToString());
        Assert.Equal(Outsider, joint.Voters[^1]);

        var after = MembersPlan.Leave(joint);

        Assert.Equal("n1, n2, n3, n4", after.ToString());
        Assert.False(after.IsChanging);
    }

    [Fact]
    public void A_node_replaces_a_voter_when_it_has_caught_up()
    {
        var learning = Next(Three, MembersChange.Replace(N2, N4), Outsider);
        Assert.Equal(N2, learning.Candidate?.Replaces);

        Assert.Equal("n1, n3, n4 together with n1, n2, n3", MembersPlan.Promote(learning, learning.Candidate!).ToString());
    }

    [Fact]
    public void A_voter_leaves_in_two_steps_and_a_learner_in_one()
    {
        Assert.Equal("n1, n3 together with n1, n2, n3", Next(Three, MembersChange.Remove(N2)).ToString());

        var learning = Next(Three, MembersChange.AddLearner(N4), Outsider);
        Assert.Equal("n1, n2, n3", Next(learning, MembersChange.Remove(N4)).ToString());
    }

    [Fact]
    public void Only_the_removal_of_its_learner_interrupts_a_change()
    {
        var learning = Next(Three, MembersChange.Add(N4), Outsider);

        Assert.Equal(MembersRefusal.Conflict, Refusal(learning, MembersChange.Remove(N2)));
        Assert.Equal(MembersRefusal.Conflict, Refusal(Next(Three, MembersChange.Remove(N2)), MembersChange.Remove(N3)));
        Assert.False(Next(learning, MembersChange.Remove(N4)).IsChanging);
    }

    [Fact]
    public void Impossible_changes_are_refused()
    {
        var learning = Next(Three, MembersChange.AddLearner(N4), Outsider);

        Assert.Equal(MembersRefusal.NoSuchNode, Refusal(Three, MembersChange.Add(N4)));
        Assert.Equal(MembersRefusal.NoSuchNode, Refusal(Three, MembersChange.Remove(N4)));
        Assert.Equal(MembersRefusal.NoSuchNode, Refusal(Three, MembersChange.Promote(N4)));
        Assert.Equal(MembersRefusal.NoSuchNode, Refusal(Three, MembersChange.Replace(N4, N1)));
        Assert.Equal(MembersRefusal.Invalid, Refusal(Three, MembersChange.Add(N1)));
        Assert.Equal(MembersRefusal.Invalid, Refusal(Three, MembersChange.Promote(N1)));
        Assert.Equal(MembersRefusal.Invalid, Refusal(learning, MembersChange.Add(N4)));
        Assert.Equal(MembersRefusal.Invalid, Refusal(ClusterConfiguration.First([N1], []), MembersChange.Remove(N1)));
    }

    private static ClusterConfiguration Next(
        ClusterConfiguration current, MembersChange change, ConfiguredMember? nonMember = null)
    {
        var (next, refused) = MembersPlan.Begin(current, change, nonMember);
        Assert.Null(refused);
        return next!;
    }

    private static MembersRefusal? Refusal(ClusterConfiguration current, MembersChange change) =>
        MembersPlan.Begin(current, change, nonMember: null).Refused?.Refusal;
}
