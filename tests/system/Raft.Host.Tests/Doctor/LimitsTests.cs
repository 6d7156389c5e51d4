using Raft.Actors.Doctor;
using Raft.Actors.Protocol;
using Raft.Host.Api;
using Raft.Host.Tests.Http;
using Raft.Host.Tests.Telemetry;
using Xunit;
using static Raft.Host.Tests.Doctor.Facts;

namespace Raft.Host.Tests.Doctor;

public sealed class LimitsTests
{
    [Fact]
    public async Task The_metrics_and_the_doctor_report_the_limits_of_a_node_and_of_its_server()
    {
        await using var node = await TestNode.StartAsync(
            overrides: "raft.max-leases = 5", options: new ApiOptions { MaxWatches = 1 });
        for (var i = 0; i < 4; i++)
        {
            (await node.Http.PostAsJsonAsync("/api/leases", new { ttlMs = 600_000 })).EnsureSuccessStatusCode();
            await node.PutAsync($"/api/kv/{i}?ttl=1h", "");
        }

        await using var watch = await EventStream.OpenAsync(node.Http, "", "changes");

        var metrics = PrometheusText.Parse(await node.Http.GetStringAsync("/metrics"));
        double Of(string gauge, string limit) => metrics.With($"raft_limit_{gauge}", "raft_limit", limit).Single().Value;
        Assert.Equal([4, 5, 1, 1], [Of("used", "leases"), Of("max", "leases"), Of("used", "watches"), Of("max", "watches")]);
        Assert.Equal([1, 32], [Of("used", "members"), Of("max", "members")]);
        Assert.InRange(Of("used", "client-requests"), 0, Of("max", "client-requests") - 1);
        Assert.Equal(
            [
                "n1 has 1 watches and waits for locks, and the limit is 1. It refuses further ones.",
                "n1 has 4 leases, and the limit is 5. At the limit, new leases and locks are refused.",
            ],
            FindingsOf(await Diagnosis.GatherAsync(node.Group, CancellationToken.None)).Select(finding => finding.What));
    }

    [Fact]
    public void A_full_limit_is_reported_once_and_is_a_problem_at_the_leader()
    {
        static NodeStatus Full(NodeStatus status) => status with { Limits = [new(LimitNames.Leases, 5, 5)] };

        Assert.Equal(Severity.Warning, Assert.Single(FindingsOf(Healthy.With(N2, Full))).Severity);
        Assert.Equal(Severity.Problem, Assert.Single(FindingsOf(Healthy.With(N2, Full).With(N1, Full))).Severity);
    }

    [Fact]
    public void A_full_limit_that_refuses_nothing_is_a_warning()
    {
        var finding = Assert.Single(FindingsOf(Healthy.With(N1, node => node with { Limits = [new(LimitNames.Shapes, 5, 5)] })));

        Assert.Equal(Severity.Warning, finding.Severity);
        Assert.Equal("n1 has 5 shapes of stored data in use, and the limit is 5.", finding.What);
    }

    [Fact]
    public void A_gateway_reports_its_own_limits_and_those_of_the_nodes()
    {
        LimitUse[] full = [new(LimitNames.Watches, 9, 9)];
        var facts = Healthy.Diagnosed(N2, node => node with { Limits = full }) with { SeenFrom = null, OwnLimits = full };

        Assert.Equal([N2, null], FindingsOf(facts).Select(finding => finding.Node));
    }

    [Fact]
    public void Every_limit_has_advice() => Assert.All(
        typeof(LimitNames).GetFields().Select(field => (string)field.GetRawConstantValue()!),
        name => Assert.NotEqual(LimitTexts.Of("unknown", Healthy.Names).Advice, LimitTexts.Of(name, Healthy.Names).Advice));

    private static IEnumerable<Finding> FindingsOf(ClusterFacts facts) =>
        Diagnosis.Of(facts).Where(finding => finding.Subject == "limits");
}
