using Raft.Actors.AspNetCore.Dashboard;
using Raft.Actors.AspNetCore.Http;
using Raft.Host.Access;
using Raft.Host.Api;

namespace Raft.Host.Http;

/// <summary>
/// Answers plain HTTP on a port with HTTPS: with the status view if the options allow it, and otherwise with the address to use.
/// It is a pipeline with its own routes, so that such a request never meets a route of the API, or the check of a token.
/// </summary>
internal sealed class PlainHttp(ApiOptions options, ClientLimits limits)
{
    /// <summary>Builds the pipeline.</summary>
    /// <param name="app">A branch that no routing precedes, not even that of <c>UsePathBase</c>.</param>
    /// <param name="guard">Checks the host name.</param>
    public void Configure(IApplicationBuilder app, OriginGuard guard)
    {
        app.UsePathBase(options.BasePath);
        app.UseExceptionProblem();
        app.Use(guard.InvokeAsync);
        app.Use(FilterAsync);
        if (options.Security.HasStatusView)
        {
            app.UseGetForHead();
            app.UseRouting();
            app.UseHeadAgain();
            app.UseEndpoints(MapStatusView);
        }

        app.Run(context => RefuseAsync(context, "Plain HTTP serves only the status view"));
    }

    private void MapStatusView(IEndpointRouteBuilder routes)
    {
        routes.ServiceProvider.GetRequiredService<StatusViewRoutes>()
            .Map(routes.MapGroup(options.Prefix).WithKnownProblems().ExcludeFromDescription());
        DashboardRoutes.Map(routes, new DashboardPage { Api = options.Prefix, StatusView = StatusViewRoutes.Operations });
    }

    private Task FilterAsync(HttpContext context, RequestDelegate next)
    {
        try
        {
            limits.Count(context, caller: null);
        }
        catch (RequestProblemException e)
        {
            return KnownProblems.WriteAsync(context, e.Problem);
        }

        var request = context.Request;
        return BearerToken.Of(request).Length > 0
                ? RefuseAsync(context, "A token is not accepted without TLS, where others can read it")
            : !options.Security.HasStatusView || Listeners.IsMonitoring(context)
                ? RefuseAsync(context, "This port needs HTTPS")
            : HttpMethods.IsGet(request.Method) || HttpMethods.IsHead(request.Method)
                ? next(context)
                : RefuseAsync(context, "Changes are not accepted over plain HTTP");
    }

    /// <summary>A browser gets text, which it shows; some would download a problem.</summary>
    private Task RefuseAsync(HttpContext context, string why)
    {
        var (request, response) = (context.Request, context.Response);
        var sentence = request.Host.HasValue
            ? $"{why}: use https://{request.Host.ToUriComponent()}{options.BasePath}/ instead."
            : $"{why}: use https:// instead.";
        var problem = KnownProblems.Problem(StatusCodes.Status403Forbidden, "HTTPS required", sentence);
        if (!$"{request.Headers.Accept}".Contains("text/html", StringComparison.Ordinal))
            return KnownProblems.WriteAsync(context, problem);
        (response.StatusCode, response.ContentType) = (StatusCodes.Status403Forbidden, "text/plain; charset=utf-8");
        return response.WriteAsync($"{sentence}\n", context.RequestAborted);
    }
}
