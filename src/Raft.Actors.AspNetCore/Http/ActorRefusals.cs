using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Diagnostics;
using Microsoft.AspNetCore.Http;
using Raft.ReplicatedActors;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>
/// Makes the refusal of an actor a problem. It changes only the last resort of the exception handler, because an
/// <see cref="IExceptionHandler"/> would take refusals away from programs that answer them in their own way.
/// </summary>
internal static class ActorRefusals
{
    public static void AnswerWithConflict(ExceptionHandlerOptions options)
    {
        if (options.ExceptionHandler is not null || options.ExceptionHandlingPath.HasValue) return;
        options.StatusCodeSelector ??= static exception =>
            exception is ActorRefusedException ? StatusCodes.Status409Conflict : StatusCodes.Status500InternalServerError;

        // A refusal is not an error for the log. The second condition is the default.
        options.SuppressDiagnosticsCallback ??= static handled => handled.Exception is ActorRefusedException
            || handled.ExceptionHandledBy == ExceptionHandledType.ExceptionHandlerService;
    }

    public static void GiveReason(ProblemDetailsOptions options)
    {
        var own = options.CustomizeProblemDetails;
        options.CustomizeProblemDetails = problem =>
        {
            if (problem.Exception is ActorRefusedException refused) problem.ProblemDetails.Detail ??= refused.Message;
            own?.Invoke(problem);
        };
    }
}
