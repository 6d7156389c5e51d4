using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.AspNetCore;
using Raft.Actors.AspNetCore.Access;
using Raft.Hosting.Settings;

namespace Raft.Hosting.Web;

/// <summary>
/// Adds the operators' endpoints to a web application, ahead of its own middleware and routes: a route such as <c>/{name}</c>
/// must not hide them, and the application's authentication must not fail a health check. Any other host ignores it.
/// </summary>
/// <param name="raft">What the service hosts.</param>
internal sealed class WebSetup(RaftBuilder raft) : IStartupFilter
{
    public static void AddTo(IServiceCollection services, RaftBuilder raft)
    {
        AddServicesTo(services);
        services.AddSingleton<IStartupFilter>(new WebSetup(raft));
    }

    /// <summary>Adds what the application's own routes and middleware may rely on.</summary>
    public static void AddServicesTo(IServiceCollection services)
    {
        services.AddHealthChecks();
        services.AddSingleton(provider => TokenOf(BuiltSettings.Of(provider)));
        FailedCalls.AddTo(services);
    }

    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app =>
    {
        var (services, branches) = (app.ApplicationServices, new OwnBranches(app));
        var settings = BuiltSettings.Of(services);
        if (settings.Api.HealthPath is { } health)
            branches.AddUnlessAnswered([$"{health}/live", $"{health}/ready"], routes => routes.MapRaftHealthChecks(health));
        if (!settings.IsClient && settings.Api.Path is { } api)
            branches.AddBelow(api, routes => routes.MapRaft(api, options => Configure(options, settings)));
        app.Use(FailedCalls.AnswerAsync).Use(WebUser.PassAsync);
        next(app);
        branches.AddToRoutes();
    };

    private static OperatorToken TokenOf(ServiceSettings settings) => new(settings.Api.Token, settings.Data, "Raft:Api:Token");

    private void Configure(RaftEndpointOptions options, ServiceSettings settings)
    {
        var api = settings.Api;
        (options.AllGroups, options.Diagnostics, options.Actors) = (true, true, raft.ActorsNameIn(settings));
        (options.Group, options.IsKeyValueStore, options.IssueTokens) = (raft.Store, raft.Store is not null, api.IssueTokens);
        (options.RequireTokens, options.AllowChanges, options.Names) = (api.RequireTokens, api.AllowChanges, SectionNames.All);
        foreach (var host in api.Hosts) options.Hosts.Add(host);
    }
}
