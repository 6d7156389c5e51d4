using System.Net.Http.Headers;

namespace Raft.Aspire.Client;

/// <summary>Sends a request to one node after the other, until the store answers or the time is over. Thread-safe.</summary>
internal sealed class Failover(ConnectionSettings settings, HttpMessageHandler handler, TimeProvider time) : IDisposable
{
    /// <summary>A silent node gets this share of the time, so that a request outlasts two of them.</summary>
    private const double AttemptShare = 1.0 / 3;

    /// <summary>The pause after all nodes have failed; it is the <c>Retry-After</c> of the API.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private readonly HttpClient _http = new(handler) { Timeout = Timeout.InfiniteTimeSpan };

    /// <summary>The node at which the next request starts.</summary>
    private int _current;

    /// <param name="method">The method.</param>
    /// <param name="path">The path below the API.</param>
    /// <param name="complete">Adds headers and content, the same for each attempt.</param>
    /// <param name="cancellationToken">Ends the attempts.</param>
    /// <exception cref="RaftRequestException">A node refused the request, or the time is over.</exception>
    public async Task<Answer> SendAsync(
        HttpMethod method, string path, Action<HttpRequestMessage>? complete, CancellationToken cancellationToken)
    {
        var (start, first, count) = (time.GetTimestamp(), Volatile.Read(ref _current), settings.Apis.Count);
        var (left, share) = (settings.Timeout, settings.Timeout * AttemptShare);
        var isOutcomeUnknown = false;
        for (var attempt = 0; ; attempt++)
        {
            var node = (first + attempt) % count;
            using var request = new HttpRequestMessage(method, new Uri(settings.Apis[node], path));
            complete?.Invoke(request);

            // The caller may cancel before a silent node's time is over. Its next request must not wait at the same node.
            Answer? answer = null;
            try
            {
                answer = await AttemptAsync(request, left < share ? left : share, cancellationToken).ConfigureAwait(false);
            }
            finally
            {
                if (answer is not { IsTransient: false }) Interlocked.CompareExchange(ref _current, (node + 1) % count, node);
            }

            if (answer.Problem is null) return answer;
            isOutcomeUnknown |= method != HttpMethod.Get && !answer.IsRefusal;
            var pause = (attempt + 1) % count == 0 ? Pause : TimeSpan.Zero;
            left = settings.Timeout - time.GetElapsedTime(start) - pause;
            if (!answer.IsTransient || left <= TimeSpan.Zero)
                throw new RaftRequestException(settings.Apis[node], answer, isOutcomeUnknown);
            await Task.Delay(pause, time, cancellationToken).ConfigureAwait(false);
        }
    }

    public void Dispose() => _http.Dispose();

    private async Task<Answer> AttemptAsync(HttpRequestMessage request, TimeSpan limit, CancellationToken cancellationToken)
    {
        if (settings.Token is { } token) request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", token);
        using var timeout = new CancellationTokenSource(limit, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            using var response = await _http.SendAsync(request, either.Token).ConfigureAwait(false);
            return await Answer.ReadAsync(response, either.Token).ConfigureAwait(false);
        }
        catch (HttpRequestException e)
        {
            return new Answer(null, e.GetBaseException().Message);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return new Answer(null, "The node did not answer in time.");
        }
    }
}
