using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Raft.Client;

/// <summary>The result of one attempt at one node.</summary>
/// <param name="Status">The status of the response; null if none arrived.</param>
/// <param name="Problem">Why the attempt failed; null if the store answered.</param>
internal sealed record Answer(HttpStatusCode? Status, string? Problem)
{
    public const string NoNode = "The response is not from a Raft node. Check Endpoints and ApiPrefix.";

    private const string ReadIndexHeader = "Raft-Index";

    public byte[] Body { get; private init; } = [];

    /// <summary>The revision of the key; 0 if the response names none.</summary>
    public long Revision { get; private init; }

    /// <summary>The log index at which the store was read; 0 for a write.</summary>
    public long Index { get; private init; }

    /// <summary>The response, if it is a stream of events that is still arriving.</summary>
    public HttpResponseMessage? Events { get; init; }

    /// <summary>Whether another attempt may succeed.</summary>
    public bool IsTransient => Problem is not null && (int?)Status is null or 200 or 408 or 429 or (>= 500 and not 507);

    /// <summary>
    /// Whether the response proves that this attempt changed nothing. A refused connection does not: HttpClient may have sent the
    /// request over an older connection first. Neither does the 503 of a proxy.
    /// </summary>
    public bool IsRefusal { get; private init; }

    public static async Task<Answer> ReadAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        var status = response.StatusCode;
        var body = await response.Content.ReadAsByteArrayAsync(cancellationToken).ConfigureAwait(false);
        if (status == HttpStatusCode.OK) return OfSuccess(response.Headers, body);

        // A wrong path has the status 404, too, and must not look like a missing key.
        var problem = Parse(body, ApiJson.Default.Problem);
        return problem?.Title is "No such key" or "Condition failed"
            ? new Answer(status, null)
            : new Answer(status, $"Status {(int)status}. {problem?.Detail}".TrimEnd())
            {
                IsRefusal = problem?.Title is not null && (int)status is < 500 or 503 or 507,
            };
    }

    /// <summary>Returns null if the text is not such JSON.</summary>
    public static T? Parse<T>(string json, JsonTypeInfo<T> type)
        where T : class => Parse(Encoding.UTF8.GetBytes(json), type);

    /// <summary>Another server can answer 200, too, such as a proxy with its maintenance page.</summary>
    private static Answer OfSuccess(HttpResponseHeaders headers, byte[] body)
    {
        if (headers.TryGetValues(ReadIndexHeader, out var indexes))
        {
            _ = long.TryParse(indexes.First(), CultureInfo.InvariantCulture, out var index);
            _ = long.TryParse(headers.ETag?.Tag.Trim('"'), CultureInfo.InvariantCulture, out var revision);
            return new Answer(HttpStatusCode.OK, null) { Body = body, Revision = revision, Index = index };
        }

        return Parse(body, ApiJson.Default.Written) is { Index: > 0 } written
            ? new Answer(HttpStatusCode.OK, null) { Revision = written.Revision }
            : new Answer(HttpStatusCode.OK, NoNode);
    }

    private static T? Parse<T>(byte[] body, JsonTypeInfo<T> type)
        where T : class
    {
        try
        {
            return JsonSerializer.Deserialize(body, type);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
