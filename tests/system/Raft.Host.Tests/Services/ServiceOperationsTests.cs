using System.Net;
using System.Text.Json;
using Raft.Actors.Doctor;
using Raft.Actors.Hosting;
using Raft.Actors.Protocol;
using Raft.Host.Client;
using Raft.Host.Tests.Commands;
using Raft.Host.Tests.Http;
using Xunit;

namespace Raft.Host.Tests.Services;

/// <summary>The doctor, the members and the API, for all groups of a service.</summary>
#pragma warning disable CA1001 // xunit calls DisposeAsync.
public sealed class ServiceOperationsTests : IAsyncLifetime
#pragma warning restore CA1001
{
    private readonly Shop _shop = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _shop.DisposeAsync();

    [Fact]
    public async Task An_address_serves_the_groups_and_the_routes_that_the_service_chose()
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        async Task<string> GetAsync(string path, string field) =>
            $"{(await http.GetFromJsonAsync<JsonElement>(_shop.Url(path))).GetProperty(field)}";
        await _shop.StartAsync("n1");
        await _shop.HasVotersAsync(groups: 3, "n1");

        Assert.Equal("tills-0", await GetAsync("/plain/api/groups", "defaultGroup"));
        Assert.Equal("tills-0", await GetAsync("/plain/api/status", "groupId"));
        Assert.Equal("tills-1", await GetAsync("/plain/api/status?group=tills-1", "groupId"));
        foreach (var path in new[] { "/plain/api/doctor", "/plain/api/actors", "/plain/api/backup", "/plain/api/receipts/1" })
            Assert.Equal(HttpStatusCode.NotFound, (await http.GetAsync(_shop.Url(path))).StatusCode);
        foreach (var route in new[] { "log", "backup", "events", "receipts/1" })
        {
            using var other = await http.GetAsync(_shop.Url($"/one/api/{route}?group=tills-1"));
            Assert.Contains("AllGroups", await Problems.DetailOf(other, 404), StringComparison.Ordinal);
        }

        var doctor = await CommandLine.ExpectAsync(ExitCode.Failed, ["doctor", "--node", _shop.Url("/plain")]);
        Assert.Contains("must set Diagnostics", doctor, StringComparison.Ordinal);
        var change = await CommandLine.ExpectAsync(ExitCode.Failed, ["members", "add", "n2", "--node", _shop.Url("/plain")]);
        Assert.Contains("must set AllowChanges", change, StringComparison.Ordinal);
        var foreign = await CommandLine.ExpectAsync(ExitCode.Failed, ["log", "--group", "system", "--node", _shop.Url("/one")]);
        Assert.Contains("must set AllGroups", foreign, StringComparison.Ordinal);
        var status = await _shop.RunAsync("status", "--group", "system", "--json");
        Assert.Contains("\"groupId\":\"system\"", status.EndedWith(0).Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_doctor_reports_once_what_all_groups_share_and_names_options()
    {
        _shop.Options = raft => raft.ElectionTimeoutMax = TimeSpan.FromMilliseconds(500);
        await _shop.StartAsync("n1");
        await _shop.HasVotersAsync(groups: 3, "n1");

        var findings = await _shop["n1"].DiagnoseAsync();
        var printed = await _shop.RunAsync("doctor");

        var alone = Assert.Single(findings, finding => finding.What.Contains("one member", StringComparison.Ordinal));
        Assert.Equal(["system", "tills-0", "tills-1"], alone.Groups);
        Assert.Contains(findings, f => f.Severity == Severity.Ok && f.What.StartsWith("3 of 3 groups", StringComparison.Ordinal));
        Assert.Contains("RaftOptions.ElectionTimeoutMax", printed.Output, StringComparison.Ordinal);
        Assert.Contains("system, tills-0, tills-1:", printed.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("RAFT_", printed.Output, StringComparison.Ordinal);
    }

    [Fact, Trait(Lane.Name, Lane.Soak)]
    public async Task A_process_is_added_to_all_groups_and_removed_from_them_by_command_and_in_code()
    {
        var n2 = new NodeId("n2");
        await _shop.StartAsync("n1");
        await _shop.CreateAsync("tenant");
        await _shop.HasVotersAsync(groups: 4, "n1");
        await _shop.StartAsync("n1", "n2");

        (await _shop.RunAsync("members", "add", "n2", "--group", "tills-1")).EndedWith(0);
        var added = (await _shop.RunAsync("members", "add", "n2")).EndedWith(0);
        Assert.Contains("Group tills-1 has the change already.", added.Error, StringComparison.Ordinal);
        Assert.All(await _shop.StatusesAsync(), status => Assert.Equal(2, status.Members.Count));

        Assert.Equal(["system", "tills-0", "tills-1", "tenant"], await _shop["n1"].ChangeMembersAsync(MembersChange.Remove(n2)));
        await _shop.HasVotersAsync(groups: 4, "n1");
        Assert.Equal(4, (await _shop["n1"].ChangeMembersAsync(MembersChange.Add(n2))).Count);
        Assert.Empty(await _shop["n1"].ChangeMembersAsync(MembersChange.Add(n2)));

        (await _shop.RunAsync("members", "remove", "n2")).EndedWith(0);
        await _shop.HasVotersAsync(groups: 4, "n1");
        (await _shop.RunAsync("members", "remove", "n9")).EndedWith(ExitCode.Failed);
    }
}
