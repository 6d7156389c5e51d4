using Raft.Actors.Backups;
using Raft.Actors.Protocol;

namespace Raft.Actors.Groups;

/// <summary>
/// A backup that a leader confirms. A node that is cut off or was removed has an old state and can't know that by itself.
/// </summary>
/// <param name="group">The group.</param>
/// <param name="answerTimeout">The time to wait for a leader, and for the status of a node.</param>
/// <param name="dataTimeout">The time to wait for the node to catch up, and for each part of the backup.</param>
internal sealed class CurrentBackup(IRaftGroup group, TimeSpan answerTimeout, TimeSpan dataTimeout)
{
    private const string WayOut =
        "Ask another node or try again; a stale backup (raft backup --stale, or OpenBackupAsync) takes the state as it is.";

    /// <summary>How often a node is asked whether it has caught up.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    private readonly GroupNodes _nodes = group.Inspection.Nodes;

    /// <inheritdoc cref="RaftGroupExtensions.OpenCurrentBackupAsync"/>
    public async Task<RaftBackup> OpenAsync(NodeId? node, CancellationToken cancellationToken)
    {
        var source = await group.GetStatusAsync(answerTimeout, node, cancellationToken).ConfigureAwait(false);
        if (source.IsRemoved) throw Refused($"{source.NodeId} was removed from the members, so its state is old.");
        if (source.HasDiverged) throw Refused($"The state of {source.NodeId} differs from that of the majority.");
        var needed = await ConfirmedIndexAsync(source, cancellationToken).ConfigureAwait(false);
        await TakeSnapshotAsync(source, needed, cancellationToken).ConfigureAwait(false);
        var backup = await group.OpenBackupAsync(dataTimeout, source.NodeId, cancellationToken).ConfigureAwait(false);
        return backup.Cluster == source.ClusterId && backup.Index >= needed
            ? backup
            : throw Refused($"{source.NodeId} has restarted with other data since it took the snapshot.");
    }

    private async Task<LogIndex> ConfirmedIndexAsync(NodeStatus source, CancellationToken cancellationToken)
    {
        try
        {
            return await LeaderSearch.RepeatAsync(ConfirmAsync, answerTimeout, cancellationToken).ConfigureAwait(false);
        }
        catch (RaftGroupException e) when (e is NoAnswerException or NodeDownException)
        {
            throw Refused($"No leader confirms that the state of {source.NodeId} is current. {e.Message}");
        }

        async Task<LogIndex> ConfirmAsync(TimeSpan wait)
        {
            var leader = await group.GetMembersAsync(wait, cancellationToken).ConfigureAwait(false);
            if (leader.ClusterId != source.ClusterId)
                throw Refused($"{source.NodeId} is of cluster {source.ClusterId}, and the leader of {leader.ClusterId}.");
            return await _nodes.ReadIndexAsync(leader, answerTimeout, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task TakeSnapshotAsync(NodeStatus source, LogIndex needed, CancellationToken cancellationToken)
    {
        for (var look = 0; dataTimeout == Timeout.InfiniteTimeSpan || look * Interval <= dataTimeout; look++)
        {
            if (look > 0) await Pause.ForAsync(Interval, cancellationToken).ConfigureAwait(false);
            source = await group.GetStatusAsync(answerTimeout, source.NodeId, cancellationToken).ConfigureAwait(false);
            if (source.CommitIndex < needed) continue;

            // A node of an earlier release may answer with a snapshot that was under way already, and is too old.
            var taken = await group.WaitForSnapshotAsync(answerTimeout, source.NodeId, cancellationToken).ConfigureAwait(false);
            if (taken.Index >= needed) return;
        }

        throw Refused($"{source.NodeId} has the state up to index {source.CommitIndex}, and the leader up to {needed}.");
    }

    private static SnapshotRefusedException Refused(string why) => new($"{why} {WayOut}");
}
