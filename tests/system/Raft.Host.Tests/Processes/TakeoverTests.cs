using System.Collections.Concurrent;
using Raft.Host.Tests.Commands;
using Xunit;

namespace Raft.Host.Tests.Processes;

/// <summary>More replicas on a shared folder than the cluster has voters.</summary>
[Trait(Lane.Name, Lane.Soak)]
public sealed class TakeoverTests : IAsyncLifetime, IDisposable
{
    private const int Members = 3;
    private const int Most = 6;

    private readonly TempFolder _data = new();
    private readonly int _ports = RaftProcess.FreePorts(2 * (Most + 1));
    private readonly ConcurrentBag<RaftProcess> _processes = [];

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => Task.WhenAll(_processes.Select(process => process.DisposeAsync().AsTask()));

    public void Dispose() => _data.Dispose();

    [Fact]
    public async Task A_replica_that_waits_for_a_place_becomes_the_member_whose_process_is_gone()
    {
        var members = await StartMembersAsync();
        var waiting = StartAsync("This process becomes", Members);
        await Eventually.TrueAsync(() => Read("n4/node-id") == "n4\n");

        await members[0].KillAsync();

        var outsider = await waiting;
        Assert.Contains("n4 has no vote, and no process runs", outsider.Output, StringComparison.Ordinal);
        await Eventually.TrueAsync(() => outsider.Output.Contains("started as follower in cluster", StringComparison.Ordinal));
    }

    /// <summary>n4 and n5 get a vote, n6 stands by: without it, two of five voters would be left.</summary>
    [Fact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task New_replicas_serve_when_all_old_ones_end_at_once()
    {
        Dictionary<string, string> joining = new() { ["RAFT_JOIN"] = "on" };
        var old = await StartMembersAsync(joining);
        await Task.WhenAll(
            Enumerable.Range(Members, Members).Select(i => StartAsync("was added to cluster", i, joining)));
        await Eventually.TrueAsync(() => Read("voters").Split(' ').Length == Members + 2);

        await Task.WhenAll(old.Select(member => member.KillAsync()));

        // The replica that takes over a folder does not answer meanwhile.
        var attempt = 0;
        await Eventually.TrueAsync(() => WritesAsync(Members + (attempt++ % Members)));
    }

    /// <summary>
    /// All Raft nodes start anew then, at the addresses of others, while Akka waits for the processes that are gone. The gateway
    /// stays.
    /// </summary>
    [Fact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task Replicas_that_only_waited_serve_when_all_members_end_at_once()
    {
        var members = await StartMembersAsync();
        await Task.WhenAll(
            Enumerable.Range(Members, Members).Select(i => StartAsync("waits to be added", i)));
        await StartAsync("Joined the Akka cluster", Most, role: "gateway");

        await Task.WhenAll(members.Select(member => member.KillAsync()));

        await Eventually.TrueAsync(() => WritesAsync(Most));
    }

    private async Task<RaftProcess[]> StartMembersAsync(Dictionary<string, string>? settings = null)
    {
        var members = await Task.WhenAll(
            Enumerable.Range(0, Members).Select(i => StartAsync("started as follower", i, settings)));
        await Eventually.TrueAsync(() => Read("voters") == "n1 n2 n3\n");
        return members;
    }

    private async Task<bool> WritesAsync(int number) =>
        (await CommandLine.RunAsync([], ["kv", "put", "colour", "red", "--node", $"http://{Http(number)}"])).ExitCode == 0;

    private string Http(int number) => $"127.0.0.1:{_ports + Most + 1 + number}";

    private async Task<RaftProcess> StartAsync(
        string readyLine, int number, Dictionary<string, string>? settings = null, string role = "node")
    {
        var process = await RaftProcess.StartAsync(readyLine, [role], new(settings ?? [])
        {
            ["RAFT_DATA"] = _data.Path,
            ["RAFT_BOOTSTRAP_EXPECT"] = $"{Members}",
            ["RAFT_BOOTSTRAP_DELAY"] = "3s",
            ["RAFT_SEED_NODES"] = string.Join(',', Enumerable.Range(0, Most).Select(i => $"127.0.0.1:{_ports + i}")),
            ["RAFT_REMOTE"] = $"127.0.0.1:{_ports + number}",
            ["RAFT_HTTP"] = Http(number),
        });
        _processes.Add(process);
        return process;
    }

    private string Read(string file) => File.Exists(_data.File(file)) ? File.ReadAllText(_data.File(file)) : "";
}
