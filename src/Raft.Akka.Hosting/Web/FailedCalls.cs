using Microsoft.AspNetCore.Diagnostics;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.AspNetCore;
using Raft.Actors.AspNetCore.Http;
using Raft.ReplicatedActors;

namespace Raft.Hosting.Web;

/// <summary>
/// Answers a refusal with 409, and an outage with 503 or 504, wherever the exception ends: in the application's exception
/// handler, on the page for developers, or nowhere.
/// </summary>
internal sealed class FailedCalls : IDeveloperPageExceptionFilter
{
    public static void AddTo(IServiceCollection services) =>
        services.AddRaftProblemDetails().AddSingleton<IDeveloperPageExceptionFilter, FailedCalls>();

    public static async Task AnswerAsync(HttpContext http, RequestDelegate next)
    {
        http.Response.OnStarting(CorrectStatus, http);
        try
        {
            await next(http).ConfigureAwait(false);
        }
        catch (Exception e) when (!http.Response.HasStarted && ProblemOf(e) is { } problem)
        {
            http.Response.Clear();
            await KnownProblems.WriteAsync(http, problem).ConfigureAwait(false);
        }
    }

    public Task HandleExceptionAsync(ErrorContext errorContext, Func<ErrorContext, Task> next) =>
        ProblemOf(errorContext.Exception) is { } problem
            ? KnownProblems.WriteAsync(errorContext.HttpContext, problem)
            : next(errorContext);

    /// <summary>The application's error page stays, but a refusal is not an error of the server.</summary>
    private static Task CorrectStatus(object state)
    {
        if (state is HttpContext { Response.StatusCode: StatusCodes.Status500InternalServerError } http
            && http.Features.Get<IExceptionHandlerFeature>()?.Error is ActorRefusedException)
            http.Response.StatusCode = StatusCodes.Status409Conflict;
        return Task.CompletedTask;
    }

    private static ProblemDetails? ProblemOf(Exception failure) => failure is ActorRefusedException refused
        ? new ProblemDetails { Status = StatusCodes.Status409Conflict, Detail = refused.Message }
        : KnownProblems.Of(failure);
}
