using System.Globalization;
using System.Net;
using System.Text.Json;

namespace Raft.Aspire.Client;

/// <summary>The result of one attempt at one node.</summary>
/// <param name="Status">The status of the response; null if none arrived.</param>
/// <param name="Problem">Why the attempt failed; null if the store answered.</param>
internal sealed record Answer(HttpStatusCode? Status, string? Problem)
{
    public byte[] Body { get; private init; } = [];

    /// <summary>The revision of the key, from the ETag; 0 without one.</summary>
    public long Revision { get; private init; }

    /// <summary>Whether another attempt may succeed.</summary>
    public bool IsTransient => (int?)Status is null or 408 or 429 or (>= 500 and not 507);

    /// <summary>
    /// Whether the response proves that this attempt changed nothing. A refused connection does not: HttpClient may have sent the
    /// request over an older connection first. Neither does the 503 of a proxy.
    /// </summary>
    public bool IsRefusal { get; private init; }

    public static async Task<Answer> ReadAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        var status = response.StatusCode;
        var body = await response.Content.ReadAsByteArrayAsync(cancellationToken).ConfigureAwait(false);
        if (status == HttpStatusCode.OK)
        {
            _ = long.TryParse(response.Headers.ETag?.Tag.Trim('"'), CultureInfo.InvariantCulture, out var revision);
            return new Answer(status, null) { Body = body, Revision = revision };
        }

        // A wrong path has the status 404, too, and must not look like a missing key.
        var problem = ProblemOf(body);
        return problem?.Title is "No such key" or "Condition failed"
            ? new Answer(status, null)
            : new Answer(status, $"Status {(int)status}. {problem?.Detail}".TrimEnd())
            {
                IsRefusal = problem?.Title is not null && (int)status is < 500 or 503 or 507,
            };
    }

    private static Problem? ProblemOf(byte[] body)
    {
        try
        {
            return JsonSerializer.Deserialize(body, ApiJson.Default.Problem);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
