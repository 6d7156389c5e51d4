using System.Runtime;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.AspNetCore.Api;
using Raft.Host.Client;
using Raft.Host.Commands.Shared;
using Raft.Host.Commands.Using;
using Raft.Programs.Configuration;

namespace Raft.Host.Commands.Testing;

/// <summary>
/// A running cluster. Each client has a connection of its own and keeps to one URL. All keys are below a prefix that no other
/// run uses.
/// </summary>
internal sealed class HttpBenchTarget : IBenchTarget, IDisposable
{
    private const int DeletesAtOnce = 16;

    /// <summary>Shorter than what a process that Ctrl-C ends may take.</summary>
    private static readonly TimeSpan RemovalTimeout = TimeSpan.FromSeconds(8);

    private readonly IReadOnlyList<Uri> _urls;
    private readonly NodeApi[] _clients;
    private volatile bool _mayHaveKeys;

    /// <param name="urls">The URLs of nodes or gateways. The clients use them in turn.</param>
    /// <param name="clients">The number of clients.</param>
    /// <param name="variables">The prefix of the API, the certificates and the token; null for those of the environment.</param>
    public HttpBenchTarget(IReadOnlyList<Uri> urls, int clients, Variables? variables = null)
    {
        _urls = urls;
        _clients =
        [
            .. Enumerable.Range(0, Math.Max(clients, urls.Count))
                .Select(i => new NodeApi([urls[i % urls.Count]], NodeOption.Urls, variables)),
        ];
    }

    /// <summary>The prefix of all keys.</summary>
    public string KeyPrefix { get; } = $"raft-bench-{Guid.NewGuid():N}/";

    /// <summary>Checks that a node of the same cluster responds at every URL.</summary>
    /// <exception cref="CommandFailedException">No node responds at a URL, or one of another cluster.</exception>
    public async Task CheckAsync(CancellationToken cancellationToken)
    {
        string? clusterId = null;
        for (var i = 0; i < _urls.Count; i++)
        {
            var (status, _) = await _clients[i].GetAsync<StatusAnswer>("/api/status", cancellationToken).ConfigureAwait(false);
            clusterId ??= status.ClusterId;
            if (status.ClusterId != clusterId)
                throw new CommandFailedException(
                    $"{_urls[0]} belongs to cluster {clusterId} and {_urls[i]} to cluster {status.ClusterId}. "
                    + "Name nodes of one cluster.");
        }
    }

    /// <inheritdoc/>
    public async Task PutAsync(int client, string key, byte[] value)
    {
        using var request = new HttpRequestMessage(HttpMethod.Put, PathOf(key)) { Content = new ByteArrayContent(value) };
        try
        {
            using var answer = await _clients[client].SendAsync(request, CancellationToken.None).ConfigureAwait(false);
            _mayHaveKeys = true;
        }
        catch (CommandFailedException e) when (e.ExitCode == ExitCode.OutcomeUnknown)
        {
            _mayHaveKeys = true;
            throw;
        }
    }

    /// <inheritdoc/>
    public async Task<long?> GetAsync(int client, string key)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, PathOf(key));
        using var answer = await _clients[client].SendAsync(request, CancellationToken.None).ConfigureAwait(false);
        return answer.Content.Headers.ContentLength;
    }

    /// <inheritdoc/>
    public async Task<TimeSpan> CompiledAsync(CancellationToken cancellationToken)
    {
        var compiled = JitInfo.GetCompilationTime();
        foreach (var node in _clients.Take(_urls.Count))
        {
            try
            {
                var metrics = await node.SendAsync(HttpMethod.Get, "/metrics", cancellationToken).ConfigureAwait(false);
                compiled += Warmup.CompiledIn(metrics) ?? TimeSpan.Zero;
            }
            catch (CommandFailedException)
            {
                // A service need not serve metrics.
            }
        }

        return compiled;
    }

    /// <summary>Deletes all keys of this run.</summary>
    /// <returns>Null, or a sentence about the keys that are left.</returns>
    public async Task<string?> RemoveKeysAsync()
    {
        if (!_mayHaveKeys) return null;
        using var timeout = new CancellationTokenSource(RemovalTimeout);
        try
        {
            while (await DeletePageAsync(timeout.Token).ConfigureAwait(false))
            {
                // The next page.
            }

            return null;
        }
        catch (Exception e) when (e is CommandFailedException or OperationCanceledException)
        {
            var why = e is CommandFailedException ? e.Message : $"it took more than {RemovalTimeout.TotalSeconds} s.";
            return $"not all keys of this run are removed: {why} List them with raft kv list --prefix {KeyPrefix}";
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach (var client in _clients) client.Dispose();
    }

    private async Task<bool> DeletePageAsync(CancellationToken cancellationToken)
    {
        var firstPage = $"/api/kv?prefix={Uri.EscapeDataString(KeyPrefix)}&limit={ApiLimits.MaxKeyPage}";
        var (page, _) = await _clients[0].GetAsync<KeyPageAnswer>(firstPage, cancellationToken).ConfigureAwait(false);
        await Parallel.ForEachAsync(
            page.Keys.Select((key, i) => (key.Key, Client: i % _clients.Length)),
            new ParallelOptions { MaxDegreeOfParallelism = DeletesAtOnce, CancellationToken = cancellationToken },
            async (item, token) => await _clients[item.Client]
                .SendAsync(HttpMethod.Delete, KeyValueCommands.PathOf(item.Key), token).ConfigureAwait(false))
            .ConfigureAwait(false);
        return page.Cursor is not null;
    }

    private string PathOf(string key) => $"/api/kv/{KeyPrefix}{key}";
}
