using Raft.Actors.Membership;
using Raft.Actors.Protocol;
using Xunit;

namespace Raft.Actors.Tests.Membership;

/// <summary>What a leader changes by itself (<c>raft.join</c>, <c>raft.max-voters</c>, <c>raft.dead-node-timeout</c>).</summary>
public sealed class MembersPolicyTests
{
    private static readonly NodeId N1 = new("n1");
    private static readonly NodeId N2 = new("n2");
    private static readonly NodeId N3 = new("n3");
    private static readonly NodeId N4 = new("n4");
    private static readonly NodeId N5 = new("n5");

    private readonly MembersPolicy _policy = new(MinVoters: 2, MaxVoters: 3, TimeSpan.FromMinutes(1));

    [Fact]
    public void A_node_that_joins_gets_a_vote_as_long_as_there_are_too_few()
    {
        Assert.Equal(MembersChange.Add(N4) with { IsByItself = true }, Next([N1, N2], [], joining: N4));
        Assert.Equal(MembersChange.AddLearner(N4) with { IsByItself = true }, Next([N1, N2, N3], [], joining: N4));
        Assert.Null(Next([N1, N2, N3], []));
    }

    [Fact]
    public void A_spare_takes_the_place_of_a_voter_that_is_gone() =>
        Assert.Equal(MembersChange.Replace(N2, N4), Next([N1, N2, N3], [Spare(N4)], joining: N5, gone: N2));

    [Fact]
    public void A_spare_gets_a_vote_when_there_are_too_few() =>
        Assert.Equal(MembersChange.Promote(N4), Next([N1, N2], [Spare(N4)]));

    [Fact]
    public void Voters_that_are_gone_are_removed_down_to_the_least_number()
    {
        Assert.Equal(MembersChange.Remove(N3), Next([N1, N2, N3], [], gone: N3));
        Assert.Null(Next([N1, N2], [], gone: N2));
    }

    [Fact]
    public void A_spare_that_is_gone_is_removed_and_an_operators_learner_is_left_alone()
    {
        Assert.Equal(MembersChange.Remove(N4), Next([N1, N2, N3], [Spare(N4)], gone: N4));
        Assert.Null(Next([N1, N2], [Spare(N4) with { IsSpare = false }]));
        Assert.Null(Next([N1, N2], [Spare(N4) with { IsSpare = false }], gone: N4));
    }

    [Fact]
    public void A_spare_that_is_gone_before_it_gets_its_vote_does_not_block_other_changes()
    {
        var candidate = Spare(N4) with { WillVote = true };

        Assert.Equal(MembersChange.Remove(N4), Next([N1, N2], [candidate], joining: N5, gone: N4));
        Assert.Null(Next([N1, N2], [candidate], joining: N5));
        Assert.Null(Next([N1, N2], [candidate with { IsSpare = false }], gone: N4));
    }

    [Fact]
    public void Without_a_timeout_nobody_is_gone() =>
        Assert.Null((_policy with { DeadNodeTimeout = TimeSpan.Zero }).Next(
            Members([N1, N2, N3], []), joining: null, _ => TimeSpan.FromDays(1)));

    private MembersChange? Next(
        NodeId[] voters, ConfiguredMember[] learners, NodeId? joining = null, NodeId? gone = null) =>
        _policy.Next(Members(voters, learners), joining, node => TimeSpan.FromMinutes(node == gone ? 2 : 0));

    private static ClusterConfiguration Members(NodeId[] voters, ConfiguredMember[] learners) =>
        new([.. voters.Select(v => new ConfiguredMember(v, 0, ""))], [], learners);

    private static ConfiguredMember Spare(NodeId node) => new(node, 0, "") { IsSpare = true };
}
