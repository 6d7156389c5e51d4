using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using Raft.Actors.AspNetCore;
using Raft.Actors.Configuration;
using Xunit;

namespace Raft.Host.Tests.Http;

/// <summary><c>Token</c> and <c>LoopbackOnly</c> of <c>app.MapRaft()</c>.</summary>
public sealed class OperatorAccessTests(SharedNode shared) : IClassFixture<SharedNode>
{
    private const string Token = "0123456789abcdef0123456789abcdef";

    [Fact]
    public async Task Every_route_of_the_API_needs_the_token()
    {
        await using var service = await TestService.StartAsync(shared.Node, app => app.MapRaft(configure: options =>
        {
            (options.Diagnostics, options.AllowChanges, options.IsKeyValueStore) = (true, true, true);
            options.Token = Token;
        }));
        var routes = service.Routes
            .Where(r => r.RoutePattern.RawText!.StartsWith("/raft/api", StringComparison.Ordinal)).ToArray();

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

    [Theory]
    [InlineData("127.0.0.1", "Accept", HttpStatusCode.OK)]
    [InlineData("::ffff:127.0.0.1", "Accept", HttpStatusCode.OK)]
    [InlineData("192.0.2.7", "Accept", HttpStatusCode.Forbidden)]
    [InlineData("127.0.0.1", "X-Forwarded-For", HttpStatusCode.Forbidden)]
    public async Task Without_a_token_the_API_can_be_kept_to_the_machine(string peer, string header, HttpStatusCode expected)
    {
        await using var service = await TestService.StartAsync(shared.Node, app =>
        {
            app.Use((context, next) =>
            {
                context.Connection.RemoteIpAddress = IPAddress.Parse(peer);
                return next(context);
            });
            app.MapRaft(configure: options => options.LoopbackOnly = true);
        });

        using var answer = await service.SendAsync(HttpMethod.Get, "/raft/api/status", (header, "*/*"));

        Assert.Equal(expected, answer.StatusCode);
    }
}
