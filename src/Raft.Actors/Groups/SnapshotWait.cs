using Raft.Actors.Protocol;

namespace Raft.Actors.Groups;

/// <summary>Waits for a node to take a snapshot, which takes minutes if the state has gigabytes.</summary>
internal static class SnapshotWait
{
    /// <summary>How long a snapshot may take; a state of gigabytes takes minutes. The node completes it in any case.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromMinutes(30);

    /// <summary>Makes a node take a snapshot, and waits for it as long as the node answers other questions.</summary>
    /// <param name="group">The group.</param>
    /// <param name="timeout">The time to wait for the answer to each other question.</param>
    /// <param name="node">The node, as for <see cref="IRaftGroup.TakeSnapshotAsync"/>.</param>
    /// <param name="cancellationToken">Stops waiting, not the snapshot.</param>
    /// <exception cref="RaftGroupException">There is no such node, it does not answer, or it refused.</exception>
    public static async Task<SnapshotTaken> WaitForSnapshotAsync(
        this IRaftGroup group, TimeSpan timeout, NodeId? node = null, CancellationToken cancellationToken = default)
    {
        using var given = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var taken = group.TakeSnapshotAsync(Limit, node, given.Token);
        try
        {
            while (await Task.WhenAny(taken, Pause.ForAsync(timeout, cancellationToken)).ConfigureAwait(false) != taken)
                await group.GetStatusAsync(timeout, node, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            if (!taken.IsCompleted) await given.CancelAsync().ConfigureAwait(false);
        }

        return await taken.ConfigureAwait(false);
    }
}
