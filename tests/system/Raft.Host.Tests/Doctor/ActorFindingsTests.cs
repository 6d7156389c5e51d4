using Raft.Actors.AspNetCore.Http;
using Raft.Actors.Clients;
using Raft.Actors.Doctor;
using Raft.ReplicatedActors.Inspection;
using Xunit;

namespace Raft.Host.Tests.Doctor;

/// <summary>What the doctor says about replicated actors.</summary>
public sealed class ActorFindingsTests
{
    [Theory]
    [InlineData(0, 0, 0, 0, Severity.Ok, "No actor has a failed message.")]
    [InlineData(2, 0, 0, 0, Severity.Note, "Mail has 2 messages to try again after a failure.")]
    [InlineData(
        0, 1, 0, 0, Severity.Warning, "Mail has 1 message waiting for a build that knows the type and can read the state.")]
    [InlineData(
        0, 0, 1, 3, Severity.Warning,
        "Mail has 1 message parked after the last attempt. Later ones of the same senders are held up: 3.")]
    public void Each_status_is_a_finding_that_never_advises_to_discard(
        int retrying, int waiting, int parked, int behind, Severity severity, string what)
    {
        var finding = Assert.Single(ActorFindings.Of(With(new(retrying, waiting, parked, behind))));

        Assert.Equal((severity, what), (finding.Severity, finding.What));
        Assert.DoesNotContain("discard", finding.Advice ?? "", StringComparison.OrdinalIgnoreCase);
    }

    [Fact]
    public void Refused_messages_are_a_warning()
    {
        var finding = Assert.Single(ActorFindings.Of(With(new(0, 0, 0, 0) { Refused = 2 })));

        Assert.Equal(Severity.Warning, finding.Severity);
        Assert.Equal("Mail has 2 messages refused.", finding.What);
    }

    [Fact]
    public void Groups_that_did_not_answer_are_named_and_nothing_is_called_well()
    {
        var finding = Assert.Single(ActorFindings.Of(With(new(0, 0, 0, 0)) with { SilentGroups = ["mail-1"] }));

        Assert.Equal(Severity.Warning, finding.Severity);
        Assert.Equal(["mail-1"], finding.Groups);
    }

    [Fact]
    public void Each_misread_type_is_a_problem_and_groups_that_await_the_upgrade_are_named()
    {
        var overview = With(new(0, 0, 0, 0)) with { Misread = ["A lacks B.", "C lacks D."], AwaitingUpgrade = ["mail-1"] };

        var findings = ActorFindings.Of(overview).ToArray();

        Assert.Equal(["A lacks B.", "C lacks D."], findings.Where(f => f.Severity == Severity.Problem).Select(f => f.What));
        Assert.Equal(["mail-1"], Assert.Single(findings, finding => finding.Subject == "upgrade").Groups);
    }

    [Fact]
    public async Task A_group_that_does_not_answer_is_a_warning_and_no_failure_of_the_doctor()
    {
        var findings = await ActorFindings.GatherAsync(
            _ => throw new OverloadedException("Not now."),
            new IndexFindings((_, _, _) => throw new InvalidOperationException()),
            CancellationToken.None);

        Assert.Equal(Severity.Warning, Assert.Single(findings).Severity);
    }

    private static ActorsOverview With(FailedMessageCounts counts)
    {
        var none = new CallStatistics(0, 0, 0, 0, null, null);
        return new ActorsOverview([new KindOverview("Mail", 0, 0, 0, none, none) { FailedMessages = counts }], [], []);
    }
}
