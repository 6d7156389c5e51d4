using System.Net.Http.Headers;

namespace Raft.Client;

/// <summary>The attempts of one request, which go round the nodes until the store answers or the time is over.</summary>
/// <param name="settings">The nodes, the token and the time for all attempts.</param>
/// <param name="time">The clock.</param>
/// <param name="method">The method.</param>
/// <param name="path">The path below the API.</param>
/// <param name="complete">Adds headers and content, the same for each attempt.</param>
internal sealed class StoreAttempts(
    ConnectionSettings settings, TimeProvider time, HttpMethod method, string path, Action<HttpRequestMessage>? complete)
    : IAttempts<Answer>
{
    /// <summary>A silent node gets this share of the time, so that a request outlasts two of them.</summary>
    private const double AttemptShare = 1.0 / 3;

    /// <summary>The pause after all nodes have failed; it is the <c>Retry-After</c> of the API.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private readonly long _start = time.GetTimestamp();
    private int _failures;
    private bool _isOutcomeUnknown;

    public TimeSpan Limit { get; private set; } = settings.Timeout * AttemptShare;

    /// <summary>Whether the request asks for a stream of events.</summary>
    public bool IsOfEvents { get; init; }

    public HttpCompletionOption Completion =>
        IsOfEvents ? HttpCompletionOption.ResponseHeadersRead : HttpCompletionOption.ResponseContentRead;

    public HttpRequestMessage NewRequest(Uri node)
    {
        var request = new HttpRequestMessage(method, new Uri(node, path));
        if (settings.Token is { } token) request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", token);
        complete?.Invoke(request);
        return request;
    }

    public async Task<Answer> ReadAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        if (IsOfEvents && response.IsSuccessStatusCode && response.Content.Headers.ContentType?.MediaType == "text/event-stream")
            return new Answer(response.StatusCode, null) { Events = response };
        using (response) return await Answer.ReadAsync(response, cancellationToken).ConfigureAwait(false);
    }

    public Answer Broken(HttpRequestException failure) => new(null, failure.GetBaseException().Message);

    public Answer Late(bool mayBeSent) => new(null, "The node did not answer in time.");

    public bool LeavesNode(Answer? outcome) => outcome is not { IsTransient: false };

    /// <exception cref="RaftRequestException">The node refused the request, or the time is over.</exception>
    public TimeSpan? PauseAfter(Answer outcome, Uri node, Uri next)
    {
        if (outcome.Problem is null) return null;
        _isOutcomeUnknown |= method != HttpMethod.Get && !outcome.IsRefusal;
        var pause = ++_failures % settings.Apis.Count == 0 ? Pause : TimeSpan.Zero;
        var left = settings.Timeout - time.GetElapsedTime(_start) - pause;
        if (!outcome.IsTransient || left <= TimeSpan.Zero) throw new RaftRequestException(node, outcome, _isOutcomeUnknown);
        if (left < Limit) Limit = left;
        return pause;
    }
}
