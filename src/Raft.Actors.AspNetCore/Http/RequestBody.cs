using System.Buffers;
using System.Text;
using System.Text.Unicode;
using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;
using Raft.Actors.AspNetCore.Api;
using Raft.Actors.Clients;
using Raft.Actors.Protocol;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>Reads request bodies.</summary>
internal static class RequestBody
{
    /// <summary>Reads a value, up to the maximum size of a value.</summary>
    /// <exception cref="RequestProblemException">The body is too large.</exception>
    /// <exception cref="BadHttpRequestException">The body is incomplete or malformed.</exception>
    public static Task<ReadOnlyMemory<byte>> ReadValueAsync(HttpRequest request, CancellationToken cancellationToken) =>
        ReadAsync(request, ApiLimits.MaxValueBytes, ValueTooLarge, cancellationToken);

    /// <summary>Rejects a value that is only a part, which would replace the whole (RFC 9110 §14.5).</summary>
    /// <exception cref="RequestProblemException">The request has a <c>Content-Range</c> for less than the whole.</exception>
    public static void RequireWhole(HttpRequest request, int bytes)
    {
        var header = request.Headers.ContentRange;
        if (header.Count == 0) return;
        if (!ContentRangeHeaderValue.TryParse(header.ToString(), out var range)
            || (range.From, range.To + 1, range.Length) != (0, bytes, bytes))
            throw RequestProblemException.BadRequest(
                "Partial value", "A value can't be written in parts. Send all of it, without Content-Range.");
    }

    /// <summary>Reads the body of a POST, which is JSON or empty: <see cref="OriginGuard"/> rejects all others.</summary>
    /// <returns>UTF-8, without the byte order mark that tools on Windows write.</returns>
    /// <exception cref="RequestProblemException">The body is too large, or is not UTF-8.</exception>
    /// <exception cref="BadHttpRequestException">The body is incomplete or malformed.</exception>
    public static async Task<ReadOnlyMemory<byte>> ReadJsonAsync(HttpRequest request, CancellationToken cancellationToken) =>
        request.HttpContext.Features.Get<KeptJson>()?.Json
        ?? AsJson(await ReadAsync(request, ApiLimits.MaxJsonBytes, JsonTooLarge, cancellationToken).ConfigureAwait(false));

    /// <summary>Reads the JSON of a transaction, which has room for values.</summary>
    /// <inheritdoc cref="ReadJsonAsync"/>
    public static async Task<ReadOnlyMemory<byte>> ReadTransactionAsync(HttpRequest request, CancellationToken cancellationToken)
    {
        if (request.HttpContext.Features.Get<KeptJson>() is { } kept) return kept.Json;
        var read = ReadAsync(request, ApiLimits.MaxTransactionBytes, TransactionTooLarge, cancellationToken);
        return AsJson(await read.ConfigureAwait(false));
    }

    /// <summary>Keeps JSON that has been read, so that the route can read it again.</summary>
    public static void Keep(HttpRequest request, ReadOnlyMemory<byte> json) =>
        request.HttpContext.Features.Set(new KeptJson(json));

    /// <summary>Returns whether the content type of a request is JSON. A charset has no effect (RFC 8259 §11).</summary>
    public static bool IsJson(HttpRequest request) =>
        MediaTypeHeaderValue.TryParse(request.ContentType, out var type)
        && type.MediaType.Equals("application/json", StringComparison.OrdinalIgnoreCase);

    /// <summary>Returns the problem of a value over the limit.</summary>
    public static RequestProblemException ValueTooLarge() => RequestProblemException.TooLarge(
        "Value too large", $"The value exceeds the limit of {ApiLimits.MaxValueBytes} bytes. Store it in parts.");

    /// <summary>The JSON readers of .NET skip a byte order mark in a stream, but not in memory.</summary>
    public static ReadOnlyMemory<byte> WithoutMark(ReadOnlyMemory<byte> body) =>
        body.Span.StartsWith(Encoding.UTF8.Preamble) ? body[Encoding.UTF8.Preamble.Length..] : body;

    private static ReadOnlyMemory<byte> AsJson(ReadOnlyMemory<byte> body)
    {
        if (!Utf8.IsValid(body.Span) || body.Span.Contains((byte)0))
            throw RequestProblemException.BadRequest("Invalid body", "The body is not UTF-8, as JSON must be. Encode it so.");
        return WithoutMark(body);
    }

    /// <summary>Reads a body of at most some bytes.</summary>
    public static async Task<ReadOnlyMemory<byte>> ReadAsync(
        HttpRequest request, int limit, Func<RequestProblemException> tooLarge, CancellationToken cancellationToken)
    {
        if (request.ContentLength > limit) throw tooLarge();
        if (request.ContentLength is { } length) Admit(request, length);
        var (reader, isAdmitted) = (request.BodyReader, request.ContentLength is not null);
        while (true)
        {
            var part = await reader.ReadAsync(cancellationToken).ConfigureAwait(false);
            if (part.Buffer.Length > limit)
            {
                reader.AdvanceTo(part.Buffer.End);
                throw tooLarge();
            }

            if (part.IsCompleted)
            {
                var body = part.Buffer.ToArray();
                reader.AdvanceTo(part.Buffer.End);
                return body;
            }

            var isLarge = part.Buffer.Length > LargeWrites.PartBytes;
            reader.AdvanceTo(part.Buffer.Start, part.Buffer.End);
            if (isLarge && !isAdmitted) Admit(request, limit);
            isAdmitted |= isLarge;
        }
    }

    /// <summary>Holds memory for a large body until the response is sent.</summary>
    /// <exception cref="OverloadedException">The process has too little.</exception>
    private static void Admit(HttpRequest request, long bytes)
    {
        // The server's buffer, the body, and what is made of it.
        const int Copies = 4;
        if (bytes <= LargeWrites.PartBytes) return;
        request.HttpContext.Response.RegisterForDispose(HeapBudget.OfProcess.TryHold(HeapHolder.Bodies, Copies * bytes)
            ?? throw new OverloadedException("This process has no memory for a further large request. Try again later."));
    }

    private static RequestProblemException JsonTooLarge() => RequestProblemException.TooLarge(
        "Body too large", $"The body exceeds the limit of {ApiLimits.MaxJsonBytes} bytes. Send only the documented fields.");

    private static RequestProblemException TransactionTooLarge() => RequestProblemException.TooLarge(
        "Body too large", $"The transaction exceeds the limit of {ApiLimits.MaxTransactionBytes} bytes. Split it.");

    private sealed record KeptJson(ReadOnlyMemory<byte> Json);
}
