using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Raft.Hosting.Web;

/// <summary>Pipelines beside that of the application, which its middleware and its OpenAPI document don't see.</summary>
/// <param name="app">The outermost pipeline.</param>
internal sealed class OwnBranches(IApplicationBuilder app)
{
    /// <summary>Where ASP.NET Core keeps the routes of a pipeline.</summary>
    private const string RoutesProperty = "__EndpointRouteBuilder";

    private readonly List<(string Pattern, int Order, RequestDelegate Pipeline)> _routes = [];

    /// <summary>Takes all requests below a path.</summary>
    public void AddBelow(string path, Func<IEndpointRouteBuilder, IEndpointConventionBuilder> map) =>
        _routes.Add(($"{path}/{{**rest}}", Order: -1, Add(requested => requested.StartsWithSegments(path), map)));

    /// <summary>Takes the requests for some paths, except those that the application maps itself.</summary>
    public void AddUnlessMapped(string[] paths, Func<IEndpointRouteBuilder, IEndpointConventionBuilder> map)
    {
        var free = new Lazy<PathString[]>(() => [.. paths.Where(path => !IsMapped(path)).Select(path => new PathString(path))]);
        var pipeline = Add(requested => paths.Any(path => requested == path) && free.Value.Contains(requested), map);
        _routes.AddRange(paths.Select(path => (path, Order: 1, pipeline)));
    }

    /// <summary>
    /// <c>UsePathBase</c> removes its prefix only within the application's pipeline, so that gets routes to the same branches.
    /// They end the request before its authentication.
    /// </summary>
    public void AddToRoutes()
    {
        if (!app.Properties.TryGetValue(RoutesProperty, out var found) || found is not IEndpointRouteBuilder routes) return;
        foreach (var (pattern, order, pipeline) in _routes)
        {
            routes.Map(pattern, http =>
            {
                http.SetEndpoint(null);
                http.Request.RouteValues.Clear();
                return pipeline(http);
            }).WithOrder(order).WithMetadata(this).ExcludeFromDescription().ShortCircuit();
        }
    }

    private RequestDelegate Add(Func<PathString, bool> takes, Func<IEndpointRouteBuilder, IEndpointConventionBuilder> map)
    {
        var pipeline = app.New().UseRouting()
            .UseEndpoints(routes => map(routes).WithMetadata(this).ExcludeFromDescription()).Build();
        app.Use((http, next) => takes(http.Request.Path) ? pipeline(http) : next(http));
        return pipeline;
    }

    private bool IsMapped(string path) =>
        app.ApplicationServices.GetRequiredService<EndpointDataSource>().Endpoints.OfType<RouteEndpoint>().Any(endpoint =>
            endpoint.Metadata.GetMetadata<OwnBranches>() is null
            && path.Trim('/').Equals(endpoint.RoutePattern.RawText?.Trim('/'), StringComparison.OrdinalIgnoreCase));
}
