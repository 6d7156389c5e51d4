using System.Diagnostics;
using System.Text.Json;
using Raft.Host.Tests.Http;
using Xunit;

namespace Raft.Host.Tests.Dev;

public sealed class SlowLeaseTests(DevNodes nodes) : IClassFixture<DevNodes>
{
    private const int Slowdown = 5;
    private const int TtlMs = 3_600_000;

    /// <summary>By another clock than that of the log, all leases would end early by the time that slow motion took.</summary>
    [Fact]
    [Trait(Lane.Name, Lane.CI)]
    public async Task A_lease_counts_in_the_slowed_time_of_its_nodes()
    {
        var leases = $"{nodes.UrlOf(await nodes.HealedAsync())}/api/leases";
        await nodes.DoAsync(HttpMethod.Post, $"/api/dev/motion/run?slowdown={Slowdown}");
        var real = Stopwatch.StartNew();

        var id = (await TestNode.JsonOf(await nodes.Http.PostAsJsonAsync(leases, new { ttlMs = TtlMs }))).GetProperty("id");
        var lease = (await nodes.Http.GetFromJsonAsync<JsonElement>($"{leases}/{id}")).GetProperty("lease");

        Assert.InRange(TtlMs - lease.GetProperty("remainingMs").GetInt64(), 0, (real.ElapsedMilliseconds / Slowdown) + 2);
    }
}
