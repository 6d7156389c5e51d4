using Raft.Actors.Protocol;

namespace Raft.Actors.Backups;

/// <summary>
/// One backup of all groups of a service, with the catalogue of those that were created at run time. Its groups fit together: a
/// message from one to another is neither lost nor applied twice after a restore. <c>RaftOfflineNode</c> restores it.
/// </summary>
public sealed class RaftServiceBackup
{
    private readonly IReadOnlyList<(GroupJournal Journal, RaftBackup Backup)> _groups;
    private readonly ReadOnlyMemory<byte> _header;
    private readonly Func<CancellationToken, Task> _pause;

    /// <param name="groups">The backups of the groups.</param>
    /// <param name="leftOut">The stored groups that are not among them.</param>
    /// <param name="pause">Waits for a part of the time for which a node keeps a snapshot that nobody reads.</param>
    internal RaftServiceBackup(
        IReadOnlyList<(GroupJournal Journal, RaftBackup Backup)> groups, IReadOnlyList<GroupId> leftOut,
        Func<CancellationToken, Task> pause)
    {
        (_groups, LeftOut, _pause) = (groups, leftOut, pause);
        _header = BackupFormat.Begin(groups.Select(group => group.Journal), leftOut);
    }

    /// <summary>
    /// The stored groups that the backup lacks, because the program does not name them. After a restore, a program that names one
    /// does not start until the group is dropped.
    /// </summary>
    public IReadOnlyList<GroupId> LeftOut { get; }

    /// <summary>The groups in the backup.</summary>
    public IReadOnlyList<GroupId> Groups => [.. _groups.Select(group => group.Journal.Group)];

    /// <summary>Size of the backup in bytes.</summary>
    public long Length => _header.Length + _groups.Sum(group => group.Backup.Length);

    /// <summary>The backup of the first group.</summary>
    internal RaftBackup First => _groups[0].Backup;

    /// <summary>Writes the backup. Call it at once; it fails with the same exceptions as opening the backup.</summary>
    /// <param name="destination">Receives <see cref="Length"/> bytes.</param>
    /// <param name="cancellationToken">Stops writing.</param>
    public async Task CopyToAsync(Stream destination, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(destination);
        using var done = new CancellationTokenSource();
        var next = 0;
        var keeping = KeepAsync(() => Volatile.Read(ref next), done.Token);
        try
        {
            await destination.WriteAsync(_header, cancellationToken).ConfigureAwait(false);
            foreach (var (_, backup) in _groups)
            {
                Interlocked.Increment(ref next);
                await backup.CopyToAsync(destination, cancellationToken).ConfigureAwait(false);
            }
        }
        finally
        {
            await done.CancelAsync().ConfigureAwait(false);
            await keeping.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Reads a whole backup and compares it with the hashes that it contains.</summary>
    /// <param name="backup">The backup, from its first byte on.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    /// <returns>The groups in the backup.</returns>
    /// <exception cref="InvalidDataException">The stream is not such a backup, or it is damaged or incomplete.</exception>
    public static async Task<IReadOnlyList<GroupId>> VerifyAsync(Stream backup, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(backup);
        var groups = await ReadAsync(backup, only: null, keys: null, cancellationToken).ConfigureAwait(false);
        return [.. groups.Select(group => group.Journal.Group)];
    }

    /// <summary>Reads and verifies a whole backup.</summary>
    /// <param name="backup">The backup, from its first byte on.</param>
    /// <param name="only">The group, if the backup is that of one group; otherwise null.</param>
    /// <param name="keys">Verify the signatures; null to ignore them.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    /// <exception cref="InvalidDataException">The stream is not such a backup, or not what the nodes have signed.</exception>
    internal static async Task<IReadOnlyList<VerifiedGroup>> ReadAsync(
        Stream backup, GroupJournal? only, INodeKeys? keys, CancellationToken cancellationToken)
    {
        var verified = new List<VerifiedGroup>();
        var (groups, leftOut) = only is null
            ? await BackupFormat.ReadGroupsAsync(backup, cancellationToken).ConfigureAwait(false)
            : ([only], []);
        foreach (var journal in groups)
        {
            try
            {
                var (header, position) = await RaftBackup.ReadAsync(backup, keys, cancellationToken).ConfigureAwait(false);
                if (header.Signature?.Head.Group is { } signed && signed != journal.Group)
                    throw new InvalidDataException($"The backup was signed for group {signed}.");
                var named = only is null ? journal : journal with { JournalCluster = header.JournalCluster };
                verified.Add(new VerifiedGroup(named, header, position)
                {
                    LeftOut = verified.Count == 0 ? leftOut : [],
                    IsAlone = only is not null,
                });
            }
            catch (InvalidDataException e)
            {
                throw new InvalidDataException($"Group {journal.Group}: {e.Message}", e);
            }
        }

        return verified;
    }

    /// <summary>Keeps the snapshots that wait for their turn. If that fails, so does reading them.</summary>
    private async Task KeepAsync(Func<int> next, CancellationToken done)
    {
        while (true)
        {
            await _pause(done).ConfigureAwait(false);
            await Task.WhenAll(_groups.Skip(next()).Select(group => group.Backup.KeepAsync(done)))
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}

/// <summary>A group in a backup whose bytes are whole.</summary>
/// <param name="Journal">The group.</param>
/// <param name="Header">Describes its snapshot.</param>
/// <param name="Position">Where the bytes of the snapshot begin, in a stream that can seek.</param>
internal sealed record VerifiedGroup(GroupJournal Journal, SnapshotBytes Header, long Position)
{
    /// <summary>The <c>raft.cluster-id</c> that stays valid for the restored group; empty for none.</summary>
    public IReadOnlyList<ClusterId> ConfiguredId { get; init; } = [];

    /// <summary>With the first group of a backup: the stored groups that the backup lacks.</summary>
    public IReadOnlyList<GroupId> LeftOut { get; init; } = [];

    /// <summary>Whether the backup is that of this group, and not of its service.</summary>
    public bool IsAlone { get; init; }

    /// <summary>Returns its id in a new cluster. No client must take a drill for the cluster in its settings.</summary>
    public ClusterId IdIn(ClusterId cluster) => cluster.IsDrill() ? cluster : cluster.Inheriting(ConfiguredId);
}
