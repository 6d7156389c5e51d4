using Microsoft.Extensions.Diagnostics.HealthChecks;
using Raft.Actors.Groups;
using Raft.Actors.Hosting;
using Raft.Actors.Monitoring;
using Raft.Actors.Nodes;
using Raft.Actors.Protocol;
using Xunit;
using static Microsoft.Extensions.Diagnostics.HealthChecks.HealthStatus;

namespace Raft.Actors.Tests.Hosting;

/// <summary>The readiness of a process, from the conditions of its groups g0, g1, and so on.</summary>
public sealed class ProcessReadinessTests
{
    private static readonly NodeId N1 = new("n1");
    private static readonly NodeId N2 = new("n2");
    private static readonly LogIndex Last = new(5);

    private static readonly NodeStatus Serving = new(
        N1, new("c"), new("g"), RaftRole.Follower, new(1), null, N2, Last, Last, Last, new(1), LogIndex.Zero, Last,
        [new(N1, ""), new(N2, "")], new(1));

    private static readonly NodeStatus Leaderless = Serving with { LeaderId = null, Backlog = new(LogIndex.Zero, false) };

    [Theory]
    [InlineData("serves, serves", Healthy)]
    [InlineData("serves, leaderless", Degraded)]
    [InlineData("serves elsewhere, leaderless elsewhere", Degraded)]
    [InlineData("serves, leaderless system", Degraded)]
    [InlineData("serves, halted tenant", Degraded)]
    [InlineData("serves, moved away", Degraded)]
    [InlineData("system, halted tenant", Degraded)]
    [InlineData("leaderless", Unhealthy)]
    [InlineData("leaderless, leaderless elsewhere", Unhealthy)]
    [InlineData("system, leaderless elsewhere", Unhealthy)]
    [InlineData("serves, behind", Unhealthy)]
    [InlineData("serves, silent", Unhealthy)]
    [InlineData("serves, just started", Unhealthy)]
    [InlineData("serves, misses its leader", Unhealthy)]
    [InlineData("serves, halted", Unhealthy)]
    [InlineData("read-only", Unhealthy)]
    [InlineData("unknown to a peer", Unhealthy)]
    public async Task A_process_that_starts_is(string groups, HealthStatus status) =>
        Assert.Equal(status, (await CheckAsync(groups)).Status);

    [Theory]
    [InlineData(Degraded, "serves", "serves, behind")]
    [InlineData(Degraded, "serves, serves elsewhere", "serves, behind")]
    [InlineData(Degraded, "serves, serves", "serves, silent")]
    [InlineData(Unhealthy, "serves, leaderless", "serves, behind")]
    [InlineData(Unhealthy, "serves, serves", "leaderless, leaderless")]
    [InlineData(Unhealthy, "serves, serves", "serves, journal failed", "serves, silent")]
    [InlineData(Healthy, "serves", "read-only", "serves")]
    public async Task A_process_that_was_ready_waits_only_for_replicas_that_started_with_it_or_failed(
        HealthStatus status, params string[] history) => Assert.Equal(status, (await CheckAsync(history)).Status);

    [Fact]
    public async Task The_result_names_the_groups_that_do_not_serve() =>
        Assert.Equal("Group g1: No answer.", (await CheckAsync("serves, leaderless elsewhere")).Description);

    [Fact]
    public async Task A_process_is_not_ready_before_it_has_found_all_its_replicas()
    {
        var readiness = new ProcessReadiness(() => [Describe("serves")], _ => Task.FromResult(false));

        Assert.Equal(Unhealthy, (await readiness.CheckAsync("", default)).Status);
    }

    private static async Task<HealthCheckResult> CheckAsync(params string[] history)
    {
        var looks = new Queue<string>(history);
        var readiness = new ProcessReadiness(() =>
            [.. looks.Dequeue().Split(", ").Select(Describe).Select((g, i) => g.IsSystem ? g : g with { Name = $"g{i}" })]);
        while (looks.Count > 1) await readiness.CheckAsync("", default);
        return await readiness.CheckAsync("", default);
    }

    private static CheckedGroup Describe(string condition) => condition switch
    {
        "serves" => Group(() => Serving),
        "leaderless" => Group(() => Leaderless),
        "behind" => Group(() => Serving with { Backlog = new(new(9), false) }),
        "just started" => Group(() => Leaderless with { Backlog = new(LogIndex.Zero, true) }),
        "misses its leader" => Group(() => Leaderless, Serving),
        "moved away" => Group(() => Leaderless, Serving with { Members = [new(N2, "")] }),
        "unknown to a peer" => Describe("serves") with { AwaitedPeers = () => [N2] },
        "read-only" => Group(() => Serving with { WhyReadOnly = "its disk is full" }),
        "silent" => Group(() => throw new NoAnswerException("No answer.")),
        "halted" => Group(() => throw new NodeDownException(new(N1, "it is damaged", IsHalted: true))),
        "journal failed" => Group(() => throw new NodeDownException(new(N1, RaftNodeSupervisor.Restarting, IsHalted: false))),
        "halted tenant" => Describe("halted") with { IsOfProgram = false },
        "serves elsewhere" => Describe("serves") with { Self = null },
        "leaderless elsewhere" => Describe("silent") with { Self = null },
        "system" => Describe("serves") with { Name = RaftGroups.SystemGroup, IsOfProgram = false },
        "leaderless system" => Describe("leaderless") with { Name = RaftGroups.SystemGroup, IsOfProgram = false },
        _ => throw new ArgumentOutOfRangeException(nameof(condition)),
    };

    private static CheckedGroup Group(Func<NodeStatus> own, NodeStatus? other = null) =>
        new("", N1, _ => Task.FromResult(own()), _ => Task.FromResult<IReadOnlyList<NodeView>>([new(new(N2, ""), other, null)]))
        {
            NeedsMembership = false,
        };
}
