using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.AspNetCore.Http;

namespace Raft.Actors.AspNetCore.Health;

/// <summary>Writes the results of health checks.</summary>
internal static class HealthResponse
{
    /// <summary>
    /// Writes <c>{"status":"ready"}</c>, with a detail if the process can't do everything, or the problem that has every reason
    /// why not.
    /// </summary>
    /// <param name="context">The request.</param>
    /// <param name="report">The results.</param>
    /// <param name="good">The status of a healthy process, such as <c>ready</c>.</param>
    public static Task WriteAsync(HttpContext context, HealthReport report, string good) => report.Status switch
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
