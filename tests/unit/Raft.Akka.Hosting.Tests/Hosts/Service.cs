using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Raft.Hosting.Tests.Hosts;

/// <summary>A web application with <c>UseRaft</c>, in this process.</summary>
internal sealed class Service(WebApplication app) : IAsyncDisposable
{
    private static readonly string[] Quick =
        ["BootstrapDelay=0s", "Client:RequestTimeout=60s"];

    public IActorClient Actors => Get<IActorClient>();

    public HttpClient Http { get; } = new() { BaseAddress = new Uri(app.Urls.Single()) };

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
