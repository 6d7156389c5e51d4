using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Diagnostics;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Raft.Actors.AspNetCore;
using Raft.Actors.Clients;
using Raft.ReplicatedActors;
using Xunit;

namespace Raft.Host.Tests.Http;

/// <summary>Health checks and failures of a service that embeds a group.</summary>
public sealed class ServiceHealthTests(SharedNode shared) : IClassFixture<SharedNode>
{
    private readonly TestNode _node = shared.Node;

    [Fact]
    public async Task A_health_endpoint_has_the_checks_of_its_tag_and_tells_only_an_operator_what_they_say()
    {
        const string Token = "the-token-of-the-operators";
        await using var service = await TestService.StartAsync(
            _node,
            app =>
            {
                app.MapRaftHealthChecks();
                app.MapRaft(configure: options => options.Token = Token);
            },
            services => services.AddHealthChecks()
                .AddCheck("disk", () => HealthCheckResult.Unhealthy("It is full."), ["ready"])
                .AddCheck("database", () => HealthCheckResult.Unhealthy("It is away."), ["ready"])
                .AddCheck("mail", () => HealthCheckResult.Degraded("No such user: ann@example.com"), ["liveness"]));

        using var ready = await service.SendAsync(HttpMethod.Get, "/health/ready", ("Authorization", $"Bearer {Token}"));
        using var ofStranger = await service.SendAsync(HttpMethod.Get, "/health/ready", ("Authorization", "Bearer guess"));

        Assert.Equal("""{"status":"live"}""", (await service.Http.GetStringAsync("/health/live")).Trim());
        Assert.Equal("Only a request with a token gets the reasons.", await Problems.DetailOf(ofStranger, 503));
        Assert.Equal("disk: It is full. database: It is away.", await Problems.DetailOf(ready, 503));
        Assert.Equal(TimeSpan.FromSeconds(1), ready.Headers.RetryAfter?.Delta);
    }

    [Fact]
    public async Task What_a_client_throws_in_a_route_of_the_service_is_a_problem_and_a_defect_stays_one()
    {
        await using var service = await TestService.StartAsync(
            _node,
            app =>
            {
                app.UseExceptionHandler();
                app.MapGet("/busy", string () => throw new OverloadedException("It has enough to do."));
                app.MapGet("/broken", string () => throw new FormatException("A defect."));
            },
            services => services.AddRaftProblemDetails());

        using var busy = await service.Http.GetAsync("/busy");
        using var broken = await service.Http.GetAsync("/broken");

        Assert.Equal("It has enough to do.", await Problems.DetailOf(busy, 429));
        Assert.Equal(TimeSpan.FromSeconds(1), busy.Headers.RetryAfter?.Delta);
        Assert.Equal(500, (int)broken.StatusCode);
    }

    [Fact]
    public async Task The_refusal_of_an_actor_is_a_conflict_unless_the_service_answers_it_itself()
    {
        await using var service = await TestService.StartAsync(
            _node,
            app =>
            {
                app.UseExceptionHandler();
                app.MapGet("/{why}", string (string why) => throw new ActorRefusedException(why));
            },
            services => services.AddRaftProblemDetails().AddExceptionHandler<OwnAnswer>());

        using var usual = await service.Http.GetAsync("/closed");
        using var own = await service.Http.GetAsync("/own");

        Assert.Equal("closed", await Problems.DetailOf(usual, 409));
        Assert.Equal(422, (int)own.StatusCode);
    }

    public sealed class OwnAnswer : IExceptionHandler
    {
        public ValueTask<bool> TryHandleAsync(HttpContext httpContext, Exception exception, CancellationToken cancellationToken)
        {
            if (exception.Message == "own") httpContext.Response.StatusCode = 422;
            return ValueTask.FromResult(exception.Message == "own");
        }
    }
}
