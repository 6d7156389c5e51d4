using Akka.Actor;
using Raft.Actors.Configuration;
using Raft.Actors.Events;
using Raft.Actors.Protocol;

namespace Raft.Actors.Backups;

/// <summary>
/// The stored groups that a backup lacks: only its state machine can take a group's snapshot. A restore marks their journals, so
/// that they don't pass for new groups.
/// </summary>
internal static class LeftOutGroups
{
    /// <summary>Returns what a backup and a restore say; null if nothing was left out.</summary>
    public static string? WarningOf(IReadOnlyList<GroupId> groups) => groups.Count == 0 ? null
        : $"The backup lacks {string.Join(", ", groups)}, which the program did not name when it was taken. After a restore, a "
            + "program that names such a group does not start until the group is dropped (docs/operate/groups.md).";

    /// <param name="system">An ActorSystem whose journal is the node's.</param>
    /// <param name="settingsOf">Returns the settings of the node in a group.</param>
    /// <param name="first">The first group of the backup.</param>
    /// <param name="stop">Stops writing.</param>
    /// <exception cref="IOException">The journal has failed.</exception>
    public static async Task MarkAsync(
        ActorSystem system, Func<GroupJournal, RaftSettings> settingsOf, VerifiedGroup first, CancellationToken stop)
    {
        foreach (var group in first.LeftOut)
        {
            // A database may still have the only copy of the group.
            var settings = settingsOf(first.Journal with { Group = group });
            if (await JournalUses.ReadAsync(system, settings.PersistenceId).ConfigureAwait(false) == JournalUse.Used) continue;
            var import = new JournalImport(system, settings, first.Header);
            await using (import.ConfigureAwait(false))
            {
                var mark = new JournalBegun(group, new Incarnation(settings.NodeId, 1), IsSuccessor: true) { IsLeftOut = true };
                await import.ClearAsync(onlyChecks: false, stop).ConfigureAwait(false);
                await import.AppendAsync([mark], stop).ConfigureAwait(false);
            }
        }
    }
}
