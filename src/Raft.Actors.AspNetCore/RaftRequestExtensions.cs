using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Raft.Actors.AspNetCore.Http;
using Raft.Actors.Protocol;

namespace Raft.Actors.AspNetCore;

/// <summary>Reads the headers of the API in an application's own endpoints.</summary>
public static class RaftRequestExtensions
{
    /// <summary>
    /// Gets the header <c>Idempotency-Key</c>. Pass it with a command, so that the caller can repeat it. The key belongs to the
    /// request's user, whichever client sends it.
    /// </summary>
    /// <param name="request">The request.</param>
    /// <returns>The key; null if the request has none.</returns>
    /// <exception cref="BadHttpRequestException">The key is invalid, or given more than once; the response is 400.</exception>
    public static IdempotencyKey? GetIdempotencyKey(this HttpRequest request)
    {
        ArgumentNullException.ThrowIfNull(request);
        try
        {
            return IdempotencyHeader.Of(request);
        }
        catch (RequestProblemException e)
        {
            // The server knows this type, so the status is right even without AddRaftProblemDetails.
            throw new BadHttpRequestException(e.Message, e);
        }
    }

    /// <summary>Shows the header <c>Idempotency-Key</c> in the OpenAPI document, for endpoints that read it.</summary>
    /// <typeparam name="TBuilder">The type of the builder.</typeparam>
    /// <param name="endpoints">An endpoint, or a group of them.</param>
    public static TBuilder WithIdempotencyKey<TBuilder>(this TBuilder endpoints)
        where TBuilder : IEndpointConventionBuilder => endpoints.WithParameter(() => IdempotencyHeader.Parameter);
}
