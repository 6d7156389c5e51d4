using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.AspNetCore;
using Raft.Hosting.Settings;

namespace Raft.Hosting.Web;

/// <summary>
/// Adds the operators' endpoints to a web application, ahead of its own middleware and routes: a route such as <c>/{name}</c>
/// must not hide them, and the application's authentication must not fail a health check. Any other host ignores it.
/// </summary>
/// <param name="settings">The service's settings.</param>
/// <param name="actors">The name of the actors that this process hosts; null for none.</param>
internal sealed class WebSetup(ServiceSettings settings, string? actors) : IStartupFilter
{
    public static void AddTo(IServiceCollection services, ServiceSettings settings, string? actors)
    {
        // The setter checks the token, which would otherwise fail only when the server starts.
        _ = new RaftEndpointOptions { Token = settings.Api.Token };
        services.AddHealthChecks();
        services.AddSingleton<IStartupFilter>(new WebSetup(settings, actors));
        FailedCalls.AddTo(services);
    }

    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app =>
    {
        if (!settings.IsClient && settings.Api.Path is { } api)
            Branch(app, path => path.StartsWithSegments(api), routes => routes.MapRaft(api, Configure));
        if (settings.Api.HealthPath is { } health)
            Branch(
                app, path => path == $"{health}/live" || path == $"{health}/ready", routes => routes.MapRaftHealthChecks(health));
        app.Use(FailedCalls.AnswerAsync).Use(WebUser.PassAsync);
        next(app);
    };

    private static void Branch(IApplicationBuilder app, Func<PathString, bool> has, Action<IEndpointRouteBuilder> map) =>
        app.MapWhen(http => has(http.Request.Path), branch => branch.UseRouting().UseEndpoints(map));

    private void Configure(RaftEndpointOptions options)
    {
        var api = settings.Api;
        (options.AllGroups, options.Diagnostics, options.Actors) = (true, true, actors);
        (options.Token, options.LoopbackOnly, options.AllowChanges) = (api.Token, api.Token is null, api.AllowChanges);
        (options.Group, options.IsKeyValueStore, options.IssueTokens) = (api.Store, api.Store is not null, api.IssueTokens);
        foreach (var host in api.Hosts) options.Hosts.Add(host);
    }
}
