using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Diagnostics.HealthChecks;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.AspNetCore.Http;

namespace Raft.Actors.AspNetCore.Health;

/// <summary>Serves <c>/live</c> and <c>/ready</c>: the health checks of the process with the tag of either.</summary>
internal static class HealthRoutes
{
    /// <summary>The tag of checks whose failure requires a new process.</summary>
    public const string LiveTag = "liveness";

    /// <summary>The tag of checks whose failure means that requests should go to another process.</summary>
    public const string ReadyTag = "ready";

    /// <summary>Maps both endpoints.</summary>
    /// <param name="routes">The route group at their prefix.</param>
    /// <param name="seesReasons">Whether a request gets the reasons, which can quote exceptions, names and keys.</param>
    public static void Map(IEndpointRouteBuilder routes, Func<HttpContext, ValueTask<bool>> seesReasons)
    {
        Map(routes, "live", LiveTag, HealthDocument.Live, seesReasons);
        Map(routes, "ready", ReadyTag, HealthDocument.Ready, seesReasons);
    }

    /// <summary>
    /// An OpenAPI document contains only endpoints with HTTP methods and a <see cref="System.Reflection.MethodInfo"/>.
    /// </summary>
    private static void Map(
        IEndpointRouteBuilder routes, string good, string tag, RouteDocument document,
        Func<HttpContext, ValueTask<bool>> seesReasons) => routes
        .MapHealthChecks($"/{good}", new HealthCheckOptions
        {
            Predicate = check => check.Tags.Contains(tag),
            ResponseWriter = (context, report) => WriteAsync(context, report, good, seesReasons),
        })
        .WithMetadata(
            new HttpMethodMetadata([HttpMethods.Get]), typeof(RequestDelegate).GetMethod(nameof(RequestDelegate.Invoke))!)
        .Answers(StatusCodes.Status200OK, typeof(HealthAnswer), "application/json")
        .Documented(document);

    /// <summary>Writes <c>{"status":"ready"}</c>, with the reasons if the process can't do everything, or a problem.</summary>
    private static async Task WriteAsync(
        HttpContext context, HealthReport report, string good, Func<HttpContext, ValueTask<bool>> seesReasons)
    {
        var reasons = report.Status != HealthStatus.Healthy && await seesReasons(context).ConfigureAwait(false)
            ? Reasons(report)
            : null;
        var problem = KnownProblems.Problem(
            StatusCodes.Status503ServiceUnavailable, $"Not {good}", reasons ?? "Only a request with a token gets the reasons.");
        await (report.Status == HealthStatus.Unhealthy
            ? KnownProblems.WriteAsync(context, problem)
            : RaftJson.Answer(new HealthAnswer(good, reasons)).ExecuteAsync(context)).ConfigureAwait(false);
    }

    /// <summary>The descriptions of the checks with the worst result.</summary>
    private static string Reasons(HealthReport report)
    {
        var worst = report.Entries.Where(check => check.Value.Status == report.Status).ToArray();
        return worst is [var only]
            ? only.Value.Description ?? $"{only.Key} failed."
            : string.Join(' ', worst.Select(check => $"{check.Key}: {check.Value.Description}"));
    }
}
