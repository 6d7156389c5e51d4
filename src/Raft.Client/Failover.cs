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

    /// <summary>One address may be that of a load balancer, where a new connection reaches another node.</summary>
    private const int FewestHedges = 3;

    private static readonly TimeSpan HedgeDelay = TimeSpan.FromMilliseconds(200);

    /// <summary>Cancelled when a node is found silent. Long waits there would notice that only at their end.</summary>
    private readonly CancellationTokenSource[] _silences = [.. nodes.Select(_ => new CancellationTokenSource())];

    private int _current;
    private string? _cluster;

    /// <summary>The node at which the next request starts.</summary>
    public Uri Current => nodes[Volatile.Read(ref _current)].Url;

    /// <returns>The outcome of the last attempt.</returns>
    public async Task<T> SendAsync<T>(IAttempts<T> attempts, CancellationToken cancellationToken)
        where T : class =>
        (await SendFromAsync(Volatile.Read(ref _current), attempts, cancellationToken).ConfigureAwait(false)).Outcome;

    /// <summary>
    /// Sends a request that may be repeated, and again from one further node after each short delay. Unlike a short timeout, this
    /// still succeeds when all nodes are slow.
    /// </summary>
    /// <returns>The first final outcome.</returns>
    public async Task<T> HedgeAsync<T>(Func<IAttempts<T>> newAttempts, CancellationToken cancellationToken)
        where T : class
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var (first, requests) = (Volatile.Read(ref _current), new List<Task<(T Outcome, int Node)>>());
        while (requests.Count < Math.Max(nodes.Count, FewestHedges) && !requests.Exists(request => request.IsCompleted))
        {
            var delay = Task.Delay(HedgeDelay, time, over.Token);
            requests.Add(SendFromAsync((first + requests.Count) % nodes.Count, newAttempts(), over.Token));
            await Task.WhenAny([delay, .. requests]).ConfigureAwait(false);
        }

        var winner = await Task.WhenAny(requests).ConfigureAwait(false);
        await over.CancelAsync().ConfigureAwait(false);
        await ((Task)Task.WhenAll(requests)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var (outcome, node) = await winner.ConfigureAwait(false);
        if (winner == requests[0]) return outcome;
        Volatile.Write(ref _current, node);
        if (node != first || nodes.Count == 1) EndWaitsAt(first);
        return outcome;
    }

    /// <summary>Makes one attempt at one of the nodes, for a stream, which moves on by itself.</summary>
    public Task<T> SendOnceAsync<T>(Uri node, IAttempts<T> attempts, CancellationToken cancellationToken)
        where T : class => AttemptAsync(nodes.Index().First(known => known.Item.Url == node).Index, attempts, cancellationToken);

    public void Dispose()
    {
        foreach (var node in nodes) node.Http.Dispose();
    }

    private async Task<(T Outcome, int Node)> SendFromAsync<T>(
        int node, IAttempts<T> attempts, CancellationToken cancellationToken)
        where T : class
    {
        while (true)
        {
            var next = (node + 1) % nodes.Count;

            // The caller may cancel before a silent node's time is over. Its next request need not wait at the same node.
            T? outcome = null;
            try
            {
                outcome = await AttemptAsync(node, attempts, cancellationToken).ConfigureAwait(false);
            }
            finally
            {
                if (attempts.LeavesNode(outcome)) Interlocked.CompareExchange(ref _current, next, node);
            }

            // A wait belongs where other requests would notice a silence.
            if (attempts.IsLongWait) next = Volatile.Read(ref _current);
            if (attempts.PauseAfter(outcome, nodes[node].Url, nodes[next].Url) is not { } pause) return (outcome, node);
            await Task.Delay(pause, time, cancellationToken).ConfigureAwait(false);
            node = next;
        }
    }

    private async Task<T> AttemptAsync<T>(int node, IAttempts<T> attempts, CancellationToken cancellationToken)
        where T : class
    {
        using var timeout = new CancellationTokenSource(attempts.Limit, time);
        using var either = attempts.IsLongWait
            ? CancellationTokenSource.CreateLinkedTokenSource(
                timeout.Token, cancellationToken, Volatile.Read(ref _silences[node]).Token)
            : CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            var request = attempts.NewRequest(nodes[node].Url);
            var cluster = Volatile.Read(ref _cluster);
            if (cluster is not null) request.Headers.TryAddWithoutValidation(ClusterHeader, cluster);
            var response = await nodes[node].Http.SendAsync(request, attempts.Completion, either.Token).ConfigureAwait(false);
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
            if (timeout.IsCancellationRequested) EndWaitsAt(node);

            // Only the connect timeout of the handler cancels by itself.
            return attempts.Late(mayBeSent: either.IsCancellationRequested);
        }
    }

    private void EndWaitsAt(int node) => Interlocked.Exchange(ref _silences[node], new CancellationTokenSource()).Cancel();
}
