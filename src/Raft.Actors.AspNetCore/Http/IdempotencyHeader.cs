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
        + "the first response. 1 to 255 printable ASCII characters. The cluster remembers the newest `raft.max-sessions` keys, "
        + "each for `raft.session-timeout` and at least for `raft.idempotency-retention`. If too many keys are younger than "
        + "that, a write with a new key is rejected with 429. A key that was used for another write is rejected with 400.",
        "5f1c2b7e-8a34-4a52-9c0e-2f6d1b9a7c11");

    /// <summary>Reads the key; null if the header is missing.</summary>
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
            return IdempotencyKey.Parse(
                HeaderUtilities.IsQuoted(text) ? $"{HeaderUtilities.UnescapeAsQuotedString(text)}" : text);
        }
        catch (FormatException e)
        {
            throw Bad($"{ApiNames.IdempotencyKeyHeader} is invalid. {e.Message}");
        }
    }

    private static RequestProblemException Bad(string detail) =>
        RequestProblemException.BadRequest("Invalid idempotency key", detail);
}
