using System.Net;
using System.Text.Json.Nodes;
using Raft.Host.Client;
using Raft.Host.Tests.Commands;
using Xunit;

namespace Raft.Host.Tests.Processes;

/// <summary>One address in a cluster's list of members is that of another cluster.</summary>
[Trait(Lane.Name, Lane.Soak)]
public class MixedUpClustersTests : IDisposable
{
    private const int Writes = 20;

    private readonly HttpClient _http = new() { Timeout = TimeSpan.FromSeconds(20) };

    private protected virtual IRunner Runner => InProcessRunner.Instance;

    public void Dispose()
    {
        _http.Dispose();
        GC.SuppressFinalize(this);
    }

    [Fact]
    public async Task Writes_never_go_to_the_other_cluster_and_doctor_names_its_node()
    {
        using var dataOfA = new TempFolder();
        using var dataOfB = new TempFolder();
        await using var a = await NodeCluster.StartAsync(Runner, dataOfA);
        await using var b = await NodeCluster.StartAsync(Runner, dataOfB);
        await a.KillAsync(0, 1, 2);
        await RaiseTermAsync(b);

        // n3 of A stays down; n3 of B is at the address at which n1 and n2 expect it.
        await Task.WhenAll(a.StartAsync(0, third: b.Address(2)), a.StartAsync(1, third: b.Address(2)));
        for (var i = 0; i < Writes; i++) await PutAsync(a.Urls[i % 2], $"of-a-{i}");

        using var read = await _http.GetAsync($"{a.Urls[0]}/api/kv/of-a-0");
        Assert.Equal(HttpStatusCode.OK, read.StatusCode);
        Assert.DoesNotContain("of-a", await _http.GetStringAsync($"{b.Urls[0]}/api/kv?limit=1000"), StringComparison.Ordinal);

        // The connection to the wrong node is renewed now and then, and that node is silent meanwhile. On a busy machine,
        // the doctor may find other problems then.
        var doctor = await Eventually.GetAsync(
            () => CommandLine.RunAsync([], ["doctor", "--node", a.Urls[0]]),
            run => run.Output.Contains($"n3 at {b.Address(2)} belongs to cluster", StringComparison.Ordinal));
        Assert.Equal(ExitCode.Problems, doctor.ExitCode);
    }

    /// <summary>Of two nodes that claim to lead, clients believe the one of the newer term.</summary>
    private static async Task RaiseTermAsync(NodeCluster cluster)
    {
        const int HigherThanAfterARestart = 5;
        await Eventually.TrueAsync(async () =>
        {
            await CommandLine.RunAsync([], ["transfer", "--node", cluster.Url(0)]);
            var status = await CommandLine.WhenServedAsync("status", "--json", "--node", cluster.Url(2));
            return (long)JsonNode.Parse(status)!["term"]! >= HigherThanAfterARestart;
        });
    }

    private static async Task PutAsync(string url, string key) =>
        await CommandLine.WhenServedAsync("kv", "put", key, "x", "--node", url);
}

/// <summary>The same with real processes.</summary>
[Trait(Lane.Name, Lane.Soak)]
public sealed class MixedUpClustersWithProcessesTests : MixedUpClustersTests
{
    private protected override IRunner Runner => ProcessRunner.Instance;
}
