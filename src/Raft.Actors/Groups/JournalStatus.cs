using Raft.Actors.Configuration;
using Raft.Actors.Nodes;
using Raft.Actors.Protocol;

namespace Raft.Actors.Groups;

/// <summary>Waits until a node has read its journal, for work on the data of a stopped node.</summary>
internal sealed class JournalStatus
{
    /// <summary>How often a restarting node is asked again; a journal that keeps failing ends the work.</summary>
    private const int MaxRestartAsks = 10;

    private static readonly TimeSpan AskInterval = TimeSpan.FromMilliseconds(500);

    private long _steps;

    /// <summary>Returns the settings with which the node must start, so that its progress is known.</summary>
    public RaftSettings Observe(RaftSettings settings) =>
        settings.Attach(settings.Attached with { OnStartProgress = () => Interlocked.Increment(ref _steps) });

    /// <summary>Returns the status of a node that has just been started.</summary>
    /// <exception cref="NodeDownException">The journal belongs to no cluster or is damaged, or the node is stuck.</exception>
    public async Task<NodeStatus> ReadAsync(RaftGroup group, CancellationToken cancellationToken)
    {
        var restarts = 0;
        for (var waited = TimeSpan.Zero; ; waited += AskInterval)
        {
            try
            {
                return await group.GetStatusAsync(AskInterval, cancellationToken: cancellationToken).ConfigureAwait(false);
            }
            catch (NoAnswerException)
            {
                // A node that halts while it reads its journal never answers. Its supervisor answers the next request.
                if (Interlocked.Exchange(ref _steps, 0) > 0) waited = TimeSpan.Zero;
                if (waited >= group.Settings.StallTimeout())
                    throw new NodeDownException(new NodeDown(
                        group.Settings.NodeId,
                        $"it has made no progress for {waited.TotalSeconds:0} s (four times raft.journal-timeout)",
                        IsHalted: false));
            }
            catch (NodeDownException e) when (e.Down.Reason == RaftNodeSupervisor.Restarting && ++restarts <= MaxRestartAsks)
            {
                // On a busy machine the journal can lose its session in PostgreSQL, and the node reads it again.
                await Pause.ForAsync(AskInterval, cancellationToken).ConfigureAwait(false);
            }
        }
    }
}
