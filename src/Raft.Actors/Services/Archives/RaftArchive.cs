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

    /// <summary>Checks the hashes of a history's bases and log, as <c>raft backups --verify</c> does.</summary>
    /// <param name="backups">The address, and the key if there is one.</param>
    /// <param name="history">The number of a history; null for the one that a restore would take.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    /// <returns>The time of its newest point.</returns>
    /// <exception cref="InvalidDataException">A restore would fail or need a choice, or an object is damaged.</exception>
    /// <exception cref="Configuration.RaftConfigurationException">An option is wrong.</exception>
    /// <exception cref="IOException">The store has failed.</exception>
    public static async Task<DateTimeOffset> VerifyAsync(
        RaftBackupOptions backups, int? history = null, CancellationToken cancellationToken = default)
    {
        var contents = await ArchiveContents.ReadAsync(BucketOf(backups), cancellationToken).ConfigureAwait(false);
        var newest = await contents.FindAsync(at: null, history, cancellationToken).ConfigureAwait(false);
        await ArchiveVerification.RunAsync(contents[newest.History], newest, cancellationToken).ConfigureAwait(false);
        return newest.Date;
    }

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
        return new Bucket(backups.OpenStore(), backups.Key, Groups.Pause.ForAsync, backups.OldKey);
    }
}
