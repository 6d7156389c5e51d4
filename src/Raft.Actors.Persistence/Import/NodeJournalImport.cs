using System.Text.RegularExpressions;
using Akka.Actor;
using Raft.Actors.Configuration;
using Raft.Actors.Persistence.Plugins;

namespace Raft.Actors.Persistence.Import;

/// <summary>Finds the settings of an import from the journal of the nodes, and from the former default snapshot store.</summary>
internal static partial class NodeJournalImport
{
    public const string Query = "akka.persistence.query.journal.sql";

    /// <summary>Returns HOCON that points <see cref="Query"/> to the database of a journal.</summary>
    public static string QuerySettings(ActorSystem system, string journal)
    {
        var own = system.Settings.Config.GetConfig(journal);
        var mapping = own.GetString("table-mapping");
        string[] keys =
            ["connection-string", "provider-name", "table-mapping", $"{mapping}.schema-name", $"{mapping}.journal.table-name"];
        var copies = keys.Where(key => own.GetString(key) is not null)
            .Select(key => $"{Query}.{key} = {HoconText.Quoted(own.GetString(key))}");
        var tags = "Csv".Equals(own.GetString("tag-write-mode"), StringComparison.OrdinalIgnoreCase) ? "Csv" : "TagTable";
        return string.Join('\n', [.. copies, $"{Query}.tag-read-mode = {tags}"]);
    }

    /// <inheritdoc cref="RaftPersistenceImport.FromNodeJournalAsync"/>
    public static RaftPersistenceImport Of(ActorSystem system, IEnumerable<string> withoutSnapshot)
    {
        var (journal, store) = (ReplacedJournal.PluginOf(system), FormerPlugins.Of(system).SnapshotStore);
        if (!ReplacedJournal.IsSql(system) || !system.Settings.Config.HasPath($"{Query}.class"))
            throw new InvalidOperationException(
                $"The journal of this node, {journal}, is not one of Akka.Persistence.Sql. Give its read journal to a "
                + $"{nameof(RaftPersistenceImport)}.");
        var folder = store == FormerPlugins.LocalStore
            ? Path.GetFullPath(system.Settings.Config.GetString($"{store}.dir"))
            : null;
        var named = withoutSnapshot.ToHashSet(StringComparer.Ordinal);
        return new RaftPersistenceImport
        {
            Journal = journal,
            // The local store would create its folder.
            SnapshotStore = folder is null || Directory.Exists(folder) ? store : null,
            Events = null!,
            PersistenceIds = [.. named, .. IdsIn(folder)],
            MissingSnapshot = id => named.Contains(id) ? null : new InvalidOperationException(
                $"The first events of {id} are deleted, and {folder ?? store} has no snapshot that covers them. Put its snapshot "
                + $"there. Only if it needs none, or has it in the Raft journal, name it in {nameof(withoutSnapshot)}."),
        };
    }

    /// <summary>No query lists an actor whose events are all deleted, but the file of its snapshot names it.</summary>
    private static IEnumerable<string> IdsIn(string? folder) => (Directory.Exists(folder) ? Directory.GetFiles(folder) : [])
        .Select(file => SnapshotFile().Match(Path.GetFileName(file))).Where(name => name.Success)
        .Select(name => Uri.UnescapeDataString(name.Groups["id"].Value));

    [GeneratedRegex(@"^snapshot-(?<id>.+)-\d+-\d+$")]
    private static partial Regex SnapshotFile();
}
