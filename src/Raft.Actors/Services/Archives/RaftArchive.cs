using Raft.Actors.Archives.Layout;
using Raft.Actors.Archives.Reading;

namespace Raft.Actors.Archives;

/// <summary>Reads the automatic backups at an address. <c>RaftOfflineNode.RestoreArchiveAsync</c> restores them.</summary>
public static class RaftArchive
{
    /// <summary>Lists what can be restored, as <c>raft backups</c> does.</summary>
    /// <param name="backups">The address, and the key if there is one.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    /// <returns>The histories, the oldest first.</returns>
    /// <exception cref="Configuration.RaftConfigurationException">An option is wrong.</exception>
    /// <exception cref="IOException">The store has failed.</exception>
    public static async Task<IReadOnlyList<BackupHistory>> ListAsync(
        RaftBackupOptions backups, CancellationToken cancellationToken = default) =>
        (await ArchiveContents.ReadAsync(BucketOf(backups), cancellationToken).ConfigureAwait(false)).Histories;

    /// <inheritdoc cref="ArchiveContents.FindAsync" path="/exception"/>
    internal static async Task<RestorePlan> FindAsync(
        RaftBackupOptions backups, DateTimeOffset? at, int? history, CancellationToken stop, int? span = null)
    {
        var contents = await ArchiveContents.ReadAsync(BucketOf(backups), stop).ConfigureAwait(false);
        return await contents.FindAsync(at, history, stop, span).ConfigureAwait(false);
    }

    internal static Bucket BucketOf(RaftBackupOptions backups)
    {
        ArgumentNullException.ThrowIfNull(backups);
        return new Bucket(backups.OpenStore(), backups.Key, Groups.Pause.ForAsync);
    }
}
