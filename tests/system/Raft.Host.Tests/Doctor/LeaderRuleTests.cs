using Raft.Actors.Doctor;
using Raft.Actors.Protocol;
using Xunit;
using static Raft.Host.Tests.Doctor.Facts;

namespace Raft.Host.Tests.Doctor;

/// <summary>What an operator is told when members have lost data and no node leads.</summary>
public sealed class LeaderRuleTests
{
    [Fact]
    public void When_too_many_members_await_readmission_the_way_out_is_named_and_no_write_is_called_safe()
    {
        var facts = Healthy.With(N1, Forgetful).With(N2, Forgetful);

        var finding = Assert.Single(LeaderRule.Check(facts));

        Assert.Contains("n1 and n2 lost", finding.Advice, StringComparison.Ordinal);
        Assert.Contains("raft recover", finding.Advice, StringComparison.Ordinal);
        Assert.DoesNotContain("are safe", finding.Advice, StringComparison.Ordinal);
    }

    [Fact]
    public void While_the_others_can_still_be_a_majority_no_recovery_is_advised()
    {
        var facts = Healthy.With(N1, Forgetful).Without(N2);

        Assert.DoesNotContain("raft recover", Assert.Single(LeaderRule.Check(facts)).Advice, StringComparison.Ordinal);
    }

    private static NodeStatus Forgetful(NodeStatus status) =>
        status with { Role = RaftRole.Follower, LeaderId = null, AwaitsReadmission = true };
}
