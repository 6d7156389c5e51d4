using System.Net.Http.Headers;

namespace Raft.Client;

/// <summary>A request to the store.</summary>
/// <param name="Method">The method.</param>
/// <param name="Path">The path below the API.</param>
internal sealed record StoreCall(HttpMethod Method, string Path)
{
    /// <summary>The title of the problem of a lease that has ended.</summary>
    public const string NoSuchLease = "No such lease";

    /// <summary>The title of the problem of a key that does not exist.</summary>
    public const string NoSuchKey = "No such key";

    /// <summary>The title of the problem of a condition that does not hold.</summary>
    public const string ConditionFailed = "Condition failed";

    /// <summary>The body: JSON for a POST, and otherwise a value.</summary>
    public ReadOnlyMemory<byte>? Body { get; init; }

    /// <summary>Makes all attempts one write; null if repeating the request does no harm.</summary>
    public Guid? IdempotencyKey { get; init; }

    /// <summary>The revision that the key must have; 0 if it must not exist; null for no condition.</summary>
    public long? IfRevision { get; init; }

    /// <summary>Whether it changes no key, whatever its method is.</summary>
    public bool IsRead { get; init; } = Method == HttpMethod.Get;

    /// <summary>The title of the problem that is an answer and no failure; null if there is none.</summary>
    public string? Negative { get; init; }

    /// <summary>How long the store may wait before it answers.</summary>
    public TimeSpan Wait { get; init; }

    /// <summary>Whether a late answer is worthless, so that further nodes are asked while the first one is silent.</summary>
    public bool IsUrgent { get; init; }

    /// <summary>Adds the headers and the content.</summary>
    public void Complete(HttpRequestMessage request)
    {
        if (IdempotencyKey is { } key) request.Headers.Add("Idempotency-Key", key.ToString());
        if (IfRevision == 0) request.Headers.IfNoneMatch.Add(EntityTagHeaderValue.Any);
        if (IfRevision > 0) request.Headers.IfMatch.Add(new EntityTagHeaderValue($"\"{IfRevision}\""));
        if (Body is not { } body) return;
        request.Content = new ReadOnlyMemoryContent(body);
        if (Method == HttpMethod.Post) request.Content.Headers.ContentType = new MediaTypeHeaderValue("application/json");
    }
}
