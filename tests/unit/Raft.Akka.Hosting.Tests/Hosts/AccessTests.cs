using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging;
using Raft.Hosting.Tests.Typed;

namespace Raft.Hosting.Tests.Hosts;

public sealed class AccessTests : IDisposable
{
    private const string Route = "/raft/api/kinds";

    private readonly TempFolder _root = new();
    private readonly LogLines _log = new();

    public void Dispose()
    {
        _log.Dispose();
        _root.Dispose();
    }

    [Fact]
    public async Task Without_a_token_every_sign_of_a_proxy_is_refused_and_the_operator_is_warned()
    {
        await using var service = await Service.StartAsync(Builder().Build());
        await service.Actors.Get<ICounter>("a").Add(1);
        (string Name, string Value)[] signs =
        [
            ("X-Forwarded-Proto", "https"), ("X-Real-IP", "203.0.113.7"), ("Via", "1.1 proxy"), ("Forwarded", "for=x"),
            ("Referer", "https://shop.example.com/raft/"), ("Origin", "https://shop.example.com"),
        ];

        foreach (var (name, value) in signs)
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, Route) { Headers = { { name, value } } };
            Assert.Equal((name, HttpStatusCode.Forbidden), (name, (await service.Http.SendAsync(request)).StatusCode));
        }

        using var old = new HttpRequestMessage(HttpMethod.Get, Route) { Version = HttpVersion.Version10 };
        Assert.Equal(HttpStatusCode.Forbidden, (await service.Http.SendAsync(old)).StatusCode);
        Assert.Equal(HttpStatusCode.OK, (await service.Http.GetAsync(Route)).StatusCode);
        Assert.StartsWith("Raft.Hosting: ", await _log.WithAsync("has no token"), StringComparison.Ordinal);
        Assert.Contains("has no token", await service.Http.GetStringAsync("/raft/api/doctor"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_created_token_outlasts_a_restart_and_its_link_logs_in_once()
    {
        await (await Service.StartAsync(Builder("Api:CreateToken=true").Build())).DisposeAsync();
        var token = (await File.ReadAllTextAsync(Path.Combine(_root.Path, "data", "operator", "token"))).Trim();
        await using var service = await Service.StartAsync(Builder("Api:CreateToken=true").Build());
        var line = await _log.WithAsync($"{service.Http.BaseAddress}raft/");
        var code = new { code = Regex.Match(line, @"#\w+=(\S+)").Groups[1].Value };

        using var first = await service.Http.PostAsJsonAsync("/raft/api/session", code);
        using var second = await service.Http.PostAsJsonAsync("/raft/api/session", code);

        var session = (await first.Content.ReadFromJsonAsync<JsonElement>()).GetProperty("token").GetString();
        Assert.Equal(HttpStatusCode.Forbidden, second.StatusCode);
        Assert.Equal(HttpStatusCode.Unauthorized, await StatusAsync(service, token: null));
        Assert.Equal(HttpStatusCode.OK, await StatusAsync(service, token));
        Assert.Equal(HttpStatusCode.OK, await StatusAsync(service, session));
        Assert.DoesNotContain(_log.All, one => one.Contains(token, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_token_counts_although_its_source_is_added_after_the_call()
    {
        const string Token = "the-token-from-a-late-source";
        var builder = Builder();
        builder.Configuration.AddInMemoryCollection([new("Raft:Api:Token", Token)]);
        await using var service = await Service.StartAsync(builder.Build());

        Assert.Equal(HttpStatusCode.Unauthorized, await StatusAsync(service, token: null));
        Assert.Equal(HttpStatusCode.OK, await StatusAsync(service, Token));
    }

    private static async Task<HttpStatusCode> StatusAsync(Service service, string? token)
    {
        service.Http.DefaultRequestHeaders.Authorization = token is null ? null : new("Bearer", token);
        using var response = await service.Http.GetAsync(Route);
        return response.StatusCode;
    }

    private WebApplicationBuilder Builder(params string[] settings)
    {
        var builder = Service.Builder(_root, "Production", settings);
        builder.Logging.AddProvider(_log);
        return builder.UseRaft(raft => raft.AddActors(actors => actors.Add<Counter>()));
    }
}
