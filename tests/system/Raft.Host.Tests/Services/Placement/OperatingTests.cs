using System.Text.Json;
using Raft.Host.Client;
using Raft.Host.Tests.Commands;
using Raft.Host.Tests.Http;
using Xunit;

namespace Raft.Host.Tests.Services.Placement;

/// <summary>An operator looks at a service with placement, and drains its processes.</summary>
public sealed class OperatingTests
{
    [Fact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task An_operator_plans_a_drain_waits_for_it_and_undoes_it()
    {
        await using var fleet = new Fleet
        {
            Options = (number, raft) => raft.Zone = $"[red]zone {number}",
            Tills = tills => tills.MaxGroups = 2,
        };
        Task<CommandRun> RunAsync(params string[] args) =>
            CommandLine.RunAsync([], [.. args, "--node", $"{fleet.UrlOf(1)}/raft"]);
        async Task<string> ErrorOfAsync(params string[] args) => (await RunAsync(args)).EndedWith(ExitCode.Failed).Error;
        await fleet.StartAsync(1, 2, 3);
        await fleet.SettlesAsync(status => status.Processes.Count == 3);

        var shown = (await RunAsync("placement")).EndedWith(ExitCode.Done).Output;
        Assert.Matches(@"n2\s+up\s+\[red\]zone 2\s+\S+\s+2\s", shown);
        Assert.Matches(@"tills-1\s+n\d\s+n1, n2, n3\s", shown);
        Assert.Contains("a group needs 3 processes, and 2 would be left", await ErrorOfAsync("drain", "n1"));
        Assert.Contains("There is no process n9", await ErrorOfAsync("placement", "plan", "--drain", "n1,n9"));
        Assert.Contains(
            "n1 would keep its vote in system, tills-0, tills-1",
            (await RunAsync("drain", "n1", "--dry-run")).EndedWith(ExitCode.Failed).Output);

        await fleet.StartAsync(4);
        await fleet.SettlesAsync(status => status.Processes is [_, _, _, { Replicas: > 0 }]);
        var plan = await Eventually.GetAsync(() => RunAsync("drain", "n1", "--dry-run"), run => run.ExitCode == ExitCode.Done);
        Assert.Matches(@"tills-\d\s+n1\s+n\d\s+n1 is drained", plan.Output);
        Assert.Matches(@"n1\s+up\s", (await RunAsync("placement")).Output);

        var drain = (await RunAsync("drain", "n1")).EndedWith(ExitCode.Done);
        Assert.Equal("n1 is drained, and can be stopped.", drain.Output.Trim());
        Assert.Matches(@"n1\s+drained\s+\[red\]zone 1\s+\S+\s+0\s+0\s", (await RunAsync("placement")).Output);
        await ServesThePageWithoutReplicasAsync($"{fleet.UrlOf(1)}/raft");

        var undone = (await RunAsync("drain", "n1", "--undo", "--json")).EndedWith(ExitCode.Done);
        Assert.Equal("up", JsonElement.Parse(undone.Output).GetProperty("processes")[0].GetProperty("state").GetString());
    }

    private static async Task ServesThePageWithoutReplicasAsync(string url)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = new Uri($"{url}/api/") };
        var groups = await http.GetFromJsonAsync<JsonElement>("groups");
        Assert.True(groups.GetProperty("placement").GetBoolean());
        Assert.Equal("tills-0", groups.GetProperty("defaultGroup").GetString());
        var cluster = await http.GetFromJsonAsync<JsonElement>("cluster?group=tills-1");
        Assert.Equal(["n2", "n3", "n4"], cluster.GetProperty("nodes").EnumerateArray().Select(n => $"{n.GetProperty("nodeId")}"));
        using var invalid = await http.GetAsync("placement/plan?drain=n2,a%20b");
        Assert.Contains("'a b'", await Problems.DetailOf(invalid, 400));
    }
}
