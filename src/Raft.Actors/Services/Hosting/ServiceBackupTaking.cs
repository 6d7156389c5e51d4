using System.Collections.Concurrent;
using Raft.Actors.Backups;
using Raft.Actors.Catalog;
using Raft.Actors.Groups;
using Raft.Actors.Monitoring;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;

namespace Raft.Actors.Hosting;

/// <summary>
/// Takes the backup of all groups of a service (docs/design/snapshots.md). A snapshot of the catalogue comes first and says
/// which groups were created; the others follow under an <see cref="EffectsHold"/>, and then the catalogue must say the same.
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
    private static readonly TimeSpan MaxRetryPause = TimeSpan.FromMinutes(1);

    /// <summary>A third of the time for which a node keeps a snapshot that nobody reads.</summary>
    private static readonly TimeSpan KeepInterval = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<GroupId, NodeId?> _sources = new();

    /// <summary>The unused groups in the newest snapshot of the catalogue, which this process may not have seen yet.</summary>
    private GroupId[] _unused = [];

    /// <summary>Which calls stood in the way of the newest attempt, and for how long they will.</summary>
    private (string? Obstacle, TimeSpan Wait) _calls;

    /// <summary>How long handlers that have begun to call may take in the first attempt; twice as long in each next.</summary>
    public TimeSpan DrainTime { get; init; } = TimeSpan.FromSeconds(2);

    /// <exception cref="RaftGroupException">A group can't be backed up; the message says why.</exception>
    public async Task<RaftServiceBackup> OpenAsync(CancellationToken cancellationToken)
    {
        await groups.Runtime.CompleteAsync(cancellationToken).ConfigureAwait(false);
        for (var attempt = 0; attempt < MaxAttempts; attempt++)
        {
            var pause = RetryPause + _calls.Wait;
            if (pause > MaxRetryPause) break;
            if (attempt > 0) await Pause.ForAsync(pause, cancellationToken).ConfigureAwait(false);
            _calls = default;
            if (await TryAsync(DrainTime * (1 << attempt), cancellationToken).ConfigureAwait(false) is { } backup) return backup;
        }

        var why = _calls.Obstacle
            ?? $"Leaders or groups changed during each of {MaxAttempts} attempts, so the snapshots do not fit together.";
        var when = _calls.Wait > TimeSpan.Zero ? $" in {(long)Math.Ceiling(_calls.Wait.TotalSeconds)} s" : "";
        throw new SnapshotRefusedException($"{why} Try again{when}.");
    }

    private async Task<RaftServiceBackup?> TryAsync(TimeSpan drainTime, CancellationToken cancellationToken)
    {
        var (catalog, chosen) = await TakeCatalogAsync(cancellationToken).ConfigureAwait(false);
        if (chosen is null) return null;
        var needsHold = chosen.Count > (groups.Runtime.Hosts.Keys.Any(set => set.AwaitsCommands) ? 0 : 1);
        var backups = isStale || !needsHold
            ? await TakeAllAsync(chosen, cancellationToken).ConfigureAwait(false)
            : await TakeHeldAsync(chosen, drainTime, cancellationToken).ConfigureAwait(false);
        if (backups is null) return null;
        if (!isStale)
        {
            // Nothing has held a group that began meanwhile, and the snapshots may have what it sent or lack what it got.
            (catalog, var now) = await TakeCatalogAsync(cancellationToken).ConfigureAwait(false);
            if (now is null || !now.Select(group => group.Id).SequenceEqual(chosen.Select(group => group.Id))) return null;
        }

        var all = chosen.Zip(backups).ToList();
        if (catalog is not null) all.Insert(0, (ServedGroup.Of(groups.Catalog!), catalog));
        return new RaftServiceBackup(
            [.. all.Select(one => (new GroupJournal(one.First.Id, one.First.JournalCluster), one.Second))],
            [.. groups.LeftOut.Union(_unused).Except(all.Select(one => one.First.Id))],
            done => Pause.ForAsync(KeepInterval, done));
    }

    private async Task<(RaftBackup? Catalog, List<ServedGroup>? Chosen)> TakeCatalogAsync(CancellationToken cancellationToken)
    {
        var catalog = groups.Catalog is { } system
            ? await TakeAsync(ServedGroup.Of(system), cancellationToken).ConfigureAwait(false)
            : null;
        var entries = catalog is null ? [] : await ReadAsync(catalog, cancellationToken).ConfigureAwait(false);
        var unused = entries.Where(entry => !entry.IsDropped).ToLookup(groups.Runtime.Unused.Contains);
        _unused = [.. unused[true].Select(entry => entry.Id)];
        return (catalog, await ChooseAsync([.. unused[false]], cancellationToken).ConfigureAwait(false));
    }

    /// <returns>The groups besides the system group; null if this process has yet to start one, or has dropped it.</returns>
    public async Task<List<ServedGroup>?> ChooseAsync(IReadOnlyList<CatalogEntry> entries, CancellationToken cancellationToken)
    {
        var served = groups.All.ToDictionary(group => group.Id);
        var chosen = groups.Names.Select(groups.Serve).Where(group => group.Id != groups.Catalog?.Settings.Group).ToList();
        CatalogEntry[] existing = [.. entries.Where(entry => !entry.IsDropped && !groups.Names.Contains(entry.Name))];
        var haveState = await Task.WhenAll(existing.Select(entry => HasStateAsync(entry, cancellationToken)))
            .ConfigureAwait(false);
        foreach (var entry in existing.Where((_, i) => haveState[i]))
        {
            var local = served.GetValueOrDefault(entry.Id);
            if (local is null) return null;
            _ = local.Require();
            chosen.Add(local);
        }

        return chosen;
    }

    /// <summary>
    /// A group that has never had a leader has no state, and must not prevent the backup of the others. A new one acknowledges
    /// writes before the catalogue knows of its leader, and without this process, so all its nodes are asked.
    /// </summary>
    private async Task<bool> HasStateAsync(CatalogEntry entry, CancellationToken cancellationToken) => entry.IsFormed
        || (await groups.Cataloged!.Routes.NodesOf(entry).AskAllAsync(StatusTimeout, cancellationToken).ConfigureAwait(false))
            .Any(view => view.Status?.LastLogIndex.Value > 0);

    private async Task<RaftBackup[]?> TakeHeldAsync(
        List<ServedGroup> chosen, TimeSpan drainTime, CancellationToken cancellationToken)
    {
        var hold = new EffectsHold(chosen, groups.Self, Timeout);
        await using (hold.ConfigureAwait(false))
        {
            var backups = await hold.BeginAsync(drainTime, cancellationToken).ConfigureAwait(false)
                ? await TakeAllAsync(chosen, cancellationToken).ConfigureAwait(false)
                : null;
            if (backups is not null && await hold.HasLastedAsync(cancellationToken).ConfigureAwait(false)) return backups;
            _calls = (hold.Obstacle, hold.Wait);
            return null;
        }
    }

    /// <summary>A node may replace its snapshot while the slowest group takes its own, so they are opened again.</summary>
    private async Task<RaftBackup[]> TakeAllAsync(List<ServedGroup> chosen, CancellationToken cancellationToken)
    {
        await Task.WhenAll(chosen.Select(group => TakeAsync(group, cancellationToken))).ConfigureAwait(false);
        return await Task.WhenAll(
            chosen.Select(group => group.Require().OpenBackupAsync(Timeout, _sources[group.Id], cancellationToken)))
            .ConfigureAwait(false);
    }

    private async Task<RaftBackup> TakeAsync(ServedGroup served, CancellationToken cancellationToken)
    {
        var group = served.Require();
        try
        {
            var source = _sources[served.Id] = node ?? await SourceOfAsync(served, cancellationToken).ConfigureAwait(false);
            if (!isStale) return await group.OpenCurrentBackupAsync(Timeout, source, cancellationToken).ConfigureAwait(false);
            await group.WaitForSnapshotAsync(Timeout, source, cancellationToken).ConfigureAwait(false);
            return await group.OpenBackupAsync(Timeout, source, cancellationToken).ConfigureAwait(false);
        }
        catch (RaftGroupException e) when (e is not NoSuchNodeException)
        {
            throw new SnapshotRefusedException($"Group {served.Id}: {e.Message}");
        }
    }

    /// <summary>Of a placed group, the replica that has most gives its snapshot; of any other, this process's node.</summary>
    private static async Task<NodeId?> SourceOfAsync(ServedGroup served, CancellationToken cancellationToken)
    {
        if (served.Gateway is not { } gateway) return null;
        var seen = await gateway.GetClusterAsync(StatusTimeout, cancellationToken).ConfigureAwait(false);
        return (ClusterView.FindLeader(seen) ?? ClusterView.NewestOf(seen, ClusterView.FindCluster(seen, self: null)))?.NodeId;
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
