using Raft.Actors.Configuration;
using Raft.Actors.Sql;
using Raft.Actors.Sqlite;
using Raft.Hosting.Settings;

namespace Raft.Hosting;

/// <summary>
/// Stops the start of a node that has no journal where its settings point, if a journal nearby may be its own. After a wrong
/// <c>Raft:Data</c>, <c>Raft:NodeId</c> or <c>Raft:Postgres</c>, it would otherwise begin empty beside its data.
/// </summary>
internal static class ForgottenData
{
    private const string ToBeginEmpty = "or to begin empty, choose another Raft:Data.";

    /// <param name="settings">The service's settings.</param>
    /// <param name="node">The node's id.</param>
    /// <param name="isSole">Whether the node is the whole service, so that no other node has a folder beside its own.</param>
    /// <exception cref="RaftConfigurationException">The settings lead to no journal, and one may be the node's own.</exception>
    public static void CheckFolder(ServiceSettings settings, string node, bool isSole)
    {
        static bool HasJournal(string folder) => SqliteServiceJournals.AreIn(folder) || new JournalMove(folder).IsDone;
        var (data, own) = (settings.Data, Path.Combine(settings.Data, node));
        if (settings.Postgres is null && new JournalMove(own).IsDone)
            throw new RaftConfigurationException($"The journal of {own} is in PostgreSQL. Set Raft:Postgres; {ToBeginEmpty}");
        if (!Directory.Exists(data) || HasJournal(own)) return;
        if (HasJournal(data))
            throw new RaftConfigurationException($"{data} has a journal, but Raft:Data must have a folder for each node. "
                + (Path.GetFileName(Path.TrimEndingDirectorySeparator(data)) == node
                    ? $"Set it to {Path.GetDirectoryName(Path.TrimEndingDirectorySeparator(data))}."
                    : $"Move its files to {own}, and keep the node's id."));

        var folders = Directory.EnumerateDirectories(data).Order(StringComparer.Ordinal).ToArray();
        string[] stored = [.. folders.Where(HasJournal).Select(NodeOf)];
        if (stored is [] && folders.FirstOrDefault(folder => HasJournal(Path.Combine(folder, node))) is { } deeper)
            throw new RaftConfigurationException($"{deeper} has the journal of {node}. Set Raft:Data to it; {ToBeginEmpty}");

        if (ServiceFolder.FindOverlooked(data, node, folder => HasJournal(folder) ? NodeOf(folder) : null) is { } renamed)
            throw new RaftConfigurationException(
                $"{renamed} has the journal of {node}. To keep its data, rename it to {own}; or if {node} is to begin empty, "
                + "move it out of Raft:Data.");
        if (stored is not [var other, ..]) return;
        if (isSole)
            throw new RaftConfigurationException(
                $"{data} has the journal of {other}, and none of {node}. Set Raft:NodeId to {other}; {ToBeginEmpty}");

        // A service grows or moves only under the names that it has. Members with other names would all begin empty.
        if (settings.Members.Count > 0 && !settings.Members.Any(member => stored.Contains(member.Id.Value)))
            throw new RaftConfigurationException(
                $"{data} has the journal of {other}, which Raft:Members does not name. To keep its data, call one member "
                + $"{other}; or if {node} replaces it or is to begin empty, move its folder out of Raft:Data.");
    }

    /// <summary>A folder may have been renamed, so its name counts only if its journal does not tell.</summary>
    private static string NodeOf(string folder)
    {
        try
        {
            var owners = SqliteServiceJournals.AreIn(folder) ? new SqliteServiceJournals().OwnersIn(folder) : [];
            return owners.Select(owner => owner.Node?.Value).FirstOrDefault(node => node is not null) ?? Path.GetFileName(folder);
        }
        catch (UnusableJournalException)
        {
            return Path.GetFileName(folder);
        }
    }
}
