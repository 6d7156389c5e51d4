using System.Globalization;
using System.Net.Http.Headers;
using System.Text.Json.Serialization.Metadata;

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

    /// <summary>The same pause for an urgent call.</summary>
    private static readonly TimeSpan ShortPause = TimeSpan.FromMilliseconds(100);

    private readonly long _start = time.GetTimestamp();
    private readonly StoreCall? _call;
    private readonly JsonTypeInfo? _type;
    private int _failures;
    private int _unsupported;
    private bool _isOutcomeUnknown;

    /// <summary>Creates the attempts of a call whose answer is JSON of a type.</summary>
    public StoreAttempts(ConnectionSettings settings, TimeProvider time, StoreCall call, JsonTypeInfo type)
        : this(settings, time, call.Method, call.Path, call.Complete) => (_call, _type, Limit) = (call, type, Limit + call.Wait);

    public TimeSpan Limit { get; private set; } = settings.Timeout * AttemptShare;

    /// <summary>Whether the request asks for a stream of events.</summary>
    public bool IsOfEvents { get; init; }

    /// <summary>Learns the outcome of each attempt, and its node.</summary>
    public Action<Uri, Answer>? OnOutcome { get; init; }

    public HttpCompletionOption Completion =>
        IsOfEvents ? HttpCompletionOption.ResponseHeadersRead : HttpCompletionOption.ResponseContentRead;

    public bool IsLongWait => Wait > TimeSpan.Zero;

    private TimeSpan Wait => _call?.Wait ?? TimeSpan.Zero;

    private TimeSpan WaitLeft => Wait - time.GetElapsedTime(_start) is { Ticks: > 0 } left ? left : TimeSpan.Zero;

    public HttpRequestMessage NewRequest(Uri node)
    {
        var target = IsLongWait
            ? string.Create(CultureInfo.InvariantCulture, $"{path}&waitMs={(long)Math.Ceiling(WaitLeft.TotalMilliseconds)}")
            : path;
        var request = new HttpRequestMessage(method, new Uri(node, target));
        if (settings.Token is { } token) request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", token);
        complete?.Invoke(request);
        return request;
    }

    public async Task<Answer> ReadAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        if (IsOfEvents && response.IsSuccessStatusCode && response.Content.Headers.ContentType?.MediaType == "text/event-stream")
            return new Answer(response.StatusCode, null) { Events = response };
        using (response)
        {
            var body = await response.Content.ReadAsByteArrayAsync(cancellationToken).ConfigureAwait(false);
            return _call is null ? Answer.OfKey(response, body) : Answer.OfCall(response, body, _type!, _call.Negative);
        }
    }

    public Answer Broken(HttpRequestException failure) => new(null, failure.GetBaseException().Message);

    public Answer Late(bool mayBeSent) => new(null, "The node did not answer in time.");

    /// <summary>It is normal that a long wait is cancelled, and so is the loser among the requests of an urgent call.</summary>
    public bool LeavesNode(Answer? outcome) => outcome is null
        ? !IsLongWait && _call is not { IsUrgent: true }
        : outcome.IsTransient || outcome.IsUnsupported;

    /// <exception cref="RaftRequestException">The node refused the request, or the time is over.</exception>
    public TimeSpan? PauseAfter(Answer outcome, Uri node, Uri next)
    {
        OnOutcome?.Invoke(node, outcome);
        if (outcome.Problem is null) return null;
        _isOutcomeUnknown |= !(_call?.IsRead ?? method == HttpMethod.Get) && !outcome.IsRefusal;
        var pause = ++_failures % settings.Apis.Count != 0 ? TimeSpan.Zero : _call is { IsUrgent: true } ? ShortPause : Pause;
        var left = settings.Timeout + Wait - time.GetElapsedTime(_start) - pause;

        // In a rolling upgrade another node may have the route.
        var goesOn = outcome.IsUnsupported ? ++_unsupported < settings.Apis.Count : outcome.IsTransient;
        if (!goesOn || left <= TimeSpan.Zero) throw new RaftRequestException(node, outcome, _isOutcomeUnknown);
        Limit = new(Math.Min(left.Ticks, ((settings.Timeout * AttemptShare) + WaitLeft).Ticks));
        return pause;
    }
}
