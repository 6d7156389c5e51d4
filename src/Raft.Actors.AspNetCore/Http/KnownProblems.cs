using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc;
using Raft.Actors.AspNetCore.Api;
using Raft.Actors.Clients;
using Raft.Actors.Clients.KeyValue;
using Raft.Actors.Groups;
using Raft.Actors.Protocol;
using Raft.Actors.Watching;
using Raft.ReplicatedActors;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>The problems (RFC 9457) that the expected exceptions of a request become.</summary>
internal static class KnownProblems
{
    /// <summary>Returns the problem of an exception; null if the exception is unexpected.</summary>
    public static ProblemDetails? Of(Exception e) => e switch
    {
        RequestProblemException known => known.Problem,
        RaftUnavailableException failed => WithCode(StatusCodes.Status503ServiceUnavailable, "Unavailable", failed),
        OverloadedException => Problem(StatusCodes.Status429TooManyRequests, "Overloaded", e.Message),
        NoSpaceException => Problem(StatusCodes.Status507InsufficientStorage, "No space", e.Message),
        RequestRefusedException refused => WithCode(StatusCodes.Status400BadRequest, "Refused", refused),
        LeaseNotFoundException ended => NoSuchLease(ended.Lease, ended.Message).Problem,
        OutcomeUnknownException => Problem(StatusCodes.Status504GatewayTimeout, ApiNames.OutcomeUnknown, e.Message),
        OutOfScopeException => Problem(StatusCodes.Status403Forbidden, "Forbidden", e.Message),
        NoSuchNodeException => Problem(StatusCodes.Status404NotFound, "No such node", e.Message),
        NoAnswerException => Problem(StatusCodes.Status503ServiceUnavailable, "No answer", e.Message),
        NodeDownException => Problem(StatusCodes.Status503ServiceUnavailable, "Node is down", e.Message),
        GroupRefusedException => Problem(StatusCodes.Status409Conflict, "Refused", e.Message),
        SnapshotRefusedException => Problem(StatusCodes.Status503ServiceUnavailable, "No snapshot", e.Message),
        TransferRefusedException refused => NotTransferred(refused),
        MembersRefusedException refused => NotChanged(refused),
        ChangesGoneException gone => Gone(gone),
        EventsLostException => Problem(StatusCodes.Status410Gone, "Events lost", e.Message),
        ObjectDisposedException disposed when disposed.ObjectName == typeof(RaftClient).FullName => Stopping().Problem,
        ArgumentException { InnerException: InvalidNameException name } =>
            Problem(StatusCodes.Status400BadRequest, "Invalid name", name.Message),
        BadHttpRequestException bad => Problem(bad.StatusCode, "Bad request", bad.Message),
        _ => null,
    };

    /// <summary>Creates a problem.</summary>
    public static ProblemDetails Problem(int status, string title, string detail) =>
        new() { Status = status, Title = title, Detail = detail };

    /// <summary>Creates the problem of a process that stops.</summary>
    public static RequestProblemException Stopping() => new(
        StatusCodes.Status503ServiceUnavailable,
        "Stopping",
        "This process is stopping and accepts no more requests. This attempt changed nothing.");

    /// <summary>Creates the problem of a lease that has ended.</summary>
    public static RequestProblemException NoSuchLease(long lease, string? detail = null) =>
        new(StatusCodes.Status404NotFound, "No such lease", detail ?? $"Lease {lease} has ended or never existed.")
        {
            Problem = { Extensions = { ["lease"] = lease } },
        };

    /// <summary>Writes a problem as the response, with <c>Retry-After</c> if the client may retry.</summary>
    public static Task WriteAsync(HttpContext context, ProblemDetails problem)
    {
        if (problem.Status is StatusCodes.Status503ServiceUnavailable or StatusCodes.Status429TooManyRequests)
            context.Response.Headers.RetryAfter = "1";
        return TypedResults.Problem(problem).ExecuteAsync(context);
    }

    private static ProblemDetails NotTransferred(TransferRefusedException refused) => refused.Refusal switch
    {
        TransferRefusal.NoMember => Problem(StatusCodes.Status400BadRequest, "No such member", refused.Message),
        TransferRefusal.Conflict => Problem(StatusCodes.Status409Conflict, ApiNames.NotPossibleNow, refused.Message),
        TransferRefusal.NoLeader => Problem(StatusCodes.Status503ServiceUnavailable, "No leader", refused.Message),
        _ => Problem(StatusCodes.Status504GatewayTimeout, "Not transferred", refused.Message),
    };

    private static ProblemDetails NotChanged(MembersRefusedException refused) => refused.Refusal switch
    {
        MembersRefusal.Invalid => Problem(StatusCodes.Status400BadRequest, "Invalid change", refused.Message),
        MembersRefusal.NoSuchNode => Problem(StatusCodes.Status404NotFound, "No such node", refused.Message),
        MembersRefusal.Conflict => Problem(StatusCodes.Status409Conflict, ApiNames.NotPossibleNow, refused.Message),
        MembersRefusal.NoQuorum => Problem(StatusCodes.Status409Conflict, "No quorum", refused.Message),
        MembersRefusal.NoLeader => Problem(StatusCodes.Status503ServiceUnavailable, "No leader", refused.Message),
        _ => Problem(StatusCodes.Status504GatewayTimeout, ApiNames.OutcomeUnknown, refused.Message),
    };

    private static ProblemDetails WithCode(int status, string title, RaftClientException e)
    {
        var problem = Problem(status, title, e.Message);
        if (e.Code is not null) problem.Extensions["code"] = e.Code;
        return problem;
    }

    private static ProblemDetails Gone(ChangesGoneException gone)
    {
        var problem = Problem(StatusCodes.Status410Gone, "Changes gone", gone.Message);
        problem.Extensions["oldestIndex"] = gone.Oldest.Value;
        return problem;
    }

    /// <summary>Makes endpoints write problems on their own, however the application handles exceptions.</summary>
    public static TBuilder WithKnownProblems<TBuilder>(this TBuilder routes)
        where TBuilder : IEndpointConventionBuilder => routes.Around(AnswerAsync);

    /// <summary>Runs endpoints inside a middleware of their own.</summary>
    public static TBuilder Around<TBuilder>(this TBuilder routes, Func<HttpContext, RequestDelegate, Task> middleware)
        where TBuilder : IEndpointConventionBuilder
    {
        routes.Add(endpoint =>
        {
            if (endpoint.RequestDelegate is { } route) endpoint.RequestDelegate = context => middleware(context, route);
        });
        return routes;
    }

    /// <summary>Runs a route, and answers its expected exceptions with their problems.</summary>
    public static async Task AnswerAsync(HttpContext context, RequestDelegate route)
    {
        try
        {
            await route(context).ConfigureAwait(false);
            if (context.Response is { HasStarted: false, StatusCode: StatusCodes.Status412PreconditionFailed })
                await WriteAsync(context, ConditionFailed(context.Response)).ConfigureAwait(false);
        }
        catch (Exception e) when (!context.Response.HasStarted && Of(e) is not null)
        {
            await WriteAsync(context, Of(e)!).ConfigureAwait(false);
        }
    }

    /// <summary>The file results of ASP.NET Core return this status code without a body.</summary>
    private static ProblemDetails ConditionFailed(HttpResponse response) => Problem(
        StatusCodes.Status412PreconditionFailed,
        "Condition failed",
        $"The key has revision {response.Headers.ETag}, which does not meet the request's conditions.");
}
