using System.Net;
using System.Text.Json;
using Akka.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Logging;
using Raft.Actors.Hosting;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Host.Client;
using Raft.Host.Tests.Commands;
using Xunit;

namespace Raft.Host.Tests.Http;

/// <summary>A service whose groups are created and dropped over HTTP and with <c>raft groups</c>.</summary>
public sealed class GroupsRoutesTests : IAsyncLifetime, IDisposable
{
    private readonly WebApplication _app = Build();
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });

    private string Url => $"{_app.Urls.Single()}/raft";

    public async Task InitializeAsync()
    {
        await _app.StartAsync();
        _http.BaseAddress = new Uri($"{Url}/");
    }

    public async Task DisposeAsync() => await _app.DisposeAsync();

    public void Dispose() => _http.Dispose();

    [Fact]
    public async Task A_group_is_created_listed_and_dropped()
    {
        using var created = await _http.PostAsJsonAsync("api/groups", new { name = "orders", kind = "store" });
        Assert.Equal(HttpStatusCode.OK, created.StatusCode);

        var listed = (await _http.GetFromJsonAsync<JsonElement>("api/groups")).GetProperty("groups").EnumerateArray()
            .Select(group => $"{group.GetProperty("name")} {group.GetProperty("kind")} {group.GetProperty("leaderId")}");
        Assert.Equal(["system  n1", "orders store n1"], listed);

        using var dropped = await _http.DeleteAsync("api/groups/orders");
        using var again = await _http.DeleteAsync("api/groups/orders");
        Assert.Equal(HttpStatusCode.NoContent, dropped.StatusCode);
        Assert.Equal("There is no group orders. Nothing was changed.", await Problems.DetailOf(again, 404));
    }

    [Theory]
    [InlineData("""{"name":"a b","kind":"store"}""", 409, "'a b' is not a valid name for a group")]
    [InlineData("""{"name":"a","kind":"queue"}""", 409, "this program knows no kind of group named queue, only store")]
    [InlineData("""{"name":"system","kind":"store"}""", 409, "WithRaft already has a group system")]
    [InlineData("""{"name":"a"}""", 400, "Send the name and the kind of the group")]
    [InlineData("""{"name":"a","kind":"store","size":3}""", 400, "unknown field 'size'")]
    public async Task A_request_that_can_not_succeed_says_why(string body, int status, string why)
    {
        using var content = new StringContent(body, mediaType: new("application/json"));

        using var answer = await _http.PostAsync("api/groups", content);

        Assert.Contains(why, await Problems.DetailOf(answer, status), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_command_line_does_the_same()
    {
        var created = await RunAsync("groups", "create", "stock", "--kind", "store");
        var listed = await RunAsync("groups");
        var dropped = await RunAsync("groups", "drop", "stock", "--yes");
        var unknown = await RunAsync("groups", "drop", "stock", "--yes");

        Assert.Equal((0, "stock exists, and n1 leads it."), (created.ExitCode, created.Output.Trim()));
        Assert.Matches(@"stock\s+store\s+n1\s+n1\s+\d+\s+ok", listed.EndedWith(0).Output);
        Assert.Equal((0, "stock is dropped."), (dropped.ExitCode, dropped.Output.Trim()));
        Assert.Equal(
            (ExitCode.Failed, "raft: There is no group stock. Nothing was changed."), (unknown.ExitCode, unknown.Error.Trim()));
    }

    [Fact]
    public async Task A_group_is_dropped_only_if_its_name_is_typed_again()
    {
        (await RunAsync("groups", "create", "kept", "--kind", "store")).EndedWith(0);

        var run = await RunAsync("groups", "drop", "kept");

        Assert.Equal((ExitCode.Failed, ""), (run.ExitCode, run.Output));
        Assert.EndsWith("raft: nothing was changed.", run.Error.Trim(), StringComparison.Ordinal);
        Assert.Contains("kept", (await RunAsync("groups")).EndedWith(0).Output, StringComparison.Ordinal);
    }

    private Task<CommandRun> RunAsync(params string[] args) => CommandLine.RunAsync([], [.. args, "--node", Url]);

    private static WebApplication Build()
    {
        var port = RaftProcess.FreePorts(1);
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Services.AddRaftGroups();
        builder.Services.AddAkka("app", akka => akka
            .AddHocon("akka { loglevel = OFF, stdout-loglevel = OFF }", HoconAddMode.Append)
            .WithRaftGroups(groups =>
            {
                groups.AddKind("store", () => new KeyValueStore());
                groups.Raft = raft =>
                {
                    raft.NodeId = "n1";
                    raft.Members = [$"n1=127.0.0.1:{port}"];
                    raft.AllowInMemoryJournal = true;
                };
            }));
        var app = builder.Build();
        app.MapOpenRaft(configure: options => options.AllowChanges = true);
        return app;
    }
}
