using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;
using Microsoft.OpenApi;
using Raft.Actors.AspNetCore.Api;
using Raft.Actors.Protocol;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>The header <c>Idempotency-Key</c>: all requests with the same key are one write.</summary>
internal static class IdempotencyHeader
{
    /// <summary>Its documentation.</summary>
    public static OpenApiParameter Parameter => ApiDocument.Header(
        ApiNames.IdempotencyKeyHeader,
        "An identifier for this write, such as a UUID. Repeating the write with the same key applies it only once and returns "
        + "the first response. 1 to 255 printable ASCII characters. The cluster remembers a key for 24 hours "
        + "(`raft.idempotency-key-lifetime`), or for N seconds if it ends in `;raft-ttl=N`. A key that was used for another "
        + "write, or by another token or user, is rejected with 400.",
        "5f1c2b7e-8a34-4a52-9c0e-2f6d1b9a7c11");

    /// <summary>Reads the key as that of the request's token, or else of its user; null if the header is missing.</summary>
    /// <exception cref="RequestProblemException">The key is invalid, or given more than once.</exception>
    public static IdempotencyKey? Of(HttpRequest request)
    {
        var values = request.Headers[ApiNames.IdempotencyKeyHeader];
        if (values.Count == 0) return null;
        if (values.Count > 1) throw Bad($"{ApiNames.IdempotencyKeyHeader} is given {values.Count} times. Send it once.");
        try
        {
            // The IETF's draft of the header puts the key in quotes; most clients don't.
            var text = values.ToString();
            var key = IdempotencyKey.Parse(
                HeaderUtilities.IsQuoted(text) ? $"{HeaderUtilities.UnescapeAsQuotedString(text)}" : text);
            var http = request.HttpContext;
            return key.OwnedBy(
                http.Features.Get<IssuedToken>() is { } token ? KeyOwner.OfToken(token.Name) : KeyOwner.Of(http.User));
        }
        catch (FormatException e)
        {
            throw Bad($"{ApiNames.IdempotencyKeyHeader} is invalid. {e.Message}");
        }
    }

    private static RequestProblemException Bad(string detail) =>
        RequestProblemException.BadRequest("Invalid idempotency key", detail);
}

/// <summary>The feature of a request whose token is not that of the operator.</summary>
/// <param name="Name">The token's name, which a token that replaces it can have, too.</param>
internal sealed record IssuedToken(string Name);
