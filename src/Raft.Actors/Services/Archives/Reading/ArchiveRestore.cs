using Akka.Actor;
using Akka.Event;
using Raft.Actors.Archives.Layout;
using Raft.Actors.Backups;
using Raft.Actors.Configuration;
using Raft.Actors.Events;
using Raft.Actors.Protocol;

namespace Raft.Actors.Archives.Reading;

/// <summary>
/// Streams a point of an archive into a node's journal, without the state machines: the node applies the entries when it starts.
/// It halts on a journal that is not complete, and none is before all have been verified.
/// </summary>
/// <param name="system">An ActorSystem whose journal is the node's.</param>
/// <param name="settingsOf">Returns the settings of the node in a group.</param>
/// <param name="verifier">Keys that check the signatures; null to ignore them.</param>
internal sealed class ArchiveRestore(ActorSystem system, Func<GroupJournal, RaftSettings> settingsOf, INodeKeys? verifier)
{
    /// <summary>The entries that share the writes to the journal.</summary>
    private const int BatchBytes = 2 << 20;

    /// <param name="plan">The point.</param>
    /// <param name="groups">Its groups, with the names that they will have.</param>
    /// <param name="wanted">The new cluster.</param>
    /// <param name="stop">Stops writing.</param>
    /// <exception cref="InvalidDataException">An object is missing, damaged or forged.</exception>
    /// <exception cref="IOException">A node has used a journal, or the journal or the store has failed.</exception>
    public async Task RunAsync(
        RestorePlan plan, IReadOnlyList<VerifiedGroup> groups, ClusterRecovery wanted, CancellationToken stop)
    {
        while (!await TryAsync(plan, groups, wanted, stop).ConfigureAwait(false))
        {
            var found = await plan.ReadGroupsAsync(stop).ConfigureAwait(false);
            groups = [.. groups.Zip(found, (group, now) => group with { Header = now.Header })];
        }

        foreach (var warning in plan.Warnings) system.Log.Warning("{Warning}", warning);
    }

    /// <returns>False if the plan has replaced a damaged base.</returns>
    private async Task<bool> TryAsync(
        RestorePlan plan, IReadOnlyList<VerifiedGroup> groups, ClusterRecovery wanted, CancellationToken stop)
    {
        var all = new List<Target>();
        try
        {
            all.AddRange(groups.Zip(plan.Point.Ends, (group, end) => TargetOf(group, end, wanted)));
            await Task.WhenAll(all.Select(one => one.Import.ClearAsync(onlyChecks: true, stop))).ConfigureAwait(false);
            foreach (var one in all)
            {
                await one.Import.ClearAsync(onlyChecks: false, stop).ConfigureAwait(false);
                await one.Import.BeginBaseAsync(stop).ConfigureAwait(false);
            }

            await LeftOutGroups.MarkAsync(system, settingsOf, groups[0], stop).ConfigureAwait(false);
            var areWhole = true;
            foreach (var one in all) areWhole &= await TryWriteBaseAsync(plan, one, stop).ConfigureAwait(false);
            if (!areWhole) return false;
            await WriteLogAsync(plan, all.ToDictionary(one => one.Id), stop).ConfigureAwait(false);

            // A start looks at the first group to see whether a restore is complete.
            var ends = all.Select(one => (one.Import, one.Log.End(one.End, one.Cluster, plan.Origin)));
            foreach (var (import, events) in ends.Reverse())
                await import.AppendAsync(events, stop).ConfigureAwait(false);
            return true;
        }
        finally
        {
            foreach (var one in all) await one.Import.DisposeAsync().ConfigureAwait(false);
        }
    }

    private static async Task WriteLogAsync(RestorePlan plan, Dictionary<GroupId, Target> targets, CancellationToken stop)
    {
        var (batch, bytes) = (new List<(JournalImport Import, RaftEvent Event)>(), 0L);
        await foreach (var run in plan.ReadLogAsync(stop).ConfigureAwait(false))
        {
            var (import, log) = (targets[run.Group].Import, targets[run.Group].Log);
            batch.Add((import, run.Restore is var (end, start) ? log.Continue(end, start) : log.Append(run.Entries)));
            if ((bytes += run.Entries.Sum(entry => entry.EncodedBytes)) < BatchBytes) continue;
            await WriteAsync().ConfigureAwait(false);
            (batch, bytes) = ([], 0);
        }

        await WriteAsync().ConfigureAwait(false);

        Task WriteAsync() => Task.WhenAll(
            batch.GroupBy(one => one.Import, one => one.Event).Select(events => events.Key.AppendAsync([.. events], stop)));
    }

    private Target TargetOf(VerifiedGroup group, GroupEnd end, ClusterRecovery wanted)
    {
        var (settings, cluster) = (settingsOf(group.Journal), wanted with { Cluster = group.IdIn(wanted.Cluster) });
        var log = new RestoredLog(settings, group.Header.Last, verifier);
        return new Target(settings.Group, new JournalImport(system, settings, group.Header), log, end, cluster);
    }

    private async Task<bool> TryWriteBaseAsync(RestorePlan plan, Target target, CancellationToken stop)
    {
        if (await plan.TryReadBaseAsync(target.Id, WriteAsync, stop).ConfigureAwait(false) is not { } state) return false;
        await target.Import.CompleteBaseAsync(state, target.Cluster, new Term(target.End.Last.Term), stop).ConfigureAwait(false);
        return true;

        async Task<Digest?> WriteAsync(SnapshotBytes header, Stream bytes)
        {
            var written = await target.Import.WriteAsync(bytes, stop).ConfigureAwait(false);
            if (verifier is not null) RaftBackup.RequireSignature(header, written, verifier);
            return written;
        }
    }

    private sealed record Target(GroupId Id, JournalImport Import, RestoredLog Log, GroupEnd End, ClusterRecovery Cluster);
}
