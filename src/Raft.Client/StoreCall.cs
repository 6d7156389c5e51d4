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

    /// <summary>How long a key of this client outlasts its call, for an attempt that a node or a proxy still has.</summary>
    private static readonly TimeSpan KeyMargin = TimeSpan.FromMinutes(1);

    /// <summary>The body: JSON for a POST, and otherwise a value.</summary>
    public ReadOnlyMemory<byte>? Body { get; init; }

    /// <summary>The caller's key, which makes several calls one write; null if it has given none.</summary>
    public Guid? IdempotencyKey { get; init; }

    /// <summary>Without that, makes the attempts of this call one write; null if repeating the request does no harm.</summary>
    public Guid? OwnKey { get; init; }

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

    /// <summary>Returns the call as a write that is applied once.</summary>
    public StoreCall Once(Guid? key) => key is null ? this with { OwnKey = Guid.NewGuid() } : this with { IdempotencyKey = key };

    /// <summary>Adds the headers and the content.</summary>
    /// <param name="request">An attempt.</param>
    /// <param name="timeout">The time for all attempts. Nobody can repeat the call's own key after that.</param>
    public void Complete(HttpRequestMessage request, TimeSpan timeout)
    {
        var key = OwnKey is { } own ? $"{own};raft-ttl={(long)(timeout + KeyMargin).TotalSeconds}" : IdempotencyKey?.ToString();
        if (key is not null) request.Headers.Add("Idempotency-Key", key);
        if (IfRevision == 0) request.Headers.IfNoneMatch.Add(EntityTagHeaderValue.Any);
        if (IfRevision > 0) request.Headers.IfMatch.Add(new EntityTagHeaderValue($"\"{IfRevision}\""));
        if (Body is not { } body) return;
        request.Content = new ReadOnlyMemoryContent(body);
        if (Method == HttpMethod.Post) request.Content.Headers.ContentType = new MediaTypeHeaderValue("application/json");
    }
}
