using System.Runtime.CompilerServices;
using Raft.Client;

namespace Raft.Host.Client;

/// <summary>Gives an <see cref="EventFollower"/> the credentials, messages and exit codes of the commands.</summary>
internal static class NodeEvents
{
    /// <summary>Returns all events and failures, without end.</summary>
    /// <param name="follower">The nodes.</param>
    /// <param name="pathAfter">Returns the path for the id of the last event, which is null at first.</param>
    /// <param name="cancellationToken">Ends the stream.</param>
    public static async IAsyncEnumerable<StreamItem> FollowAsync(
        EventFollower follower, Func<string?, string> pathAfter,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        NodeApi? api = null;
        Task<HttpResponseMessage> OpenAsync(Uri node, string? lastId, CancellationToken cancellation)
        {
            // A watch can outlive a CA or a root token, so each connection reads them again.
            api?.Dispose();
            api = new NodeApi([node]);
            return api.OpenAsync(pathAfter(lastId), cancellation);
        }

        try
        {
            await foreach (var item in follower.FollowAsync<CommandFailedException>(OpenAsync, cancellationToken))
                yield return item;
        }
        finally
        {
            api?.Dispose();
        }
    }

    /// <summary>Returns the failure of a node as that of a command.</summary>
    public static CommandFailedException Explain(Exception failure) =>
        failure as CommandFailedException ?? new(failure.Message, ExitCode.NotReachable);
}
