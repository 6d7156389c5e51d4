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

    public const string Unsupported = "The server offers no leases, transactions and locks at this path: it has another "
        + "API prefix, or is a service without AllowChanges.";

    private const string ReadIndexHeader = "Raft-Index";

    public byte[] Body { get; private init; } = [];

    /// <summary>The revision of the key; 0 if the response names none.</summary>
    public long Revision { get; private init; }

    /// <summary>The further numbers of a key that was read.</summary>
    public (long Version, long CreateRevision, long Lease) Key { get; private init; }

    /// <summary>The time to live of a key that was read, and what is left of it.</summary>
    public (TimeSpan? Whole, TimeSpan? Remaining) TimeToLive { get; private init; }

    /// <summary>The log index at which the store was read; 0 for a write.</summary>
    public long Index { get; private init; }

    /// <summary>The response, if it is a stream of events that is still arriving.</summary>
    public HttpResponseMessage? Events { get; init; }

    /// <summary>Whether another attempt may succeed.</summary>
    public bool IsTransient =>
        Problem is not null && !IsUnsupported && (int?)Status is null or 200 or 408 or 429 or (>= 500 and not 507);

    /// <summary>
    /// Whether the response proves that this attempt changed nothing. A refused connection does not: HttpClient may have sent the
    /// request over an older connection first. Neither does the 503 of a proxy.
    /// </summary>
    public bool IsRefusal { get; private init; }

    /// <summary>Whether the server has no leases, transactions and locks. Its 404 must not look like an ended lease.</summary>
    public bool IsUnsupported { get; private init; }

    /// <summary>The parsed body of the response to a <see cref="StoreCall"/>; null for its negative answer.</summary>
    public object? Json { get; private init; }

    /// <summary>Reads the response to a request of a key, or of a list of keys.</summary>
    public static Answer OfKey(HttpResponseMessage response, byte[] body)
    {
        if (response.StatusCode == HttpStatusCode.OK) return OfSuccess(response.Headers, body);

        // A wrong path has the status 404, too, and must not look like a missing key.
        var problem = Parse(body, ApiJson.Default.Problem);
        return problem?.Title is StoreCall.NoSuchKey or StoreCall.ConditionFailed
            ? new Answer(response.StatusCode, null)
            : OfFailure(response.StatusCode, problem);
    }

    /// <summary>Reads the response to a <see cref="StoreCall"/>.</summary>
    public static Answer OfCall(HttpResponseMessage response, byte[] body, JsonTypeInfo type, string? negative)
    {
        var status = response.StatusCode;
        if (status == HttpStatusCode.OK)
            return Parse(body, type) is { } json
                ? new Answer(status, null) { Json = json, Index = Number(response.Headers, ReadIndexHeader) ?? 0 }
                : new Answer(status, NoNode);

        var problem = Parse(body, ApiJson.Default.Problem);
        if (negative is not null && problem?.Title == negative) return new Answer(status, null);
        return status is HttpStatusCode.NotFound or HttpStatusCode.MethodNotAllowed && problem?.Title != StoreCall.NoSuchLease
            ? new Answer(HttpStatusCode.NotImplemented, Unsupported) { IsUnsupported = true, IsRefusal = true }
            : OfFailure(status, problem);
    }

    /// <summary>Returns null if the text is not such JSON.</summary>
    public static T? Parse<T>(string json, JsonTypeInfo<T> type)
        where T : class => Parse(Encoding.UTF8.GetBytes(json), type);

    /// <summary>Another server can answer 200, too, such as a proxy with its maintenance page.</summary>
    private static Answer OfSuccess(HttpResponseHeaders headers, byte[] body)
    {
        if (Number(headers, ReadIndexHeader) is { } index)
        {
            _ = long.TryParse(headers.ETag?.Tag.Trim('"'), CultureInfo.InvariantCulture, out var revision);
            long Of(string name) => Number(headers, name) ?? 0;
            var key = (Of("Raft-Key-Version"), Of("Raft-Create-Revision"), Of("Raft-Lease"));
            TimeSpan? Time(string name) => Number(headers, name) is { } time ? TimeSpan.FromMilliseconds(time) : null;
            return new Answer(HttpStatusCode.OK, null)
            {
                Body = body,
                Revision = revision,
                Index = index,
                Key = key,
                TimeToLive = (Time("Raft-Ttl-Ms"), Time("Raft-Remaining-Ms")),
            };
        }

        return Parse(body, ApiJson.Default.Written) is { Index: > 0 } written
            ? new Answer(HttpStatusCode.OK, null) { Revision = written.Revision }
            : new Answer(HttpStatusCode.OK, NoNode);
    }

    private static Answer OfFailure(HttpStatusCode status, Problem? problem) =>
        new(status, $"Status {(int)status}. {problem?.Detail}".TrimEnd())
        {
            IsRefusal = problem?.Title is not null && (int)status is < 500 or 503 or 507,
        };

    private static long? Number(HttpResponseHeaders headers, string name) =>
        headers.TryGetValues(name, out var values) && long.TryParse(values.First(), CultureInfo.InvariantCulture, out var number)
            ? number
            : null;

    private static T? Parse<T>(byte[] body, JsonTypeInfo<T> type)
        where T : class => (T?)Parse(body, (JsonTypeInfo)type);

    private static object? Parse(byte[] body, JsonTypeInfo type)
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
