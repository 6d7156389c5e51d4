using System.Buffers;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Http.Metadata;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.AspNetCore.Http;

namespace Raft.Actors.AspNetCore.Access;

/// <summary>Decides by its token, prefixes and role whether a request may run. Then it records the request.</summary>
/// <param name="tokens">The tokens.</param>
/// <param name="audit">The audit trail.</param>
/// <param name="check">A further check of the server, which throws. The caller is null if the token is wrong.</param>
internal sealed class TokenGuard(TokenCache tokens, AuditTrail audit, Action<HttpContext, Caller?> check)
{
    /// <summary>Gives a request its <see cref="Caller"/> and its scope as features.</summary>
    /// <param name="context">The request.</param>
    /// <param name="inApi">The pattern of its route below the prefix of the API; null for a route elsewhere.</param>
    /// <param name="needed">The role that it needs.</param>
    /// <exception cref="RequestProblemException">It may not run.</exception>
    public async ValueTask AuthorizeAsync(HttpContext context, string? inApi, Role needed)
    {
        var secret = BearerToken.Of(context.Request);
        var caller = await tokens.FindAsync(secret, mayBeStale: needed == Role.Read).ConfigureAwait(false);

        // The audit trail names the sender of a refused request, too.
        context.Features.Set(caller);
        check(context, caller);
        if (caller is null) throw Unauthorized(context);
        if (caller.Scope is not null && !LimitedRoutes.Include(context.Request.Method, inApi))
            throw Forbidden(caller, "is limited to some keys, and this needs a token without prefixes");
        if (caller.Role < needed)
            throw Forbidden(caller, $"has the role {Roles.NameOf(caller.Role)}, and this needs {Roles.NameOf(needed)}");
        if (!HttpMethods.IsGet(context.Request.Method) || inApi == "backup")
            await PrepareChangeAsync(context, caller, inApi, isWrite: needed == Role.Write).ConfigureAwait(false);
        if (caller.Scope is { } scope) context.Features.Set(scope);
        if (caller.Name != Caller.Root.Name) context.Features.Set(new IssuedToken(caller.Name));
        if (!IsStream(context)) return;
        if (caller.Role < Role.Admin) context.Features.Set(new OldestWatch(caller.CreatedAfter));
        var ended = new TaskCompletionSource();
        var watching = WatchAsync(context, secret, ended.Task);

        // The server reuses the context after this.
        context.Response.OnCompleted(() =>
        {
            ended.SetResult();
            return watching;
        });
    }

    public static RequestProblemException Forbidden(Caller caller, string why) =>
        new(StatusCodes.Status403Forbidden, "Forbidden", $"The token {caller.Name} {why}. Nothing was done.");

    private static bool IsStream(HttpContext context) => context.GetEndpoint()!.Metadata
        .GetOrderedMetadata<IProducesResponseTypeMetadata>().Any(answer => answer.ContentTypes.Contains("text/event-stream")
            || (answer.Type == typeof(LockStateAnswer) && HttpMethods.IsGet(context.Request.Method)));

    private static RequestProblemException Unauthorized(HttpContext context) => BearerToken.Unauthorized(
        context, "The token is wrong or revoked, or has expired. An administrator creates one with raft token create.");

    /// <summary>A client can hold back the end of its body until its token is revoked, so the token counts only then.</summary>
    private async Task PrepareChangeAsync(HttpContext context, Caller caller, string? inApi, bool isWrite)
    {
        var (request, aborted, hasStates) = (context.Request, context.RequestAborted, LinesBody.IsExpected(context));
        var body = await (inApi == Roles.Transaction ? RequestBody.ReadTransactionAsync(request, aborted)
            : hasStates ? LinesBody.ReadAsync(request, aborted)
            : isWrite ? RequestBody.ReadValueAsync(request, aborted)
            : RequestBody.ReadJsonAsync(request, aborted)).ConfigureAwait(false);
        context.Features.Set<IRequestBodyPipeFeature>(new ReadBody(PipeReader.Create(new ReadOnlySequence<byte>(body))));
        if (await tokens.FindAsync(BearerToken.Of(request), mayBeStale: false).ConfigureAwait(false) is null)
            throw Unauthorized(context);
        if (!isWrite) await audit.RecordAsync(context, caller, hasStates ? default : body).ConfigureAwait(false);

        // A record would cost each keep-alive a log entry.
        if (isWrite && inApi != Roles.KeepAlive)
            await audit.RecordWriteAsync(context, caller, inApi == Roles.Transaction ? body : default).ConfigureAwait(false);
    }

    /// <summary>A stream of events, or a wait for a lock, ends when its token is revoked or expires.</summary>
    private async Task WatchAsync(HttpContext context, string secret, Task ended)
    {
        while (true)
        {
            await ended.WaitAsync(TokenCache.MaxAge).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (ended.IsCompleted) return;
            if (!await IsValidAsync(secret).ConfigureAwait(false)) context.Abort();
        }
    }

    private async Task<bool> IsValidAsync(string secret)
    {
        try
        {
            return await tokens.FindAsync(secret, mayBeStale: true).ConfigureAwait(false) is not null;
        }
        catch (RequestProblemException)
        {
            return false;
        }
    }

    /// <summary>Lets the route read the body again.</summary>
    private sealed record ReadBody(PipeReader Reader) : IRequestBodyPipeFeature;
}
