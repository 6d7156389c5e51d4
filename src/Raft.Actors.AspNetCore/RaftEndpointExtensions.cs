using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Extensions;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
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
    /// By default the endpoints change nothing, and the API needs the <see cref="RaftEndpointOptions.Token"/>.
    /// <c>AddRaftGroups</c> provides the group, which is monitored from the start of the application.
    /// </remarks>
    /// <example>
    /// <code>
    /// app.MapRaft("/raft", options =&gt; options.RequireTokens = false).RequireAuthorization("operators");
    /// </code>
    /// </example>
    /// <param name="endpoints">The application.</param>
    /// <param name="pattern">The path of the dashboard and the API. Each call needs its own.</param>
    /// <param name="configure">Sets the options; null for the defaults.</param>
    /// <returns>A builder that adds conventions, such as authorization, to all endpoints.</returns>
    /// <exception cref="InvalidOperationException">
    /// <c>AddRaftGroups</c> was not called, or <c>AddReplicatedActors</c> if the options name actors.
    /// </exception>
    /// <exception cref="RaftConfigurationException">The options contradict each other, or no token can be created.</exception>
    public static IEndpointConventionBuilder MapRaft(
        this IEndpointRouteBuilder endpoints, string pattern = "/raft", Action<RaftEndpointOptions>? configure = null)
    {
        var options = new RaftEndpointOptions();
        configure?.Invoke(options);
        options.Check();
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
        var routes = new RaftRoutes
        {
            Group = () => Find<IRaftGroup>(services, options),
            Store = options.IsKeyValueStore ? () => new(Find<IRaftClient>(services, options)) : null,
            Groups = known?.IsService(typeof(RaftGroups)) == true ? services.GetRequiredService<RaftGroups> : null,
            Actors = options.Actors is { } actors ? () => services.GetRequiredKeyedService<ActorInspector>(actors) : null,
            AllGroups = options.AllGroups,
            HasEffects = true,
            AllowChanges = options.AllowChanges,
            MaxWatches = (options.MaxWatches, $"{nameof(RaftEndpointOptions)}.{nameof(options.MaxWatches)}"),
        };
        if (options.RequireTokens) RequireTokens(api, group.MapGroup(DashboardPage.StandardApi), options, routes.Choice);
        routes.Map(api);
        if (options.Diagnostics) new OperatorRoutes(routes.Choice, routes.Actors).Map(routes.OfAnyGroup(api));
        if (options.AllowChanges) new ReceiptRoutes(routes.Choice, KeysOf, options.Names.SignLog).Map(routes.OfAnyGroup(api));
        if (options.Dashboard) DashboardRoutes.Map(group, new DashboardPage());
        return group;
    }

    /// <summary>
    /// Maps <c>PATTERN/live</c> and <c>PATTERN/ready</c>: the health checks with the tags <c>liveness</c> and <c>ready</c>,
    /// including those of <c>WithRaft</c>. They answer 200 or 503. Only a request with the
    /// <see cref="RaftEndpointOptions.Token"/> of a <see cref="MapRaft"/> gets the reasons, which can quote the application.
    /// </summary>
    /// <param name="endpoints">The application, with the services of <c>AddHealthChecks</c>.</param>
    /// <param name="pattern">The path before <c>/live</c> and <c>/ready</c>.</param>
    /// <returns>A builder that adds conventions to both endpoints.</returns>
    public static IEndpointConventionBuilder MapRaftHealthChecks(this IEndpointRouteBuilder endpoints, string pattern = "/health")
    {
        var group = endpoints.MapGroup(pattern);
        HealthRoutes.Map(group, context => ValueTask.FromResult(OperatorAccess.IsOfOperator(context)));
        return group;
    }

    private static void RequireTokens(
        RouteGroupBuilder api, RouteGroupBuilder open, RaftEndpointOptions options, GroupChoice choice)
    {
        var services = ((IEndpointRouteBuilder)open).ServiceProvider;
        var token = options.Token ?? OperatorToken.Of(services);
        var operators = new OperatorAccess(token);
        api.WithMetadata(operators);
        if (!options.IssueTokens) operators.Guard(api);
        var logins = options.IssueTokens
            ? IssueTokens(api, open, options, choice, token, operators.Logins)
            : new LoginRoutes(operators.Logins, secret => new(operators.OwnerOf(secret)), audit: null, DashboardOf);
        if (!options.Dashboard) return;
        logins.Map(api, open);
        LoginConsole.PrintAtStart(services, operators, token);
    }

    /// <returns>The routes of login links that stand for these tokens.</returns>
    private static LoginRoutes IssueTokens(
        RouteGroupBuilder api, RouteGroupBuilder open, RaftEndpointOptions options, GroupChoice choice, string root,
        Logins logins)
    {
        var services = ((IEndpointRouteBuilder)api).ServiceProvider;
        var access = new AccessClient(Client, isOfService: true);
        var tokens = new TokenCache(access, () => root, TimeProvider.System) { HashOfSecret = logins.TokenHashOf };
        var stopping = services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
        var audit = new AuditTrail(access, services.GetRequiredService<ILoggerFactory>(), TimeProvider.System, stopping);
        var guard = new TokenGuard(tokens, audit, RequireOwnGroup);
        api.Around(audit.WatchAsync);
        open.Around(audit.WatchAsync);
        api.AddEndpointFilter(async (context, next) =>
        {
            var http = context.HttpContext;
            var inApi = ((RouteEndpoint)http.GetEndpoint()!).RoutePattern.RawText!.Split($"{DashboardPage.StandardApi}/")[^1];
            await guard.AuthorizeAsync(http, inApi, Roles.Needed(http.Request, inApi)).ConfigureAwait(false);
            return await next(context).ConfigureAwait(false);
        });
        new AccessRoutes(access, tokens, TimeProvider.System).Map(api, options.AllowChanges);
        return new LoginRoutes(logins, secret => tokens.FindAsync(secret, mayBeStale: true), audit, DashboardOf);

        void RequireOwnGroup(HttpContext http, Caller? caller)
        {
            if (caller is { Role: < Role.Admin } && !choice.IsStandard(http.Request))
                throw TokenGuard.Forbidden(caller, "is for the store, and another group needs the role admin");
        }

        IRaftClient Client()
        {
            try
            {
                return Find<IRaftClient>(services, options);
            }
            catch (InvalidOperationException e)
            {
                // The root token must be able to create the store's group.
                throw GroupChoice.NoSuchGroup(e.Message);
            }
        }
    }

    private static string DashboardOf(HttpRequest request) =>
        LoginRoutes.DashboardAbove(UriHelper.BuildAbsolute(request.Scheme, request.Host, request.PathBase, request.Path));

    private static INodeKeys? KeysOf(IRaftGroup group) => (group as RaftGroup)?.Settings.Keys;

    /// <summary>An API with all groups needs no name: it begins with the first one that is the service's own.</summary>
    private static string? NameOf(IServiceProvider services, RaftEndpointOptions options) => options.Group ?? (options.AllGroups
        ? services.GetRequiredService<RaftGroups>().Names.MinBy(name => name == RaftGroups.SystemGroup)
        : null);

    private static T Find<T>(IServiceProvider services, RaftEndpointOptions options)
        where T : notnull =>
        NameOf(services, options) is { } name ? services.GetRequiredKeyedService<T>(name)
        : services.GetService<RaftGroups>()?.Defaults.ToArray() is { Length: > 1 } several
            ? throw GroupChoice.NoSuchGroup(
                $"The service has the groups {string.Join(", ", several)}. Set Group or AllGroups in the options of MapRaft.")
            : services.GetRequiredService<T>();
}
