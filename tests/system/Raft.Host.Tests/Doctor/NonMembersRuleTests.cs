using Raft.Actors.Doctor;
using Raft.Actors.Groups;
using Raft.Actors.Monitoring;
using Raft.Actors.Protocol;
using Xunit;
using static Raft.Host.Tests.Doctor.Facts;

namespace Raft.Host.Tests.Doctor;

/// <summary>Nodes without a vote are named, with what to do about them.</summary>
public sealed class NonMembersRuleTests
{
    private static readonly NodeId N4 = new("n4");
    private static readonly LearnerStatus Learner = new(N4, "10.0.0.4:4053")
    {
        WillVote = true,
        IsReached = true,
        CaughtUpPercent = 40,
    };

    [Fact]
    public void With_placement_the_advice_names_no_command_that_would_be_refused()
    {
        var waiting = Outside(new NodeDown(N4, "it has no cluster yet", IsHalted: false));
        var facts = Healthy with { Nodes = [.. Healthy.Nodes.Take(2), Healthy.Nodes[2] with { Status = null }, waiting] };

        var advice = string.Concat(MembersRule.Check(facts with { IsPlaced = true }).Select(finding => finding.Advice));

        Assert.Contains("raft drain n3", advice, StringComparison.Ordinal);
        Assert.DoesNotContain("raft members", advice, StringComparison.Ordinal);
    }

    [Fact]
    public void A_node_that_waits_outside_can_be_added()
    {
        var facts = Healthy with
        {
            Nodes = [.. Healthy.Nodes, Outside(new NodeDown(N4, "it has no cluster yet", IsHalted: false))],
            Akka = [.. Healthy.Akka, new AkkaMember("10.0.0.4:4053", N4, "up", ["raft"], IsReachable: true)],
        };

        Expect(
            MembersRule.Check(facts), Severity.Note, N4,
            "n4 is not a member of the group: it has no cluster yet.", "raft members add n4");
        Assert.Equal(Severity.Ok, Assert.Single(AkkaRule.Check(facts)).Severity);
    }

    [Fact]
    public void A_node_that_halted_outside_is_a_problem() => Expect(
        MembersRule.Check(Healthy with
        {
            Nodes = [.. Healthy.Nodes, Outside(new NodeDown(N4, "the journal is damaged", IsHalted: true))],
        }),
        Severity.Problem, N4, "n4 halted", "remove the cause");

    [Fact]
    public void A_removed_node_is_told_and_its_view_of_the_members_does_not_count()
    {
        var members = Healthy.Nodes[0].Status!.Members.Take(2).ToArray();
        var facts = Healthy
            .With(N1, s => s with { Members = members })
            .With(N2, s => s with { Members = members })
            .With(N3, s => s with { IsRemoved = true, LeaderId = null, LastLogIndex = new LogIndex(99_000) })
            .SetOnAll("raft.bootstrap-expect", "3");

        Expect(MembersRule.Check(facts), Severity.Note, N3, "n3 was removed", "raft members add n3");
        foreach (var rule in new[] { ClusterRule.Check, ReplicationRule.Check, ConnectivityRule.Check, AkkaRule.Check })
            Assert.Equal(Severity.Ok, Assert.Single(rule(facts)).Severity);
    }

    [Fact]
    public void A_replaced_node_that_is_gone_for_good_troubles_nobody()
    {
        var members = Healthy.Nodes[0].Status!.Members.Take(2).ToArray();
        var facts = Healthy.Without(N3)
            .With(N1, s => s with { Members = members, Followers = [Follower(N2)] })
            .With(N2, s => s with { Members = members })
            .Set(N1, "raft.members", "n1=a:1,n3=c:1")
            .Set(N2, "raft.members", "n2=b:1");

        Assert.All(
            Diagnosis.Of(facts with { Akka = [.. facts.Akka.Where(a => a.NodeId != N3)] }),
            finding => Assert.DoesNotContain("n3", finding.What, StringComparison.Ordinal));
    }

    [Fact]
    public void A_learner_is_told_with_its_progress() => Expect(
        MembersRule.Check(Led(Learner)),
        Severity.Note, N4, "gets a vote once it has caught up; it has 40 %.", "cancels the change");

    [Fact]
    public void A_learner_that_is_to_stay_one_is_well() => Expect(
        MembersRule.Check(Led(Learner with { WillVote = false })), Severity.Ok, N4, "follows without a vote", "");

    [Fact]
    public void A_learner_that_is_gone_can_be_removed() => Expect(
        MembersRule.Check(Led(Learner with { IsReached = false })),
        Severity.Warning, N4, "does not respond to the leader", "raft members remove n4");

    [Fact]
    public void While_the_voters_change_both_majorities_are_needed()
    {
        var changing = Healthy.With(N1, s => s with
        {
            Members =
            [
                .. s.Members.Take(2),
                s.Members[2] with { Phase = MemberPhase.Leaving },
                new MemberStatus(N4, "10.0.0.4:4053") { Phase = MemberPhase.Joining },
            ],
            Followers = [Follower(N2), Follower(N3), Follower(N4)],
        });

        Expect(MembersRule.Check(changing), Severity.Note, null, "n3 leaves and n4 joins", "takes a moment");
        Expect(
            MembersRule.Check(changing.With(N1, s => s with { Followers = [Follower(N3)] })),
            Severity.Problem, null, "The voters are changing", "writes wait");
    }

    private static ClusterFacts Led(LearnerStatus learner) => Healthy.With(N1, s => s with { Learners = [learner] });

    private static NodeView Outside(NodeDown down) => new(new MemberStatus(N4, "10.0.0.4:4053"), Status: null, down);
}
