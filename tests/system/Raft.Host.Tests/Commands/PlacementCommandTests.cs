using Raft.Actors.AspNetCore.Answers;
using Raft.Host.Client;
using Raft.Host.Rendering;
using Raft.Testing.Services;
using Xunit;

namespace Raft.Host.Tests.Commands;

/// <summary><c>raft placement</c> and <c>raft drain</c> where there is no placement, and what they print.</summary>
public sealed class PlacementCommandTests(ActorService service) : IClassFixture<ActorService>
{
    private static readonly PlacedProcessAnswer Draining = new(
        "n4", PlacedProcessAnswer.Draining, "eu\u001b[2J", "[b]", false, 2, 1, 20_480, 1.5, 1 << 30, 0.25, "its disk is full");

    private static readonly PlacementAnswer Moving = new(
        "n1",
        [Draining],
        [new("orders", null, ["n1", "n4"], 3, 0, 0, ["n1 does not answer."])],
        [new("orders", "n4", "n2", "n4 is drained", 40), new("stock", "n3", "n5", "n5 holds less than n3")]);

    [Theory]
    [InlineData("raft", "placement", "This service has no placement")]
    [InlineData("raft", "placement plan --drain n1", "This service has no placement")]
    [InlineData("raft", "drain n1", "must set AllGroups and AllowChanges")]
    [InlineData("group", "placement", "must set AllGroups")]
    [InlineData("group", "drain n1 --undo", "must set AllGroups")]
    public async Task An_address_without_placement_says_so_in_one_line(string path, string line, string why)
    {
        var run = await CommandLine.RunAsync([], [.. line.Split(' '), "--node", $"{service.Url}{path}"]);

        Assert.Contains(why, Assert.Single(run.EndedWith(ExitCode.Failed).Error.Trim().Split('\n')), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("drain")]
    [InlineData("drain n4,n5")]
    [InlineData("drain n4 --dry-run --undo")]
    [InlineData("placement plan --drain n4/")]
    public async Task An_invalid_command_line_attempts_nothing(string line) =>
        (await CommandLine.RunAsync([], [.. line.Split(' '), "--node", $"{service.Url}raft"])).EndedWith(ExitCode.BadUsage);

    [Fact]
    public void Zones_and_machines_stay_text_and_trouble_is_explained()
    {
        using var output = new StringWriter();

        PlacementText.Write(output, Moving);

        var text = output.ToString();
        Assert.Matches(@"n4\s+draining, full\s+eu\\u001b\[2J\s+\[b\]\s+2\s+1\s+20 KiB\s+1.5\s+1024 MiB\s+25%", text);
        Assert.Contains("n4 gets no more replicas: its disk is full.", text, StringComparison.Ordinal);
        Assert.Matches(@"orders\s+n1, n4\s+no leader\s+orders: n1 does not answer", text);
        Assert.Matches(@"orders\s+n4\s+n2\s+40%\s+n4 is drained", text);
    }

    [Fact]
    public void The_progress_of_a_drain_names_only_its_own_moves() =>
        Assert.Equal("n4 has 2 replicas left; orders moves to n2 (40%).", PlacementText.Progress(Moving, Draining));
}
