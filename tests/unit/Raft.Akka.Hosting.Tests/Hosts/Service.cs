using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Raft.Hosting.Settings;

namespace Raft.Hosting.Tests.Hosts;

/// <summary>A web application with <c>UseRaft</c>, in this process.</summary>
internal sealed class Service(WebApplication app) : IAsyncDisposable
{
    private static readonly string[] Quick =
        ["BootstrapDelay=0s", "Client:RequestTimeout=60s"];

    public IActorClient Actors => Get<IActorClient>();

    /// <summary>Sends the token that the service has created, if there is one.</summary>
    public HttpClient Http { get; } = new()
    {
        BaseAddress = new Uri(app.Urls.Single()),
        DefaultRequestHeaders = { Authorization = CreatedToken(app) is { } token ? new("Bearer", token) : null },
    };

    /// <summary>Returns a builder whose section <c>Raft</c> has some settings, each as <c>KEY=VALUE</c>.</summary>
    public static WebApplicationBuilder Builder(TempFolder root, string environment, params string[] settings)
    {
        var builder = WebApplication.CreateSlimBuilder(
            new WebApplicationOptions { ContentRootPath = root.Path, EnvironmentName = environment });
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        string[] all = [$"Data={root.File("data")}", .. Quick, .. settings];
        builder.Configuration.AddCommandLine([.. all.Select(setting => $"--Raft:{setting}")]);
        return builder;
    }

    public static Task<Service> StartAsync(TempFolder root, Action<RaftBuilder>? configure, params string[] settings) =>
        StartAsync(Builder(root, "Production", settings).UseRaft(configure).Build());

    public static async Task<Service> StartAsync(WebApplication app)
    {
        await app.StartAsync();
        return new Service(app);
    }

    private static string? CreatedToken(WebApplication app) =>
        Path.Combine(BuiltSettings.Of(app.Services).Data, "operator", "token") is var file && File.Exists(file)
            ? File.ReadAllText(file).Trim()
            : null;

    public T Get<T>()
        where T : notnull => app.Services.GetRequiredService<T>();

    public async ValueTask DisposeAsync()
    {
        Http.Dispose();
        var system = Get<global::Akka.Actor.ActorSystem>();
        await app.StopAsync();
        await system.WhenTerminated;
        await app.DisposeAsync();
    }
}
