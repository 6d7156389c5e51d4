using System.Text.Json;
using Raft.Actors.AspNetCore;
using Raft.Actors.Configuration;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Host.Tests.Http;
using Raft.Host.Tests.Services.Placement;
using Xunit;

namespace Raft.Host.Tests.Security;

/// <summary>The tokens of <c>raft token create</c> at a service's <c>MapRaft</c>.</summary>
public sealed class IssuedTokenTests : IDisposable
{
    private const string Root = "the-token-of-the-operators";

    private static readonly string[] Carts = ["carts/"];

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private string _api = "";

    public void Dispose() => _http.Dispose();

    [Fact]
    public async Task A_token_reaches_its_prefix_until_it_is_revoked()
    {
        await using var node = await TestNode.StartAsync(stateMachine: () => new KeyValueStore());
        await using var service = await TestService.StartAsync(node, app => app.MapRaft("/api/store", Issue));
        _api = $"{service.Http.BaseAddress}api/store/api";
        var token = await CreateAsync(new { name = "carts", role = "write", prefixes = Carts });

        Assert.Equal(
            "200 200 403 403 403",
            await StatusesAsync(token, "PUT kv/carts/1", "GET kv/carts/1", "PUT kv/users/1", "GET log", "GET tokens"));
        Assert.Equal("401", await StatusesAsync("mistyped", "GET kv/carts/1"));
        using var watch = await SendAsync(token, "GET changes?prefix=carts/");
        Assert.Equal("204 404", await StatusesAsync(Root, "DELETE tokens/carts", "GET kv/users/1"));

        Assert.Equal("401", await StatusesAsync(token, "GET kv/carts/1"));
        await Assert.ThrowsAsync<HttpRequestException>(watch.Content.ReadAsStringAsync).WaitAsync(TimeSpan.FromMinutes(1));
        using var audit = await SendAsync(Root, "GET audit");
        Assert.Contains("DELETE /api/store/api/tokens/carts", await audit.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        using var refused = await SendAsync(Root, "GET audit?outcome=refused&contains=carts");
        Assert.Contains("PUT /api/store/api/kv/users/1", await refused.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        using var done = await SendAsync(Root, "GET audit?outcome=done");
        Assert.Contains("tokens/carts", await done.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_session_of_a_login_link_ends_with_the_token_that_asked_for_the_link()
    {
        await using var node = await TestNode.StartAsync(stateMachine: () => new KeyValueStore());
        await using var service = await TestService.StartAsync(node, app => app.MapRaft("/store", Issue));
        _api = $"{service.Http.BaseAddress}store/api";
        var session = await service.LogInAsync("/store", await CreateAsync(new { name = "ann", role = "admin" }));
        Assert.Equal("200", await StatusesAsync(session, "GET tokens"));

        Assert.Equal("204", await StatusesAsync(Root, "DELETE tokens/ann"));

        Assert.Equal("401", await StatusesAsync(session, "GET tokens"));
    }

    [Fact]
    public async Task Tokens_need_a_store_and_an_api_that_requires_them_and_a_read_only_api_creates_none()
    {
        await using var node = await TestNode.StartAsync();
        await using var service = await TestService.StartAsync(node, app =>
        {
            Assert.Throws<RaftConfigurationException>(() => app.MapOpenRaft("/a", o => o.IssueTokens = o.IsKeyValueStore = true));
            Assert.Throws<RaftConfigurationException>(() => app.MapRaft("/b", o => (o.IssueTokens, o.Token) = (true, Root)));
            app.MapRaft("/c", o => (o.IssueTokens, o.IsKeyValueStore, o.Token) = (true, true, Root));
        });
        _api = $"{service.Http.BaseAddress}c/api";

        Assert.Equal("200 405", await StatusesAsync(Root, "GET tokens", "POST tokens"));
    }

    [Fact, Trait(Lane.Name, Lane.Soak)]
    public async Task The_tokens_of_a_placed_store_work_in_every_process_and_reach_no_other_group()
    {
        await using var fleet = new Fleet
        {
            CreatesGroups = true,
            Options = (_, raft) => raft.Replicas = 1,
            Map = app => app.MapRaft("/store", options =>
            {
                Issue(options);
                (options.Group, options.AllGroups) = ("keys", true);
            }),
        };
        await fleet.StartAsync(1, 2, 3);
        await fleet.SettlesAsync(_ => true);
        _api = $"{fleet.UrlOf(1)}/store/api";
        (await SendAsync(Root, "POST groups", new { name = "keys", kind = "store" })).EnsureSuccessStatusCode().Dispose();
        var limited = await CreateAsync(new { name = "carts", role = "write", prefixes = Carts });
        var reader = await CreateAsync(new { name = "ann", role = "read" });

        foreach (var process in new[] { 1, 2, 3 })
        {
            await Eventually.TrueAsync(() => fleet[process].All.Any(group => group.Name == "keys"));
            _api = $"{fleet.UrlOf(process)}/store/api";
            Assert.Equal("200 403", await StatusesAsync(limited, "PUT kv/carts/1", "GET kv/users/1"));
            Assert.Equal("200 403 403", await StatusesAsync(reader, "GET log?group=keys", "GET log?group=tills-0", "PUT kv/a"));
        }
    }

    private static void Issue(RaftEndpointOptions options) =>
        (options.IssueTokens, options.IsKeyValueStore, options.AllowChanges, options.Token) = (true, true, true, Root);

    private async Task<string> CreateAsync(object token)
    {
        using var answer = await SendAsync(Root, "POST tokens", token);
        var text = await answer.Content.ReadAsStringAsync();
        Assert.True(answer.IsSuccessStatusCode, text);
        return $"{JsonElement.Parse(text).GetProperty("token")}";
    }

    private async Task<string> StatusesAsync(string token, params string[] requests)
    {
        var statuses = new List<int>();
        foreach (var request in requests)
        {
            using var answer = await SendAsync(token, request);
            statuses.Add((int)answer.StatusCode);
        }

        return string.Join(' ', statuses);
    }

    private async Task<HttpResponseMessage> SendAsync(string token, string line, object? body = null)
    {
        using var request = new HttpRequestMessage(new HttpMethod(line.Split(' ')[0]), $"{_api}/{line.Split(' ')[1]}");
        request.Headers.Authorization = new("Bearer", token);
        request.Content = body is null ? null : JsonContent.Create(body);
        return await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
    }
}
