using Raft.Host.Client;
using Raft.Host.Tests.Commands;
using Xunit;

namespace Raft.Host.Tests.Processes;

/// <summary>The procedures of docs/operate, while clients write.</summary>
[Trait(Lane.Name, Lane.CI)]
public class MembersTests : IDisposable
{
    private readonly HttpClient _http = new() { Timeout = TimeSpan.FromSeconds(20) };

    private protected virtual IRunner Runner => InProcessRunner.Instance;

    public void Dispose()
    {
        _http.Dispose();
        GC.SuppressFinalize(this);
    }

    [Fact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task A_cluster_grows_replaces_a_machine_and_shrinks_with_one_command_each_and_loses_no_write()
    {
        using var data = new TempFolder();

        // On a busy machine, the default timeouts would change the leader in the middle of a command.
        var steady = new Dictionary<string, string>
        {
            ["RAFT_ELECTION_TIMEOUT_MIN"] = "2s",
            ["RAFT_ELECTION_TIMEOUT_MAX"] = "4s",
        };
        await using var cluster = await NodeCluster.StartAsync(Runner, data, steady);
        var writes = new RecordedWrites(_http, [cluster.Url(1)]);

        await cluster.StartAsync(3);
        await writes.WriteUntilAsync(
            "grow", 100, () => ExpectAsync(cluster, "n4 has a vote. The voters are n1, n2, n3, n4.", "add", "n4"));

        await cluster.KillAsync(2);
        await cluster.StartAsync(4);
        await writes.WriteUntilAsync(
            "replace", 100, () => ExpectAsync(cluster, "n5 has a vote. The voters are n1, n2, n4, n5.", "replace", "n3", "n5"));

        await writes.WriteUntilAsync(
            "shrink", 100, () => ExpectAsync(cluster, "n1 is no longer a member. The voters are n2, n4, n5.", "remove", "n1"));

        await writes.AssertAllThereAsync();
        await Eventually.GetAsync(
            () => CommandLine.WhenServedAsync("status", "--node", cluster.Url(0)),
            status => status.Contains("n1 is removed", StringComparison.Ordinal));
    }

    private static async Task ExpectAsync(NodeCluster cluster, string result, params string[] change)
    {
        var output = await CommandLine.ExpectAsync(ExitCode.Done, ["members", .. change, "--node", cluster.Url(1)]);
        Assert.Contains(result, output, StringComparison.Ordinal);
    }
}

/// <summary>The same with real processes.</summary>
[Trait(Lane.Name, Lane.Soak)]
public sealed class MembersWithProcessesTests : MembersTests
{
    private protected override IRunner Runner => ProcessRunner.Instance;
}
