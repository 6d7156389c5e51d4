using Akka.Actor;
using Raft.Actors.Configuration;
using Raft.Actors.Membership;
using Raft.Actors.Protocol;

namespace Raft.Actors.Backups;

/// <summary>
/// Writes the groups of a backup to a node's journal, without their state machines. No group is complete before all have their
/// bytes, so a service can't serve a part of a restore that was cut off; the same restore then continues it.
/// </summary>
/// <param name="system">An ActorSystem whose journal is the node's.</param>
/// <param name="settingsOf">Returns the settings of the node in a group.</param>
/// <param name="history">Where the new logs begin.</param>
internal sealed class ServiceRestore(ActorSystem system, Func<GroupJournal, RaftSettings> settingsOf, NewHistory history)
{
    /// <param name="backup">The backup, which can seek.</param>
    /// <param name="groups">Its groups.</param>
    /// <param name="wanted">The new cluster. An earlier attempt that completed a group has decided its id.</param>
    /// <param name="cancellationToken">Stops writing.</param>
    /// <returns>The id of the new cluster. A group with another configured id gets one that is derived from it.</returns>
    /// <exception cref="IOException">A node has used a journal, it has other members, or it failed.</exception>
    public async Task<ClusterId> RunAsync(
        Stream backup, IReadOnlyList<VerifiedGroup> groups, ClusterRecovery wanted, CancellationToken cancellationToken)
    {
        var all = new List<(VerifiedGroup Group, JournalImport Import)>();
        try
        {
            all.AddRange(groups.Select(group => (group, new JournalImport(system, settingsOf(group.Journal), group.Header))));
            var found = await Task.WhenAll(all.Select(one => one.Import.FindAsync(wanted, cancellationToken)))
                .ConfigureAwait(false);
            var cluster = found.FirstOrDefault(id => id is not null) ?? wanted.Cluster;
            var left = all.Where((_, i) => found[i] is null).ToArray();
            await Task.WhenAll(left.Select(one => one.Import.BeginAsync(cluster, history, cancellationToken)))
                .ConfigureAwait(false);
            await LeftOutGroups.MarkAsync(system, settingsOf, groups[0], cancellationToken).ConfigureAwait(false);
            var states = new List<Digest>();
            foreach (var (group, import) in left)
            {
                backup.Position = group.Position;
                states.Add(await import.WriteAsync(backup, cancellationToken).ConfigureAwait(false));
            }

            ClusterRecovery Of(VerifiedGroup group) => wanted with { Cluster = group.IdIn(cluster) };
            await Task.WhenAll(left.Select((one, i) =>
                one.Import.CompleteAsync(states[i], Of(one.Group), one.Group.IsAlone, cancellationToken))).ConfigureAwait(false);
            return cluster;
        }
        finally
        {
            foreach (var (_, import) in all) await import.DisposeAsync().ConfigureAwait(false);
        }
    }
}
