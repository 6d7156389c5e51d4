using System.Diagnostics;
using Raft.Actors.Groups;
using Raft.Actors.Protocol;

namespace Raft.Actors.AspNetCore.Api;

/// <summary>
/// Takes the snapshot for a backup. A node that is cut off or was removed has an old state and can't know that by itself.
/// </summary>
internal static class BackupSnapshot
{
    private const string WayOut = "Ask another node or try again; a stale backup (raft backup --stale) takes the state as it is.";

    /// <summary>How often a node is asked whether it has caught up, and how many times.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);
    private const int MaxLooks = 100;

    /// <summary>Makes a node take a snapshot that has every write that was acknowledged before the call.</summary>
    /// <param name="group">The group.</param>
    /// <param name="node">The node, as for <see cref="IRaftGroup.TakeSnapshotAsync"/>.</param>
    /// <param name="cancellationToken">Stops waiting, not the snapshot.</param>
    /// <exception cref="RaftGroupException">No leader confirms the node's state, or the node took no snapshot.</exception>
    public static async Task<SnapshotTaken> WaitForCurrentSnapshotAsync(
        this IRaftGroup group, NodeId? node, CancellationToken cancellationToken)
    {
        var source = await group.GetStatusAsync(ApiLimits.NodeTimeout, node, cancellationToken).ConfigureAwait(false);
        if (source.IsRemoved) throw Refused($"{source.NodeId} was removed from the members, so its state is old.");
        var needed = await ConfirmedIndexAsync(group, source, cancellationToken).ConfigureAwait(false);
        for (var look = 0; look < MaxLooks; look++)
        {
            // A snapshot that was under way already can be too old.
            if (source.CommitIndex >= needed
                && await group.WaitForSnapshotAsync(source.NodeId, cancellationToken).ConfigureAwait(false) is var taken
                && taken.Index >= needed)
                return taken;
            await Task.Delay(Interval, cancellationToken).ConfigureAwait(false);
            source = await group.GetStatusAsync(ApiLimits.NodeTimeout, source.NodeId, cancellationToken).ConfigureAwait(false);
        }

        throw Refused($"{source.NodeId} has the state up to index {source.CommitIndex}, and the leader up to {needed}.");
    }

    /// <summary>
    /// A leader that a majority has not replaced has every committed entry (dissertation §6.4). A new one does not know yet which
    /// these are, so its whole log counts.
    /// </summary>
    private static async Task<LogIndex> ConfirmedIndexAsync(
        IRaftGroup group, NodeStatus source, CancellationToken cancellationToken)
    {
        var began = Stopwatch.GetTimestamp();
        while (true)
        {
            try
            {
                var leader = await group.GetMembersAsync(ApiLimits.NodeTimeout, cancellationToken).ConfigureAwait(false);
                return leader.ClusterId == source.ClusterId
                    ? leader.LastLogIndex
                    : throw Refused($"{source.NodeId} is of cluster {source.ClusterId}, and the leader of {leader.ClusterId}.");
            }
            catch (NoAnswerException e)
            {
                // An election may be under way.
                if (Stopwatch.GetElapsedTime(began) >= ApiLimits.NodeTimeout)
                    throw Refused($"No leader confirms that the state of {source.NodeId} is current. {e.Message}");
            }

            await Task.Delay(Interval, cancellationToken).ConfigureAwait(false);
        }
    }

    private static SnapshotRefusedException Refused(string why) => new($"{why} {WayOut}");
}
