using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using Raft.Actors.AspNetCore;
using Raft.Actors.Configuration;
using Xunit;

namespace Raft.Host.Tests.Http;

/// <summary>The token of <c>app.MapRaft()</c>.</summary>
public sealed class OperatorAccessTests(SharedNode shared) : IClassFixture<SharedNode>
{
    private const string Token = "0123456789abcdef0123456789abcdef";

    [Fact]
    public async Task By_default_every_route_of_the_API_needs_a_token()
    {
        await using var service = await TestService.StartAsync(shared.Node, app => app.MapRaft(configure: options =>
            (options.Diagnostics, options.AllowChanges, options.IsKeyValueStore) = (true, true, true)));
        var routes = service.Routes
            .Where(r => r.RoutePattern.RawText!.StartsWith("/raft/api", StringComparison.Ordinal))
            .Where(r => r.RoutePattern.RawText != "/raft/api/session").ToArray();

        Assert.Contains(routes, route => route.RoutePattern.RawText == "/raft/api/doctor");
        foreach (var route in routes)
        {
            var method = new HttpMethod(route.Metadata.GetMetadata<HttpMethodMetadata>()!.HttpMethods[0]);
            using var answer = await service.SendAsync(method, route.RoutePattern.RawText!);
            Assert.Equal((route, HttpStatusCode.Unauthorized), (route, answer.StatusCode));
        }
    }

    [Fact]
    public async Task Only_the_right_token_is_accepted_and_the_dashboard_can_log_in_with_it()
    {
        await using var service = await TestService.StartAsync(
            shared.Node, app => app.MapRaft(configure: options => options.Token = Token));

        using var wrong = await service.SendAsync(HttpMethod.Get, "/raft/api/status", ("Authorization", $"Bearer {Token}0"));
        Assert.Equal("The token is not that of this service.", await Problems.DetailOf(wrong, 401));
        Assert.Contains("GET whoami", await service.Http.GetStringAsync("/raft/"), StringComparison.Ordinal);

        service.Http.DefaultRequestHeaders.Authorization = new("Bearer", Token);
        Assert.Equal("admin", (await service.GetJsonAsync("/raft/api/whoami")).GetProperty("role").GetString());
        Assert.Equal("n1", (await service.GetJsonAsync("/raft/api/status")).GetProperty("nodeId").GetString());
    }

    [Theory]
    [InlineData("")]
    [InlineData("secret")]
    [InlineData($"{Token} ")]
    [InlineData($"{Token}é")]
    public void A_token_that_is_weak_or_does_not_fit_a_header_is_refused(string token) =>
        Assert.Throws<RaftConfigurationException>(() => new RaftEndpointOptions { Token = token });

    [Fact]
    public async Task An_API_without_tokens_refuses_to_have_one()
    {
        await using var service = await TestService.StartAsync(shared.Node, app => Assert.Throws<RaftConfigurationException>(
            () => app.MapRaft(configure: options => (options.RequireTokens, options.Token) = (false, Token))));
    }

    [Fact]
    public async Task A_created_token_is_private_and_serves_all_APIs_of_the_application_and_their_login_links()
    {
        await using var service = await TestService.StartAsync(shared.Node, app =>
        {
            app.MapRaft();
            app.MapGroup("/api/ops").MapRaft();
        });

        var session = await service.LogInAsync("/api/ops/raft", (await File.ReadAllTextAsync(service.TokenFile)).Trim());

        using var answer = await service.SendAsync(
            HttpMethod.Get, "/api/ops/raft/api/status", ("Authorization", $"Bearer {session}"));
        Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
        if (!OperatingSystem.IsWindows())
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(service.TokenFile));
    }

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task The_command_line_gets_in_as_its_refusal_says()
    {
        await using var service = await TestService.StartAsync(shared.Node, app => app.MapRaft());
        string[] link = ["token", "link", "--node", $"{service.Http.BaseAddress}raft"];

        var refused = await RaftProcess.RunAsync(link);
        var admitted = await RaftProcess.RunAsync(link, new() { ["RAFT_TOKEN_FILE"] = service.TokenFile });

        Assert.Matches("Set RAFT_TOKEN_FILE .*operator/token", refused.Output);
        Assert.Contains($"{service.Http.BaseAddress}raft/#login=", admitted.Output, StringComparison.Ordinal);
    }
}
