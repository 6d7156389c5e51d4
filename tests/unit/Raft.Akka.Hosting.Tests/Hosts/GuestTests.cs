using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc.ApiExplorer;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;
using Raft.Hosting.Tests.Typed;

namespace Raft.Hosting.Tests.Hosts;

/// <summary>What <c>UseRaft</c> leaves to the application.</summary>
public sealed class GuestTests : IDisposable
{
    private readonly TempFolder _root = new();
    private readonly LogLines _log = new();

    public void Dispose()
    {
        _log.Dispose();
        _root.Dispose();
    }

    [Fact]
    public async Task The_application_keeps_its_health_route_path_base_error_page_and_document()
    {
        var builder = Builder();
        builder.Services.AddEndpointsApiExplorer();
        var app = builder.Build();
        app.UsePathBase("/shop");
        app.UseExceptionHandler(page => page.Run(http => http.Response.WriteAsync("Sorry.")));
        app.MapGet("/health/ready", () => Results.StatusCode(503));
        app.MapGet("/add/{by}", (int by, IActorClient actors) => actors.Get<ICounter>("a").Add(by));
        await using var service = await Service.StartAsync(app);

        using var refused = await service.Http.GetAsync("/shop/add/-1");

        Assert.Equal((HttpStatusCode.Conflict, "Sorry."), (refused.StatusCode, await refused.Content.ReadAsStringAsync()));
        Assert.Equal(HttpStatusCode.ServiceUnavailable, (await service.Http.GetAsync("/health/ready")).StatusCode);
        Assert.Equal(HttpStatusCode.OK, (await service.Http.GetAsync("/shop/health/live")).StatusCode);
        Assert.Contains("Counter", await service.Http.GetStringAsync("/shop/raft/api/kinds"), StringComparison.Ordinal);
        Assert.Equal(
            ["add/{by}", "health/ready"],
            service.Get<IApiDescriptionGroupCollectionProvider>().ApiDescriptionGroups.Items.SelectMany(group => group.Items)
                .Select(route => route.RelativePath).Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task A_health_middleware_and_a_route_below_our_path_stay_the_applications()
    {
        var builder = Builder();
        builder.Services.AddHealthChecks().AddCheck("stock", () => HealthCheckResult.Unhealthy());
        var app = builder.Build();
        app.UseHealthChecks("/health/ready");
        app.MapGet("/raft/prices", () => "cheap");
        app.MapGet("/{shop}/{item}", (string shop, string item) => Results.NotFound());
        await using var service = await Service.StartAsync(app);

        using var ready = await service.Http.GetAsync("/health/ready");

        Assert.Equal("Unhealthy", await ready.Content.ReadAsStringAsync());
        Assert.Equal(HttpStatusCode.OK, (await service.Http.GetAsync("/health/live")).StatusCode);
        Assert.Equal("cheap", await service.Http.GetStringAsync("/raft/prices"));
        Assert.Contains("<html", await service.Http.GetStringAsync("/raft/"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_branch_with_routes_of_its_own_keeps_the_health_paths()
    {
        var app = Builder().Build();
        app.MapGet("/", () => "shop");
        app.Map("/health", (IApplicationBuilder branch) =>
            branch.UseRouting().UseEndpoints(routes => routes.MapGet("/ready", () => Results.StatusCode(503))));
        await using var service = await Service.StartAsync(app);
        await service.Actors.Get<ICounter>("a").Add(1);

        Assert.Equal(HttpStatusCode.ServiceUnavailable, (await service.Http.GetAsync("/health/ready")).StatusCode);
    }

    [Fact]
    public async Task The_health_paths_may_be_below_the_path_of_the_api()
    {
        await using var service = await Service.StartAsync(Builder("Api:HealthPath=/raft").Build());

        Assert.Equal(HttpStatusCode.OK, (await service.Http.GetAsync("/raft/live")).StatusCode);
    }

    [Fact]
    public async Task Temporary_nodes_share_nothing_and_leave_nothing()
    {
        Task<Service> StartAsync()
        {
            var builder = Builder("NodeId=n2", "Members=n1=127.0.0.1:1,n2=127.0.0.1:2");
            builder.WebHost.UseTemporaryRaftNode();
            return Service.StartAsync(builder.Build());
        }

        await using Service one = await StartAsync(), other = await StartAsync();

        Assert.Equal((1, 1), (await one.Actors.Get<ICounter>("a").Add(1), await other.Actors.Get<ICounter>("a").Add(1)));
        Assert.Empty(Directory.GetFileSystemEntries(_root.Path));
    }

    [Fact]
    public async Task Every_folder_of_a_node_ignores_itself_in_git()
    {
        await using var service = await Service.StartAsync(Builder().Build());

        var folders = Directory.GetDirectories(Path.Combine(_root.Path, "data"));

        Assert.Contains("n1", folders.Select(Path.GetFileName));
        Assert.All(folders, folder => Assert.Contains(
            Path.GetFileName(folder) == "certs" ? "ca-key.pem" : "*", File.ReadAllLines(Path.Combine(folder, ".gitignore"))));
    }

    [Fact]
    public async Task A_nodes_lines_have_a_category_below_raft()
    {
        await using var service = await Service.StartAsync(Builder().Build());

        Assert.StartsWith("Raft.Node: ", await _log.WithAsync("→ leader"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_nodes_lines_name_their_group_and_the_noise_of_Akka_is_left_out()
    {
        await using var service = await Service.StartAsync(Builder().Build());

        Assert.StartsWith("Raft.Node: actors-0: ", await _log.WithAsync("→ leader"), StringComparison.Ordinal);
        Assert.DoesNotContain(_log.All, line => line.Contains("Remoting started", StringComparison.Ordinal));
    }

    [Fact]
    public async Task What_the_ActorSystem_of_a_client_logs_reaches_the_application()
    {
        var builder = Service.Builder(_root, "Production", "Contacts=n1=127.0.0.1:1", "Tls=false");
        builder.Logging.AddProvider(_log);
        await using var client = await Service.StartAsync(builder.UseRaft().Build());

        Akka.Event.LoggingExtensions.Warning(client.Get<Akka.Actor.ActorSystem>().Log, "a line of the client");

        Assert.EndsWith("a line of the client", await _log.WithAsync("of the client"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Akka=Error", false)]
    [InlineData("Akka.Actor.ActorSystem=Error", false)]
    [InlineData("Akka=Error Raft=Information", true)]
    [InlineData("Akka=Error Akka.Actor.ActorSystem=Information", true)]
    public async Task A_level_for_the_former_category_applies_unless_raft_has_one(string levels, bool isEnabled)
    {
        var builder = Builder();
        builder.Configuration.AddCommandLine([.. levels.Split(' ').Select(level => $"--Logging:LogLevel:{level}")]);
        await using var app = builder.Build();

        var logger = app.Services.GetRequiredService<ILoggerFactory>().CreateLogger("Raft.Node");

        Assert.Equal(isEnabled, logger.IsEnabled(LogLevel.Information));
    }

    private WebApplicationBuilder Builder(params string[] settings)
    {
        var builder = Service.Builder(_root, "Production", settings);
        builder.Logging.AddProvider(_log);
        return builder.UseRaft(raft => raft.AddActors(actors => actors.Add<Counter>()));
    }
}
