using Raft.Actors.Nodes;
using Raft.Actors.Protocol;

namespace Raft.Actors.Groups;

/// <summary>Waits until a node has read its journal, for work on the data of a stopped node.</summary>
internal static class JournalStatus
{
    /// <summary>How often a restarting node is asked again; a journal that keeps failing ends the work.</summary>
    private const int MaxRestartAsks = 10;

    /// <summary>A journal of gigabytes takes minutes to read.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromHours(1);
    private static readonly TimeSpan AskInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>Returns the status of a node that has just been started.</summary>
    /// <exception cref="NodeDownException">The journal belongs to no cluster, or is damaged.</exception>
    public static async Task<NodeStatus> ReadAsync(RaftGroup group, CancellationToken cancellationToken)
    {
        var restarts = 0;
        for (var waited = TimeSpan.Zero; ; waited += AskInterval)
        {
            try
            {
                return await group.GetStatusAsync(AskInterval, cancellationToken: cancellationToken).ConfigureAwait(false);
            }
            catch (NoAnswerException) when (waited < Timeout)
            {
                // A node that halts while it reads its journal never answers. Its supervisor answers the next request.
            }
            catch (NodeDownException e) when (e.Down.Reason == RaftNodeSupervisor.Restarting && ++restarts <= MaxRestartAsks)
            {
                // On a busy machine the journal can lose its session in PostgreSQL, and the node reads it again.
                await Pause.ForAsync(AskInterval, cancellationToken).ConfigureAwait(false);
            }
        }
    }
}
