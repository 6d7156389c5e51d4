using Raft.Actors.Backups;
using Raft.Actors.Catalog;
using Raft.Actors.Groups;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;

namespace Raft.Actors.Hosting;

/// <summary>
/// Takes the backup of all groups of a service (docs/design/snapshots.md). The snapshot of the catalogue comes first and says
/// which groups were created; the others follow under an <see cref="EffectsHold"/>.
/// </summary>
/// <param name="groups">The groups.</param>
/// <param name="node">The node whose snapshots to take; null for this process's.</param>
/// <param name="isStale">Whether to take the node's states as they are, although no leader confirms them.</param>
internal sealed class ServiceBackupTaking(RaftGroups groups, NodeId? node, bool isStale)
{
    private const int MaxAttempts = 3;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan StatusTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(250);

    /// <summary>A third of the time for which a node keeps a snapshot that nobody reads.</summary>
    private static readonly TimeSpan KeepInterval = TimeSpan.FromSeconds(10);

    /// <exception cref="RaftGroupException">A group can't be backed up; the message says why.</exception>
    public async Task<RaftServiceBackup> OpenAsync(CancellationToken cancellationToken)
    {
        for (var attempt = 1; attempt <= MaxAttempts; attempt++)
        {
            if (await TryAsync(cancellationToken).ConfigureAwait(false) is { } backup) return backup;
            await Pause.ForAsync(RetryPause, cancellationToken).ConfigureAwait(false);
        }

        throw new SnapshotRefusedException(
            $"Leaders or groups changed during each of {MaxAttempts} attempts, so the snapshots do not fit together. Try again.");
    }

    private async Task<RaftServiceBackup?> TryAsync(CancellationToken cancellationToken)
    {
        var system = groups.Catalog;
        var catalog = system is null ? null : await TakeAsync(system, cancellationToken).ConfigureAwait(false);
        var entries = catalog is null ? [] : await ReadAsync(catalog, cancellationToken).ConfigureAwait(false);
        if (await ChooseAsync(entries, cancellationToken).ConfigureAwait(false) is not { } chosen) return null;
        var backups = isStale || chosen.Count < 2
            ? await TakeAllAsync(chosen, cancellationToken).ConfigureAwait(false)
            : await TakeHeldAsync(chosen, cancellationToken).ConfigureAwait(false);
        if (backups is null) return null;
        var all = chosen.Zip(backups).ToList();
        if (catalog is not null) all.Insert(0, (system!, catalog));
        return new RaftServiceBackup(
            [.. all.Select(one => (new GroupJournal(one.First.Settings.Group, one.First.Settings.JournalCluster), one.Second))],
            done => Pause.ForAsync(KeepInterval, done));
    }

    /// <returns>The groups besides the system group; null if this process has yet to start one, or has dropped it.</returns>
    public async Task<List<RaftGroup>?> ChooseAsync(IReadOnlyList<CatalogEntry> entries, CancellationToken cancellationToken)
    {
        var served = groups.All.ToDictionary(group => group.Id);
        var chosen = groups.Names.Select(groups.GetGroup).Where(group => group != groups.Catalog).ToList();
        CatalogEntry[] existing = [.. entries.Where(entry => !entry.IsDropped)];
        var haveState = await Task.WhenAll(existing.Select(entry => HasStateAsync(entry, cancellationToken)))
            .ConfigureAwait(false);
        foreach (var entry in existing.Where((_, i) => haveState[i]))
        {
            var local = served.GetValueOrDefault(entry.Id);
            if (local is null) return null;
            chosen.Add(local.Require());
        }

        return chosen;
    }

    /// <summary>
    /// A group that has never had a leader has no state, and must not prevent the backup of the others. A new one acknowledges
    /// writes before the catalogue knows of its leader, and without this process, so all its nodes are asked.
    /// </summary>
    private async Task<bool> HasStateAsync(CatalogEntry entry, CancellationToken cancellationToken) => entry.IsFormed
        || (await groups.NodesOf(entry).AskAllAsync(StatusTimeout, cancellationToken).ConfigureAwait(false))
            .Any(view => view.Status?.LastLogIndex.Value > 0);

    private async Task<RaftBackup[]?> TakeHeldAsync(List<RaftGroup> chosen, CancellationToken cancellationToken)
    {
        var hold = new EffectsHold(chosen, Timeout);
        await using (hold.ConfigureAwait(false))
        {
            await hold.BeginAsync(cancellationToken).ConfigureAwait(false);
            var backups = await TakeAllAsync(chosen, cancellationToken).ConfigureAwait(false);
            return await hold.HasLastedAsync(cancellationToken).ConfigureAwait(false) ? backups : null;
        }
    }

    /// <summary>A node may replace its snapshot while the slowest group takes its own, so they are opened again.</summary>
    private async Task<RaftBackup[]> TakeAllAsync(List<RaftGroup> chosen, CancellationToken cancellationToken)
    {
        await Task.WhenAll(chosen.Select(group => TakeAsync(group, cancellationToken))).ConfigureAwait(false);
        return await Task.WhenAll(chosen.Select(group => group.OpenBackupAsync(Timeout, node, cancellationToken)))
            .ConfigureAwait(false);
    }

    private async Task<RaftBackup> TakeAsync(RaftGroup group, CancellationToken cancellationToken)
    {
        try
        {
            if (!isStale) return await group.OpenCurrentBackupAsync(Timeout, node, cancellationToken).ConfigureAwait(false);
            await group.WaitForSnapshotAsync(Timeout, node, cancellationToken).ConfigureAwait(false);
            return await group.OpenBackupAsync(Timeout, node, cancellationToken).ConfigureAwait(false);
        }
        catch (RaftGroupException e) when (e is not NoSuchNodeException)
        {
            throw new SnapshotRefusedException($"Group {group.Settings.Group}: {e.Message}");
        }
    }

    private static async Task<IReadOnlyList<CatalogEntry>> ReadAsync(RaftBackup backup, CancellationToken cancellationToken)
    {
        using var bytes = new MemoryStream();
        await backup.CopyToAsync(bytes, cancellationToken).ConfigureAwait(false);
        bytes.Position = 0;
        await BackupFormat.ReadHeaderAsync(bytes, cancellationToken).ConfigureAwait(false);
        var catalog = new GroupCatalog();
        new SnapshotReading((_, _) => { }, catalog).Read(bytes.ToArray().AsMemory((int)bytes.Position), isLast: true);
        return catalog.Entries;
    }
}
