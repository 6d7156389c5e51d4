using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Diagnostics;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.AspNetCore.Http;
using Raft.Actors.Clients;
using Raft.ReplicatedActors;

namespace Raft.Actors.AspNetCore;

/// <summary>Adds problem details for failures of Raft to an application's own endpoints.</summary>
public static class RaftProblemDetailsExtensions
{
    /// <summary>
    /// Adds problem details (RFC 9457) and an <see cref="IExceptionHandler"/> for each <see cref="RaftClientException"/> and
    /// <see cref="Groups.RaftGroupException"/>: 503 or 429, with <c>Retry-After</c>, if nothing was done and a retry may help;
    /// 504 if the outcome is unknown; 400, 404 or 409 if the request can't succeed as it is. An
    /// <see cref="ActorRefusedException"/> that no handler of the application takes becomes 409. Other exceptions are left to the
    /// application.
    /// </summary>
    /// <param name="services">The application's services. The application calls <c>app.UseExceptionHandler()</c>.</param>
    public static IServiceCollection AddRaftProblemDetails(this IServiceCollection services) =>
        services.AddProblemDetails().AddExceptionHandler<RaftExceptionHandler>()
            .PostConfigure<ExceptionHandlerOptions>(AnswerWithConflict)
            .PostConfigure<ProblemDetailsOptions>(GiveReason);

    /// <summary>
    /// Makes the refusal of an actor a problem. It changes only the last resort of the exception handler, because an
    /// <see cref="IExceptionHandler"/> would take refusals away from programs that answer them in their own way.
    /// </summary>
    private static void AnswerWithConflict(ExceptionHandlerOptions options)
    {
        if (options.ExceptionHandler is not null || options.ExceptionHandlingPath.HasValue) return;
        options.StatusCodeSelector ??= static exception =>
            exception is ActorRefusedException ? StatusCodes.Status409Conflict : StatusCodes.Status500InternalServerError;

        // A refusal is not an error for the log. The second condition is the default.
        options.SuppressDiagnosticsCallback ??= static handled => handled.Exception is ActorRefusedException
            || handled.ExceptionHandledBy == ExceptionHandledType.ExceptionHandlerService;
    }

    private static void GiveReason(ProblemDetailsOptions options)
    {
        var own = options.CustomizeProblemDetails;
        options.CustomizeProblemDetails = problem =>
        {
            if (problem.Exception is ActorRefusedException refused) problem.ProblemDetails.Detail ??= refused.Message;
            own?.Invoke(problem);
        };
    }
}
