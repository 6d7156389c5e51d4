using Raft.Actors.Clients;

namespace Raft.ReplicatedActors.Clients;

/// <summary>Asks groups for a status, which matters most when some of them are down.</summary>
internal static class GroupPoll
{
    /// <summary>Enough for a client to pass over two silent replicas.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(4);

    /// <returns>The answer of each group; null for one that gave none in time.</returns>
    public static async Task<T?[]> AskAsync<T>(
        IEnumerable<int> groups, Func<int, CancellationToken, Task<T>> ask, CancellationToken cancellationToken)
        where T : class
    {
        using var late = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        late.CancelAfter(Timeout);
        return await Task.WhenAll(groups.Select(TryAsync)).ConfigureAwait(false);

        async Task<T?> TryAsync(int group)
        {
            try
            {
                return await ask(group, late.Token).ConfigureAwait(false);
            }
            catch (Exception e) when (e is RaftClientException or OperationCanceledException)
            {
                cancellationToken.ThrowIfCancellationRequested();
                return null;
            }
        }
    }
}
