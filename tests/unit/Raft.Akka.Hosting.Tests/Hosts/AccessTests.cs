using System.Net;
using System.Text.Json;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;
using Raft.Actors.AspNetCore;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Hosting.Tests.Typed;

namespace Raft.Hosting.Tests.Hosts;

public sealed class AccessTests : IDisposable
{
    private const string Route = "/raft/api/kinds";

    private readonly TempFolder _root = new();
    private readonly LogLines _log = new();

    private string TokenFile => Path.Combine(_root.Path, "data", "operator", "token");

    public void Dispose()
    {
        _log.Dispose();
        _root.Dispose();
    }

    [Fact]
    public async Task A_service_creates_a_token_that_outlasts_a_restart_and_logs_only_its_file()
    {
        await (await Service.StartAsync(Builder("Production").Build())).DisposeAsync();
        var token = (await File.ReadAllTextAsync(TokenFile)).Trim();

        var (service, printed) = await StartPrintingAsync(Builder("Production"));
        await using var running = service;

        Assert.Equal(HttpStatusCode.Unauthorized, await StatusAsync(service, token: null));
        Assert.Equal(HttpStatusCode.OK, await StatusAsync(service, token));
        Assert.Contains("POST snapshot", await service.Http.GetStringAsync("/raft/"), StringComparison.Ordinal);
        Assert.Contains("RAFT_TOKEN_FILE", await _log.WithAsync(TokenFile), StringComparison.Ordinal);
        Assert.DoesNotContain($"{service.Http.BaseAddress}", printed, StringComparison.Ordinal);
        Assert.DoesNotContain(_log.All, line => Regex.IsMatch(line, $"{token}|#login="));
    }

    [Fact]
    public async Task In_Development_the_console_and_no_logger_gets_a_link_that_logs_in_once()
    {
        var (service, printed) = await StartPrintingAsync(Builder("Development"));
        await using var running = service;
        var code = new { code = Regex.Match(printed, $@"{service.Http.BaseAddress}raft/#login=(\S+)").Groups[1].Value };
        Assert.Equal(HttpStatusCode.Unauthorized, await StatusAsync(service, token: null));

        using var first = await service.Http.PostAsJsonAsync("/raft/api/session", code);
        using var second = await service.Http.PostAsJsonAsync("/raft/api/session", code);

        var session = (await first.Content.ReadFromJsonAsync<JsonElement>()).GetProperty("token").GetString();
        Assert.Equal(HttpStatusCode.Forbidden, second.StatusCode);
        Assert.Equal(HttpStatusCode.OK, await StatusAsync(service, session));
        Assert.DoesNotContain(_log.All, line => line.Contains(code.code, StringComparison.Ordinal));
    }

    [Fact]
    public async Task An_API_that_is_opened_changes_nothing_and_gets_no_token()
    {
        await using var service = await Service.StartAsync(Builder("Production", "Api:RequireTokens=false").Build());

        Assert.Equal(HttpStatusCode.OK, await StatusAsync(service, token: null));
        Assert.DoesNotContain("POST snapshot", await service.Http.GetStringAsync("/raft/"), StringComparison.Ordinal);
        Assert.False(File.Exists(TokenFile));
    }

    [Fact]
    public async Task Health_quotes_the_application_only_to_its_operators()
    {
        var builder = Builder("Production");
        builder.Services.AddHealthChecks().AddCheck("mail", () => HealthCheckResult.Unhealthy("ann@example.com"), ["liveness"]);
        await using var service = await Service.StartAsync(builder.Build());

        using var ofOperator = await service.Http.GetAsync("/health/live");
        service.Http.DefaultRequestHeaders.Authorization = null;
        using var ofStranger = await service.Http.GetAsync("/health/live");

        Assert.Equal(HttpStatusCode.ServiceUnavailable, ofStranger.StatusCode);
        Assert.Contains("ann@", await ofOperator.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        Assert.DoesNotContain("ann@", await ofStranger.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_API_that_the_application_maps_itself_has_the_token_of_the_settings()
    {
        const string Token = "the-token-of-the-operators";
        var app = Builder("Production", "Api:Path=off", $"Api:Token={Token}").Build();
        app.MapRaft(configure: options => (options.AllGroups, options.Actors) = (true, "actors"));
        await using var service = await Service.StartAsync(app);

        Assert.Equal(HttpStatusCode.Unauthorized, await StatusAsync(service, token: null));
        Assert.Equal(HttpStatusCode.OK, await StatusAsync(service, Token));
    }

    [Fact]
    public async Task An_API_that_names_none_of_several_groups_says_which_option_does()
    {
        var app = Service.Builder(_root, "Production", "Api:Path=off")
            .UseRaft(raft => raft.AddStateMachine<KeyValueStore>("a").AddStateMachine<KeyValueStore>("b")).Build();
        app.MapRaft(configure: options => options.RequireTokens = false);
        await using var service = await Service.StartAsync(app);

        using var answer = await service.Http.GetAsync("/raft/api/status");

        Assert.Contains("Set Group or AllGroups", await answer.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_token_counts_although_its_source_is_added_after_the_call()
    {
        const string Token = "the-token-from-a-late-source";
        var builder = Builder("Production");
        builder.Configuration.AddInMemoryCollection([new("Raft:Api:Token", Token)]);
        await using var service = await Service.StartAsync(builder.Build());

        Assert.Equal(HttpStatusCode.Unauthorized, await StatusAsync(service, token: null));
        Assert.Equal(HttpStatusCode.OK, await StatusAsync(service, Token));
    }

    /// <summary>Also returns the console's output during the start, in which other tests may have lines.</summary>
    private static async Task<(Service Service, string Printed)> StartPrintingAsync(WebApplicationBuilder builder)
    {
        var (usual, printed) = (Console.Out, new StringWriter());
        Console.SetOut(printed);
        var synchronized = Console.Out;
        try
        {
            var service = await Service.StartAsync(builder.Build());
            lock (synchronized) return (service, printed.ToString());
        }
        finally
        {
            Console.SetOut(usual);
        }
    }

    private static async Task<HttpStatusCode> StatusAsync(Service service, string? token)
    {
        service.Http.DefaultRequestHeaders.Authorization = token is null ? null : new("Bearer", token);
        using var response = await service.Http.GetAsync(Route);
        return response.StatusCode;
    }

    private WebApplicationBuilder Builder(string environment, params string[] settings)
    {
        var builder = Service.Builder(_root, environment, settings);
        builder.Logging.AddProvider(_log);
        return builder.UseRaft(raft => raft.AddActors(actors => actors.Add<Counter>()));
    }
}
