using Akka.Actor;
using Raft.Actors.Backups;
using Raft.Actors.Configuration;
using Raft.Actors.Inspection;

namespace Raft.Actors.Hosting;

/// <summary>
/// The backup of one group does not say which others its service had. So the first start after its restore is refused if it would
/// begin a group that <c>raft.empty-groups</c> does not list (docs/design/groups.md).
/// </summary>
internal static class PartialRestore
{
    private const string Key = "raft.empty-groups";

    /// <param name="system">The ActorSystem, whose groups have not started.</param>
    /// <param name="stored">The node's journals.</param>
    /// <param name="named">The groups that the program may start.</param>
    /// <exception cref="RaftConfigurationException">One of them would begin empty beside a restored one.</exception>
    public static void Refuse(ActorSystem system, StoredJournals stored, IReadOnlyList<string> named)
    {
#pragma warning disable VSTHRD002, RS0030 // No actor runs on the thread that starts the host.
        RefuseAsync(system, stored, named).GetAwaiter().GetResult();
#pragma warning restore VSTHRD002, RS0030
    }

    private static async Task RefuseAsync(ActorSystem system, StoredJournals stored, IReadOnlyList<string> named)
    {
        // A catalogue may have a thousand groups, so theirs are read only if it is missing.
        var all = stored.List();
        var hasCatalog = all.Any(one => one.Group == RaftGroups.SystemGroup);
        NamedJournal[] asked = [.. all.Where(one => !hasCatalog || named.Contains(one.Group))];
        var restored = await FindAsync(asked, name => JournalUses.IsRestoredAloneAsync(system, name)).ConfigureAwait(false);
        if (restored is []) return;
        var blank = await FindAsync(asked, async name =>
            await JournalUses.ReadStartAsync(system, name).ConfigureAwait(false) == JournalUse.Blank).ConfigureAwait(false);
        string[] empty = [.. named.Except(asked.Select(one => one.Group).Except(blank)).Order(StringComparer.Ordinal)];
        if (!empty.Except(stored.ValuesOf(Key).SelectMany(NamesAttribute.Split)).Any()) return;
        throw new RaftConfigurationException(
            $"{stored.Node} was restored with only {string.Join(", ", restored)}, so {string.Join(", ", empty)} would begin "
            + "empty. Nothing was changed. Restore a backup of all groups, which raft backup takes without --group. To give "
            + $"their data up instead, set {Key} to {string.Join(',', empty)} for the first start; their terms and fencing "
            + "tokens then begin at 1 again, so reset the systems that check them.");
    }

    /// <summary>Returns the groups whose journals pass a test. One that can't be read fails it, and its node says so.</summary>
    private static async Task<string[]> FindAsync(NamedJournal[] journals, Func<string, Task<bool>> test)
    {
        async Task<bool> PassesAsync(NamedJournal journal)
        {
            try
            {
                return await test(journal.Name).ConfigureAwait(false);
            }
            catch (IOException)
            {
                return false;
            }
        }

        var passes = await Task.WhenAll(journals.Select(PassesAsync)).ConfigureAwait(false);
        return [.. journals.Where((_, i) => passes[i]).Select(one => one.Group)];
    }
}
