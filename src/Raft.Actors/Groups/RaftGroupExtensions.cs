using Raft.Actors.Backups;
using Raft.Actors.Protocol;

namespace Raft.Actors.Groups;

/// <summary>Operations of several steps on an <see cref="IRaftGroup"/>.</summary>
public static class RaftGroupExtensions
{
    /// <summary>
    /// Opens a backup with every command that was acknowledged before the call. A majority confirms the leader's commit index
    /// (dissertation §6.4); the node catches up to it and takes a snapshot, which may take up to 30 minutes.
    /// </summary>
    /// <param name="group">The group.</param>
    /// <param name="timeout">The time to wait for a leader, for the node to catch up, and for each answer.</param>
    /// <param name="node">The node, as for <see cref="IRaftGroup.OpenBackupAsync"/>.</param>
    /// <param name="cancellationToken">Stops waiting, not the snapshot.</param>
    /// <exception cref="SnapshotRefusedException">No leader confirms the node's state, or the node took no snapshot.</exception>
    /// <exception cref="NoSuchNodeException">This process has no address for the node.</exception>
    /// <exception cref="NoAnswerException">The node did not answer in time, or there is no leader.</exception>
    /// <exception cref="NodeDownException">The node is unavailable.</exception>
    /// <exception cref="NotSupportedException">The group is an application's own class.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public static Task<RaftBackup> OpenCurrentBackupAsync(
        this IRaftGroup group, TimeSpan timeout, NodeId? node = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(group);
        return new CurrentBackup(group, timeout, timeout).OpenAsync(node, cancellationToken);
    }
}
