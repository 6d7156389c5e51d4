using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Raft.Actors.AspNetCore.Access;
using Raft.Actors.AspNetCore.Dashboard;
using Raft.Actors.AspNetCore.Health;
using Raft.Actors.AspNetCore.Http;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Hosting;
using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Inspection;

namespace Raft.Actors.AspNetCore;

/// <summary>Maps the HTTP API, the dashboard and the health endpoints of Raft groups.</summary>
public static class RaftEndpointExtensions
{
    /// <summary>
    /// Maps the API of a Raft group below <c>PATTERN/api</c>, and its dashboard at the pattern. The endpoints need no other
    /// middleware: they answer failures with problem details (RFC 9457) and reject requests from other sites' web pages.
    /// </summary>
    /// <remarks>
    /// By default the endpoints change nothing, but everyone who reaches them can read addresses and, with a key-value store,
    /// keys, unless <see cref="RaftEndpointOptions.Token"/> or <see cref="RaftEndpointOptions.LoopbackOnly"/> is set.
    /// <c>AddRaftGroups</c> provides the group, which is monitored from the start of the application.
    /// </remarks>
    /// <example>
    /// <code>
    /// app.MapRaft("/raft", options =&gt; options.AllowChanges = true).RequireAuthorization("operators");
    /// </code>
    /// </example>
    /// <param name="endpoints">The application.</param>
    /// <param name="pattern">The path of the dashboard and the API. Each call needs its own.</param>
    /// <param name="configure">Sets the options; null for the defaults.</param>
    /// <returns>A builder that adds conventions, such as authorization, to all endpoints.</returns>
    /// <exception cref="InvalidOperationException">
    /// <c>AddRaftGroups</c> was not called, or <c>AddReplicatedActors</c> if the options name actors.
    /// </exception>
    /// <exception cref="RaftConfigurationException">An option needs another one.</exception>
    public static IEndpointConventionBuilder MapRaft(
        this IEndpointRouteBuilder endpoints, string pattern = "/raft", Action<RaftEndpointOptions>? configure = null)
    {
        var options = new RaftEndpointOptions();
        configure?.Invoke(options);
        var services = endpoints.ServiceProvider;
        var known = services.GetService<IServiceProviderIsService>();
        if (known?.IsService(options.AllGroups ? typeof(RaftGroups) : typeof(IRaftGroup)) == false)
            throw new InvalidOperationException(
                "MapRaft finds no Raft group: call builder.Services.AddRaftGroups() before builder.Build().");
        if (options.Actors is not null && known?.IsService(typeof(ActorInspector)) == false)
            throw new InvalidOperationException(
                "MapRaft finds no replicated actors: call builder.Services.AddReplicatedActors() before builder.Build().");

        var group = endpoints.MapGroup(pattern)
            .Around(new OriginGuard([.. options.Hosts], $"list the name in {options.Names.Hosts}").InvokeAsync)
            .WithKnownProblems();
        var api = group.MapGroup(DashboardPage.StandardApi);
        options.Logins?.Map(group.MapGroup(DashboardPage.StandardApi), api);
        if (options.LoopbackOnly) OperatorAccess.RequireLoopback(api);
        var routes = new RaftRoutes
        {
            Group = () => Find<IRaftGroup>(services, NameOf(services, options)),
            Store = options.IsKeyValueStore ? () => new(Find<IRaftClient>(services, NameOf(services, options))) : null,
            Groups = known?.IsService(typeof(RaftGroups)) == true ? services.GetRequiredService<RaftGroups> : null,
            Actors = options.Actors is { } actors ? () => services.GetRequiredKeyedService<ActorInspector>(actors) : null,
            AllGroups = options.AllGroups,
            HasEffects = true,
            AllowChanges = options.AllowChanges,
            MaxWatches = (options.MaxWatches, $"{nameof(RaftEndpointOptions)}.{nameof(options.MaxWatches)}"),
        };
        if (options.IssueTokens) IssueTokens(api, services, options, routes.Choice);
        else if (options.Token is { } token) OperatorAccess.RequireToken(api, token);
        routes.Map(api);
        if (options.Diagnostics)
            new OperatorRoutes(routes.Choice, options.Names, routes.Actors) { OfHost = options.Findings }
                .Map(routes.OfAnyGroup(api));
        if (options.AllowChanges)
            new ReceiptRoutes(routes.Choice, KeysOf, RaftSettings.SignLogOption) { Authorize = TokenGuard.AuthorizeReceipt }
                .Map(routes.OfAnyGroup(api));
        if (options.Dashboard) DashboardRoutes.Map(group, new DashboardPage());
        return group;
    }

    /// <summary>
    /// Maps <c>PATTERN/live</c> and <c>PATTERN/ready</c>: the health checks with the tags <c>liveness</c> and <c>ready</c>,
    /// including those of <c>WithRaft</c>. They answer 200, or 503 with problem details that list the reasons.
    /// </summary>
    /// <param name="endpoints">The application, with the services of <c>AddHealthChecks</c>.</param>
    /// <param name="pattern">The path before <c>/live</c> and <c>/ready</c>.</param>
    /// <returns>A builder that adds conventions to both endpoints.</returns>
    public static IEndpointConventionBuilder MapRaftHealthChecks(this IEndpointRouteBuilder endpoints, string pattern = "/health")
    {
        var group = endpoints.MapGroup(pattern);
        HealthRoutes.Map(group);
        return group;
    }

    private static void IssueTokens(
        RouteGroupBuilder api, IServiceProvider services, RaftEndpointOptions options, GroupChoice choice)
    {
        if (options is not { IsKeyValueStore: true, Token: { } root })
            throw new RaftConfigurationException("IssueTokens needs IsKeyValueStore, and a Token with which to create others.");
        var access = new AccessClient(Client, isOfService: true);
        var tokens = new TokenCache(access, () => root, TimeProvider.System);
        var audit = new AuditTrail(access, services.GetRequiredService<ILoggerFactory>());
        var guard = new TokenGuard(tokens, audit, RequireOwnGroup, auditsWrites: false);
        api.AddEndpointFilter(async (context, next) =>
        {
            var http = context.HttpContext;
            var inApi = ((RouteEndpoint)http.GetEndpoint()!).RoutePattern.RawText!.Split($"{DashboardPage.StandardApi}/")[^1];
            await guard.AuthorizeAsync(http, inApi, Roles.Needed(http.Request.Method, inApi)).ConfigureAwait(false);
            return await next(context).ConfigureAwait(false);
        });
        new AccessRoutes(access, tokens, TimeProvider.System).Map(api, options.AllowChanges);

        void RequireOwnGroup(HttpContext http, Caller? caller)
        {
            if (caller is { Role: < Role.Admin } && !choice.IsStandard(http.Request))
                throw TokenGuard.Forbidden(caller, "is for the store, and another group needs the role admin");
        }

        IRaftClient Client()
        {
            try
            {
                return Find<IRaftClient>(services, NameOf(services, options));
            }
            catch (InvalidOperationException e)
            {
                // The root token must be able to create the store's group.
                throw GroupChoice.NoSuchGroup(e.Message);
            }
        }
    }

    private static INodeKeys? KeysOf(IRaftGroup group) => (group as RaftGroup)?.Settings.Keys;

    /// <summary>An API with all groups needs no name: it begins with the first one that is the service's own.</summary>
    private static string? NameOf(IServiceProvider services, RaftEndpointOptions options) => options.Group ?? (options.AllGroups
        ? services.GetRequiredService<RaftGroups>().Names.MinBy(name => name == RaftGroups.SystemGroup)
        : null);

    private static T Find<T>(IServiceProvider services, string? name)
        where T : notnull =>
        name is null ? services.GetRequiredService<T>() : services.GetRequiredKeyedService<T>(name);
}
