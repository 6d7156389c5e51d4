namespace Raft.Client;

/// <summary>A node, and the client that reaches it. Nodes may share a client.</summary>
internal sealed record NodeEndpoint(Uri Url, HttpClient Http);

/// <summary>Sends a request to one node after the other, as long as its <see cref="IAttempts{T}"/> say. Thread-safe.</summary>
internal sealed class Failover(IReadOnlyList<NodeEndpoint> nodes, TimeProvider time) : IDisposable
{
    /// <summary>
    /// A recovered cluster names itself in this header, and a repetition of that recovery refuses requests that have it.
    /// </summary>
    private const string ClusterHeader = "Raft-Cluster";

    private int _current;
    private string? _cluster;

    /// <summary>The node at which the next request starts.</summary>
    public Uri Current => nodes[Volatile.Read(ref _current)].Url;

    /// <returns>The outcome of the last attempt.</returns>
    public async Task<T> SendAsync<T>(IAttempts<T> attempts, CancellationToken cancellationToken)
        where T : class
    {
        for (var node = Volatile.Read(ref _current); ; node = (node + 1) % nodes.Count)
        {
            var (url, next) = (nodes[node].Url, (node + 1) % nodes.Count);

            // The caller may cancel before a silent node's time is over. Its next request need not wait at the same node.
            T? outcome = null;
            try
            {
                outcome = await AttemptAsync(nodes[node], attempts, cancellationToken).ConfigureAwait(false);
            }
            finally
            {
                if (attempts.LeavesNode(outcome)) Interlocked.CompareExchange(ref _current, next, node);
            }

            if (attempts.PauseAfter(outcome, url, nodes[next].Url) is not { } pause) return outcome;
            await Task.Delay(pause, time, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Makes one attempt at one of the nodes, for a stream, which moves on by itself.</summary>
    public Task<T> SendOnceAsync<T>(Uri node, IAttempts<T> attempts, CancellationToken cancellationToken)
        where T : class => AttemptAsync(nodes.First(known => known.Url == node), attempts, cancellationToken);

    public void Dispose()
    {
        foreach (var node in nodes) node.Http.Dispose();
    }

    private async Task<T> AttemptAsync<T>(NodeEndpoint node, IAttempts<T> attempts, CancellationToken cancellationToken)
        where T : class
    {
        using var timeout = new CancellationTokenSource(attempts.Limit, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            var request = attempts.NewRequest(node.Url);
            var cluster = Volatile.Read(ref _cluster);
            if (cluster is not null) request.Headers.TryAddWithoutValidation(ClusterHeader, cluster);
            var response = await node.Http.SendAsync(request, attempts.Completion, either.Token).ConfigureAwait(false);
            if (response.Headers.TryGetValues(ClusterHeader, out var named))
                Interlocked.CompareExchange(ref _cluster, named.First(), cluster);
            return await attempts.ReadAsync(response, either.Token).ConfigureAwait(false);
        }
        catch (HttpRequestException e)
        {
            return attempts.Broken(e);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // Only the connect timeout of the handler cancels before the limit.
            return attempts.Late(mayBeSent: timeout.IsCancellationRequested);
        }
    }
}
