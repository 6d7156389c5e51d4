using System.Collections.Concurrent;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Routing.Patterns;

namespace Raft.Hosting.Web;

/// <summary>Pipelines beside that of the application, which its middleware and its OpenAPI document don't see.</summary>
/// <param name="app">The outermost pipeline.</param>
internal sealed class OwnBranches(IApplicationBuilder app)
{
    /// <summary>Where ASP.NET Core keeps the routes of a pipeline.</summary>
    private const string RoutesProperty = "__EndpointRouteBuilder";

    private readonly List<(string Pattern, int Order, RequestDelegate Pipeline)> _routes = [];
    private readonly ApplicationPaths _taken = new(app.ApplicationServices);

    /// <summary>Takes the requests below a path, except those for the application's routes below it.</summary>
    public void AddBelow(string path, Func<IEndpointRouteBuilder, IEndpointConventionBuilder> map)
    {
        var pipeline = Build(map);
        bool IsOurs(PathString requested) => requested.StartsWithSegments(path, out var rest)
            && (rest.StartsWithSegments("/api") || !_taken.HasRouteFor(requested));
        app.Use((http, next) => IsOurs(http.Request.Path) ? pipeline(http) : next(http));
        _routes.Add(($"{path}/{{**rest}}", Order: 0, pipeline));
    }

    /// <summary>Takes the requests for some paths, unless a route or a middleware of the application answers them.</summary>
    public void AddUnlessAnswered(string[] paths, Func<IEndpointRouteBuilder, IEndpointConventionBuilder> map)
    {
        var (pipeline, answered) = (Build(map), new ConcurrentDictionary<(string, bool), Task<PathOwner>>());
        async Task AnswerAsync(string path, HttpContext http, RequestDelegate next)
        {
            var key = (path, http.Request.IsHttps);
            var owner = await answered.GetOrAdd(key, _ => _taken.FindOwnerAsync(http, next)).ConfigureAwait(false);

            // A middleware may answer only for a while, as during maintenance.
            if (owner == PathOwner.Middleware) http.SetEndpoint(ApplicationPaths.OpenEndpoint(Leading(pipeline)));
            if (owner == PathOwner.Branch) http.Features.Set(_taken);
            await (owner == PathOwner.None ? pipeline(http) : next(http)).ConfigureAwait(false);
        }

        app.Use((http, next) => paths.FirstOrDefault(one => http.Request.Path == one) is { } path && !_taken.HasRouteFor(path)
            ? AnswerAsync(path, http, next)
            : next(http));
        _routes.AddRange(paths.Select(path => (path, Order: 1, pipeline)));
    }

    /// <summary>
    /// <c>UsePathBase</c> removes its prefix only within the application's pipeline, so that gets routes to the same branches.
    /// They end the request before its authentication.
    /// </summary>
    public void AddToRoutes()
    {
        if (!app.Properties.TryGetValue(RoutesProperty, out var found) || found is not IEndpointRouteBuilder routes) return;
        _taken.HasRouting = true;
        foreach (var (pattern, order, pipeline) in _routes)
        {
            var unlessLeft = new RouteValueDictionary { ["raft"] = new UnlessLeft() };
            routes.Map(RoutePatternFactory.Parse(pattern, defaults: null, unlessLeft), Leading(pipeline))
                .WithOrder(order).WithMetadata(_taken).ExcludeFromDescription().ShortCircuit();
        }
    }

    /// <summary>A branch routes a request only if that has no endpoint yet.</summary>
    private static RequestDelegate Leading(RequestDelegate pipeline) => http =>
    {
        http.SetEndpoint(null);
        http.Request.RouteValues.Clear();
        return pipeline(http);
    };

    private RequestDelegate Build(Func<IEndpointRouteBuilder, IEndpointConventionBuilder> map) =>
        app.New().UseRouting().UseEndpoints(routes => map(routes).WithMetadata(_taken).ExcludeFromDescription()).Build();

    /// <summary>Keeps our routes from a request that was left to a branch of the application.</summary>
    private sealed class UnlessLeft : IRouteConstraint
    {
        public bool Match(
            HttpContext? httpContext, IRouter? route, string routeKey, RouteValueDictionary values,
            RouteDirection routeDirection) =>
            httpContext?.Features.Get<ApplicationPaths>() is null;
    }
}
