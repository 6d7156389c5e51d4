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
    public static void Map(IEndpointRouteBuilder routes)
    {
        Map(routes, "live", LiveTag, HealthDocument.Live);
        Map(routes, "ready", ReadyTag, HealthDocument.Ready);
    }

    /// <summary>
    /// An OpenAPI document contains only endpoints with HTTP methods and a <see cref="System.Reflection.MethodInfo"/>.
    /// </summary>
    private static void Map(IEndpointRouteBuilder routes, string good, string tag, RouteDocument document) => routes
        .MapHealthChecks($"/{good}", new HealthCheckOptions
        {
            Predicate = check => check.Tags.Contains(tag),
            ResponseWriter = (context, report) => WriteAsync(context, report, good),
        })
        .WithMetadata(
            new HttpMethodMetadata([HttpMethods.Get]), typeof(RequestDelegate).GetMethod(nameof(RequestDelegate.Invoke))!)
        .Answers(StatusCodes.Status200OK, typeof(HealthAnswer), "application/json")
        .Documented(document);

    /// <summary>
    /// Writes <c>{"status":"ready"}</c>, with a detail if the process can't do everything, or the problem that has every reason
    /// why not.
    /// </summary>
    /// <param name="context">The request.</param>
    /// <param name="report">The results.</param>
    /// <param name="good">The status of a healthy process, such as <c>ready</c>.</param>
    private static Task WriteAsync(HttpContext context, HealthReport report, string good) => report.Status switch
    {
        HealthStatus.Healthy => RaftJson.Answer(new HealthAnswer(good)).ExecuteAsync(context),
        HealthStatus.Degraded => RaftJson.Answer(new HealthAnswer(good, Reasons(report))).ExecuteAsync(context),
        _ => KnownProblems.WriteAsync(
            context, KnownProblems.Problem(StatusCodes.Status503ServiceUnavailable, $"Not {good}", Reasons(report))),
    };

    /// <summary>The descriptions of the checks with the worst result.</summary>
    private static string Reasons(HealthReport report)
    {
        var worst = report.Entries.Where(check => check.Value.Status == report.Status).ToArray();
        return worst is [var only]
            ? only.Value.Description ?? $"{only.Key} failed."
            : string.Join(' ', worst.Select(check => $"{check.Key}: {check.Value.Description}"));
    }
}
