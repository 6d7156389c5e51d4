using System.Globalization;
using System.Net.Http.Headers;
using System.Text.Json.Serialization.Metadata;

namespace Raft.Client;

/// <summary>The attempts of one request, which go round the nodes until the store answers or the time is over.</summary>
/// <param name="settings">The nodes, the token and the time for all attempts.</param>
/// <param name="time">The clock.</param>
/// <param name="call">The request.</param>
/// <param name="type">The type of the JSON that answers it; null for a request of a key, or for events.</param>
internal sealed class StoreAttempts(ConnectionSettings settings, TimeProvider time, StoreCall call, JsonTypeInfo? type = null)
    : IAttempts<Answer>
{
    /// <summary>A silent node gets this share of the time, so that a request outlasts two of them.</summary>
    private const double AttemptShare = 1.0 / 3;

    /// <summary>The pause after all nodes have failed; it is the <c>Retry-After</c> of the API.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    /// <summary>The same pause for an urgent call.</summary>
    private static readonly TimeSpan ShortPause = TimeSpan.FromMilliseconds(100);

    private readonly long _start = time.GetTimestamp();
    private int _failures;
    private int _unsupported;
    private bool _isOutcomeUnknown;

    public TimeSpan Limit { get; private set; } = (settings.Timeout * AttemptShare) + call.Wait;

    /// <summary>Whether the request asks for a stream of events.</summary>
    public bool IsOfEvents { get; init; }

    /// <summary>Learns the outcome of each attempt, and its node.</summary>
    public Action<Uri, Answer>? OnOutcome { get; init; }

    public HttpCompletionOption Completion =>
        IsOfEvents ? HttpCompletionOption.ResponseHeadersRead : HttpCompletionOption.ResponseContentRead;

    public bool IsLongWait => call.Wait > TimeSpan.Zero;

    private TimeSpan WaitLeft => call.Wait - time.GetElapsedTime(_start) is { Ticks: > 0 } left ? left : TimeSpan.Zero;

    public HttpRequestMessage NewRequest(Uri node)
    {
        var target = IsLongWait
            ? string.Create(CultureInfo.InvariantCulture, $"{call.Path}&waitMs={(long)Math.Ceiling(WaitLeft.TotalMilliseconds)}")
            : call.Path;
        var request = new HttpRequestMessage(call.Method, new Uri(node, target));
        if (settings.Token is { } token) request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", token);
        call.Complete(request, settings.Timeout);
        return request;
    }

    public async Task<Answer> ReadAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        if (IsOfEvents && response.IsSuccessStatusCode && response.Content.Headers.ContentType?.MediaType == "text/event-stream")
            return new Answer(response.StatusCode, null) { Events = response };
        using (response)
        {
            var body = await response.Content.ReadAsByteArrayAsync(cancellationToken).ConfigureAwait(false);
            return type is null ? Answer.OfKey(response, body) : Answer.OfCall(response, body, type, call.Negative);
        }
    }

    public Answer Broken(HttpRequestException failure) => new(null, failure.GetBaseException().Message);

    public Answer Late(bool mayBeSent) => new(null, "The node did not answer in time.");

    /// <summary>It is normal that a long wait is cancelled, and so is the loser among the requests of an urgent call.</summary>
    public bool LeavesNode(Answer? outcome) =>
        outcome is null ? !IsLongWait && !call.IsUrgent : outcome.IsTransient || outcome.IsUnsupported;

    /// <exception cref="RaftRequestException">The node refused the request, or the time is over.</exception>
    public TimeSpan? PauseAfter(Answer outcome, Uri node, Uri next)
    {
        OnOutcome?.Invoke(node, outcome);
        if (outcome.Problem is null) return null;
        _isOutcomeUnknown |= !call.IsRead && !outcome.IsRefusal;
        var pause = ++_failures % settings.Apis.Count != 0 ? TimeSpan.Zero : call.IsUrgent ? ShortPause : Pause;
        var left = settings.Timeout + call.Wait - time.GetElapsedTime(_start) - pause;

        // Another process of a service may allow changes.
        var goesOn = outcome.IsUnsupported ? ++_unsupported < settings.Apis.Count : outcome.IsTransient;
        if (!goesOn || left <= TimeSpan.Zero) throw new RaftRequestException(node, outcome, _isOutcomeUnknown);
        Limit = new(Math.Min(left.Ticks, ((settings.Timeout * AttemptShare) + WaitLeft).Ticks));
        return pause;
    }
}
