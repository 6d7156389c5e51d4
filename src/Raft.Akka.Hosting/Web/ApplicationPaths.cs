using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Routing.Patterns;
using Microsoft.AspNetCore.Routing.Template;
using Microsoft.Extensions.DependencyInjection;

namespace Raft.Hosting.Web;

/// <summary>Finds out which paths the application means to answer itself. Our own endpoints have this as metadata.</summary>
internal sealed class ApplicationPaths(IServiceProvider services)
{
    /// <summary>A route such as <c>/{name}</c> fits any path, and means none in particular.</summary>
    private readonly Lazy<TemplateMatcher[]> _routes = new(() =>
    [
        .. from endpoint in services.GetRequiredService<EndpointDataSource>().Endpoints.OfType<RouteEndpoint>()
           where endpoint.Metadata.GetMetadata<ApplicationPaths>() is null
               && endpoint.RoutePattern.PathSegments is [{ Parts: [RoutePatternLiteralPart] }, ..]
               && !endpoint.RoutePattern.Parameters.Any(parameter => parameter.IsCatchAll)
           select new TemplateMatcher(new RouteTemplate(endpoint.RoutePattern), new(endpoint.RoutePattern.Defaults)),
    ]);

    /// <summary>Whether the application's pipeline ends in endpoints.</summary>
    public bool HasRouting { get; set; }

    public static Endpoint OpenEndpoint(RequestDelegate answer) => new(answer, new(new AllowAnonymousAttribute()), "Raft");

    public bool HasRouteFor(PathString path) => _routes.Value.Any(route => route.TryMatch(path, []));

    /// <summary>
    /// Middleware such as <c>UseHealthChecks</c> is not listed anywhere. So a copy of a request goes through the pipeline, with
    /// an endpoint that keeps it from the application's routes.
    /// </summary>
    public async Task<PathOwner> FindOwnerAsync(HttpContext http, RequestDelegate pipeline)
    {
        if (!HasRouting) return PathOwner.None;
        var scope = services.CreateAsyncScope();
        await using var disposal = scope.ConfigureAwait(false);
        var (probe, asked) = (new DefaultHttpContext { RequestServices = scope.ServiceProvider }, http.Request);
        PathOwner? reached = null;
        (probe.Request.Method, probe.Request.Scheme, probe.Request.Host) = (HttpMethods.Get, asked.Scheme, asked.Host);
        (probe.Request.PathBase, probe.Request.Path) = (asked.PathBase, asked.Path);
        probe.Connection.RemoteIpAddress = http.Connection.RemoteIpAddress;
        probe.Connection.LocalPort = http.Connection.LocalPort;
        probe.SetEndpoint(OpenEndpoint(_ =>
        {
            reached = probe.Request.PathBase == asked.PathBase ? PathOwner.None : PathOwner.Branch;
            return Task.CompletedTask;
        }));
        var passing = Task.Run(() => pipeline(probe));
        await passing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var isAnswered = passing.IsCompletedSuccessfully
            && probe.Response.StatusCode is StatusCodes.Status200OK or StatusCodes.Status503ServiceUnavailable;
        return reached ?? (isAnswered ? PathOwner.Middleware : PathOwner.None);
    }
}

/// <summary>What of the application takes a path, apart from its routes.</summary>
internal enum PathOwner
{
    None,
    Middleware,

    /// <summary>A pipeline that <c>Map</c> has added, with routes of its own.</summary>
    Branch,
}
