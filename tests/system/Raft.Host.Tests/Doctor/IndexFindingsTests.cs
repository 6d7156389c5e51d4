using Raft.Actors.AspNetCore.Http;
using Raft.Actors.Clients;
using Raft.Actors.Doctor;
using Raft.ReplicatedActors.Inspection;
using Xunit;

namespace Raft.Host.Tests.Doctor;

/// <summary>What the doctor says about indexes.</summary>
public sealed class IndexFindingsTests
{
    private static readonly IndexOverview Complete = new("Total", 5000, Problem: null);

    [Theory]
    [InlineData(null, Severity.Note, "The index Order.Total is being built: it has 20 of 5000 actors.")]
    [InlineData("It throws.", Severity.Problem, "The index Order.Total is blocked, so searches by it fail. It throws.")]
    public async Task An_incomplete_index_is_reported_and_not_compared(string? problem, Severity severity, string what)
    {
        var finding = await FindAsync(new("Total", 20, problem), new((_, _, _) => throw new InvalidOperationException()));

        Assert.Equal((severity, what), (finding.Severity, finding.What));
    }

    [Fact]
    public async Task A_sample_says_its_size_and_names_the_command_for_all()
    {
        var finding = await FindAsync(Complete, new((_, limit, _) => Task.FromResult(new IndexCheck(limit, false, []))));

        Assert.Equal(
            "The indexes of Order match the states (1000 of 5000 actors compared). raft kinds KIND --check compares all.",
            finding.What);
    }

    [Fact]
    public async Task A_difference_is_a_problem_with_its_remedy()
    {
        var finding = await FindAsync(Complete, new((_, _, _) => Task.FromResult(new IndexCheck(1, false, ["It differs."]))));

        Assert.Equal(Severity.Problem, finding.Severity);
        Assert.Contains("[Indexed(Version = n)]", finding.Advice, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_comparison_that_is_late_or_fails_is_not_called_well()
    {
        var never = new TaskCompletionSource<IndexCheck>();

        var late = await FindAsync(Complete, new((_, _, _) => never.Task) { Timeout = TimeSpan.Zero });
        var failed = await FindAsync(Complete, new((_, _, _) => throw new OverloadedException("Not now.")));

        Assert.Equal((Severity.Note, Severity.Warning), (late.Severity, failed.Severity));
    }

    private static async Task<Finding> FindAsync(IndexOverview index, IndexFindings indexes)
    {
        var none = new CallStatistics(0, 0, 0, 0, null, null);
        var overview = new ActorsOverview([new KindOverview("Order", 5000, 0, 0, none, none) { Indexes = [index] }], [], []);
        var findings = await ActorFindings.GatherAsync(_ => Task.FromResult(overview), indexes, CancellationToken.None);
        return Assert.Single(findings, finding => finding.Subject == "indexes");
    }
}
