using System.Text;
using System.Text.Unicode;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Net.Http.Headers;
using Raft.Actors.AspNetCore.Api;
using Raft.Actors.Protocol;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>Reads a request body of JSON lines. As metadata, it marks the routes that take one.</summary>
internal sealed class LinesBody
{
    public const string MediaType = "application/x-ndjson";

    private static int MaxBytes => (int)Math.Min(ApiLimits.MaxImportBytes, HeapBudget.OfProcess.MaxValueBytes * 3 / 2);

    /// <summary>Returns whether the route of a request takes lines.</summary>
    public static bool IsExpected(HttpContext context) => context.GetEndpoint()?.Metadata.GetMetadata<LinesBody>() is not null;

    /// <summary>Returns whether a request to such a route has a content type of lines. No form can send these types.</summary>
    public static bool IsDeclared(HttpContext context) => IsExpected(context)
        && MediaTypeHeaderValue.TryParse(context.Request.ContentType, out var type)
        && type.MediaType.Value?.ToLowerInvariant() is MediaType or "application/jsonl";

    /// <exception cref="RequestProblemException">The body is too large.</exception>
    /// <exception cref="BadHttpRequestException">The body is incomplete or malformed.</exception>
    public static Task<ReadOnlyMemory<byte>> ReadAsync(HttpRequest request, CancellationToken cancellationToken)
    {
        // Kestrel's default is less than one state may have.
        if (request.HttpContext.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } server)
            server.MaxRequestBodySize = ApiLimits.MaxImportBytes;
        return RequestBody.ReadAsync(request, MaxBytes, TooLarge, cancellationToken);
    }

    /// <summary>Returns the lines, also the empty ones, so that errors have the numbers of the caller's file.</summary>
    /// <exception cref="RequestProblemException">There are too many, or one is not UTF-8.</exception>
    public static List<string> Split(ReadOnlyMemory<byte> text, long firstLine)
    {
        var body = RequestBody.WithoutMark(text).Span;
        List<string> lines = [];
        foreach (var line in body.TrimEnd((byte)'\n').Split((byte)'\n'))
        {
            if (lines.Count == ApiLimits.MaxImportLines) throw TooLarge();
            if (!Utf8.IsValid(body[line]) || body[line].Contains((byte)0))
                throw BadOption.Of("field", $"Line {firstLine + lines.Count} is not UTF-8. Save the file in that encoding.");
            lines.Add(Encoding.UTF8.GetString(body[line]));
        }

        return lines;
    }

    private static RequestProblemException TooLarge() => RequestProblemException.TooLarge(
        "Body too large",
        $"The body exceeds the limit of {MaxBytes} bytes or {ApiLimits.MaxImportLines} lines. Send it in parts"
        + (MaxBytes < ApiLimits.MaxImportBytes ? ", or give the process more memory, which raises the limit." : "."));
}
